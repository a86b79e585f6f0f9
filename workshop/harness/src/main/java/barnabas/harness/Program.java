package barnabas.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs an external program as a process.
public final class Program {

  private static final long TIMEOUT_S = 600;

  /// The output and exit status of a process.
  public record Ended(int code, String output) {}

  /// Runs a command to its end, feeding it a text.
  public static Ended run(Path folder, String input, List<String> command) {
    try {
      return execute(folder, input, command);
    } catch (IOException e) {
      throw new UncheckedIOException("is this installed? " + command, e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Runs a command that has to end well.
  public static void mustRun(Path folder, List<String> command) {
    Ended ended = run(folder, "", command);
    if (ended.code() != 0) {
      throw new IllegalStateException(command + " failed:\n" + ended.output());
    }
  }

  /// Runs a command in the current folder, and returns its output.
  ///
  /// @throws IOException if it fails, with its output
  public static String output(String... command) throws IOException, InterruptedException {
    Ended ended = execute(Path.of("."), "", List.of(command));
    if (ended.code() != 0) {
      throw new IOException(String.join(" ", command) + ": " + ended.output().strip());
    }
    return ended.output();
  }

  /// @param name such as STOP; a process that has exited gets no signal
  public static void signal(String name, ProcessHandle process) {
    if (process.isAlive()) {
      try {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
            .start()
            .onExit()
            .join();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Appends words to a command, or to a list of settings.
  public static List<String> with(List<String> command, String... arguments) {
    return Stream.concat(command.stream(), Stream.of(arguments)).toList();
  }

  private static Ended execute(Path folder, String input, List<String> command)
      throws IOException, InterruptedException {
    Path out = Files.createTempFile("program", ".out");
    Path in = Files.writeString(Files.createTempFile("program", ".in"), input);
    var builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile());
    // For Maven: the JDK that we run on.
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    boolean ended = process.waitFor(TIMEOUT_S, TimeUnit.SECONDS);
    if (!ended) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
    String output = new String(Files.readAllBytes(out), StandardCharsets.UTF_8);
    Files.delete(out);
    Files.delete(in);
    return new Ended(
        process.exitValue(), ended ? output : output + "\ndid not finish in " + TIMEOUT_S + " s");
  }

  private Program() {}
}
