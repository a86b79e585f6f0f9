package barnabas.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Starts child JVMs with this JVM's JDK.
public final class JavaProcess {

  /// The command of a JVM that starts quickly.
  ///
  /// @param rest further options, the main class and its arguments
  public static List<String> command(int heapMib, String classPath, String... rest) {
    return Program.with(
        List.of(
            tool("java"),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx" + heapMib + "m",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            classPath),
        rest);
  }

  /// The path of one of the JDK's programs.
  public static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /// Starts a class of this JVM's class path. The child ends when this JVM does.
  ///
  /// @param output the file for its output
  public static Process start(ProcessBuilder.Redirect output, String main, List<String> arguments) {
    var command = new ArrayList<>(command(256, System.getProperty("java.class.path"), main));
    command.addAll(arguments);
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectOutput(output)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      atTheEnd(process::destroyForcibly);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void atTheEnd(Runnable action) {
    Runtime.getRuntime().addShutdownHook(new Thread(action));
  }

  private JavaProcess() {}
}
