package barnabas.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds command lines for child JVMs, which use the parent's own Java installation.
public final class JavaCommands {
  private static final List<String> FLAGS =
      List.of(
          "-XX:-UsePerfData",
          "-XX:+ExitOnOutOfMemoryError",
          "-Xlog:disable",
          "-Xlog:all=error:stderr",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Djava.awt.headless=true");

  /// The optimizing compiler waits longer than usual: during a start it would take one core of two.
  private static final List<String> LASTING_FLAGS =
      List.of(
          "-Xmx512m",
          "-XX:MaxMetaspaceSize=512m",
          "-XX:MaxDirectMemorySize=256m",
          "-XX:InitialRAMPercentage=0",
          "-XX:NewSize=32m",
          "-XX:TrimNativeHeapInterval=60000",
          "-XX:Tier4InvocationThreshold=50000",
          "-XX:Tier4MinInvocationThreshold=6000",
          "-XX:Tier4CompileThreshold=150000",
          "-XX:Tier4BackEdgeThreshold=400000",
          "-XX:CompileCommand=quiet",
          "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.G*::*,0.01");

  /// Passwords stay off the command line; see [PasswordOptions].
  private static final String INHERITED =
      "(?!.*Password$)((https?|socks)\\.?(non)?[pP]roxy|javax\\.net\\.ssl\\.|java\\.net\\.prefer"
          + "|java\\.security\\.(krb5|properties)|java\\.io\\.tmpdir|user\\.timezone"
          + "|jdk\\.http\\.auth\\.|java\\.library\\.path|org\\.xerial\\.snappy\\.|ZstdNativePath).*";

  private JavaCommands() {}

  public static List<String> command(List<String> flags, String classPath, String mainClass) {
    List<String> command = new ArrayList<>();
    command.add(java());
    command.addAll(FLAGS);
    command.addAll(inherited());
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath, mainClass));
    return command;
  }

  /// The flags of a long-running process.
  ///
  /// @param options the operator's options, which override the defaults
  public static List<String> lasting(List<String> options) {
    List<String> flags = new ArrayList<>(LASTING_FLAGS);
    flags.addAll(options);
    if (!chooseCollector(options)) {
      flags.add("-XX:+UseSerialGC");
    }
    return flags;
  }

  /// The program that runs this process.
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /// Flags that pass on this process's system properties for proxies, trust and the codecs' native
  /// libraries. Later flags override them.
  public static List<String> inherited() {
    return new TreeSet<>(System.getProperties().stringPropertyNames())
        .stream()
            .filter(name -> name.matches(INHERITED))
            .map(name -> "-D" + name + "=" + System.getProperty(name))
            .toList();
  }

  public static boolean chooseCollector(List<String> options) {
    return options.stream().anyMatch(flag -> flag.matches("-XX:\\+Use\\w+GC"));
  }

  /// The jars of a folder, in the one order that a start-up cache is good for.
  public static String classPath(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".jar"))
          .sorted()
          .collect(Collectors.joining(File.pathSeparator));
    }
  }
}
