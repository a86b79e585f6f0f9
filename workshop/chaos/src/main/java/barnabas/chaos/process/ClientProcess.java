package barnabas.chaos.process;

import barnabas.harness.JavaProcess;
import barnabas.harness.Program;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A client in a child process, controlled by text lines on its standard input and output. Owned by
/// its workload.
public final class ClientProcess implements AutoCloseable {
  public static final String PYTHON = "/usr/bin/python3";
  public static final String SCRIPT = "librdkafka.py";
  public static final String TRANSACTIONS_SCRIPT = "transactions.py";

  private final Process process;
  private final BufferedWriter input;
  private final Thread listener;

  /// @param program see [#python] and [#java]
  /// @param topics the topics that it uses
  /// @param heard receives each line that it prints, split at spaces, on a thread of its own
  public ClientProcess(
      List<String> program,
      String role,
      String name,
      Map<String, String> settings,
      List<String> topics,
      Path errors,
      Consumer<String[]> heard)
      throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(role, name));
    settings.forEach((key, value) -> command.add(key + "=" + value));
    command.add("--");
    command.addAll(topics);
    this.process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    this.input = process.outputWriter();
    BufferedReader output = process.inputReader();
    this.listener = Thread.ofPlatform().daemon().name(name).start(() -> listen(output, heard));
  }

  public static List<String> python(Path script) {
    return List.of(PYTHON, script.toString());
  }

  public static List<String> java(Class<?> main) {
    return JavaProcess.command(
        128,
        System.getProperty("java.class.path"),
        "-XX:-UsePerfData",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
        main.getName());
  }

  private static void listen(BufferedReader output, Consumer<String[]> heard) {
    try {
      for (String line; (line = output.readLine()) != null; ) {
        heard.accept(line.split(" "));
      }
    } catch (IOException e) {
      // It ended.
    }
  }

  /// @return whether the process is still running
  public boolean send(String line) {
    try {
      input.write(line);
      input.write('\n');
      return true;
    } catch (IOException gone) {
      return false;
    }
  }

  public void flush() {
    try {
      input.flush();
    } catch (IOException gone) {
      // Its end is seen by who listens to it.
    }
  }

  /// @param name such as STOP; a process that has ended gets none
  public void signal(String name) {
    Program.signal(name, process.toHandle());
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /// Closes its input, which tells it to exit, and waits until all its output has been read.
  ///
  /// @return whether it ended in time
  public boolean end(long timeoutMs) throws InterruptedException {
    try {
      input.close();
    } catch (IOException gone) {
      // It ended before.
    }
    boolean ended = process.waitFor(timeoutMs, TimeUnit.MILLISECONDS);
    if (!ended) {
      process.toHandle().destroyForcibly();
      process.waitFor();
    }
    listener.join();
    return ended;
  }

  /// SIGKILL; what it had printed is still read. By its handle, since [Process#destroyForcibly]
  /// closes the streams too.
  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    try {
      listener.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
