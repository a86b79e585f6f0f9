package barnabas.host.child;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Command lines for children, with the broker's own Java.
public final class Jvm {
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

  /// Passwords stay off the command line.
  private static final String INHERITED =
      "(?!.*Password$)((https?|socks)\\.?(non)?[pP]roxy|javax\\.net\\.ssl\\.|java\\.net\\.prefer"
          + "|java\\.security\\.(krb5|properties)|java\\.io\\.tmpdir|user\\.timezone"
          + "|java\\.library\\.path|org\\.xerial\\.snappy\\.|ZstdNativePath).*";

  private Jvm() {}

  public static List<String> command(List<String> flags, String classPath, String mainClass) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    command.addAll(inherited());
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath, mainClass));
    return command;
  }

  /// The flags of a process that runs for long.
  ///
  /// @param options of the operator, which replace the usual ones
  public static List<String> lasting(List<String> options) {
    List<String> flags = new ArrayList<>(LASTING_FLAGS);
    flags.addAll(options);
    if (!chooseCollector(options)) {
      flags.add("-XX:+UseSerialGC");
    }
    return flags;
  }

  public static boolean chooseCollector(List<String> options) {
    return options.stream().anyMatch(flag -> flag.matches("-XX:\\+Use\\w+GC"));
  }

  /// The broker's system properties that say how to reach and trust others, and where the codecs'
  /// native parts are.
  private static List<String> inherited() {
    return new TreeSet<>(System.getProperties().stringPropertyNames())
        .stream()
            .filter(name -> name.matches(INHERITED))
            .map(name -> "-D" + name + "=" + System.getProperty(name))
            .toList();
  }
}
