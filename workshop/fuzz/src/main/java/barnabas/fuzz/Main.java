package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// `./check fuzz`: runs Jazzer on one target after the other. Works in the folder of this module.
public final class Main {
  /// Low enough for a length that is believed without a check to end in an OutOfMemoryError.
  private static final String MEMORY = "256m";

  private static final int INPUT_BYTES_MAX = 4096;
  private static final int INPUT_SECONDS_MAX = 30;
  private static final int FINDINGS_MAX = 10;

  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String minutes = arguments.length == 0 ? "10" : arguments[0];
    List<String> names = Stream.of(arguments).skip(1).toList();
    List<Targets> chosen =
        Stream.of(Targets.values())
            .filter(target -> names.isEmpty() || names.contains(target.toString()))
            .toList();
    if (!minutes.matches("\\d+(\\.\\d+)?") || chosen.size() < names.size()) {
      System.err.println(
          "usage: ./check fuzz MINUTES [TARGET...], of " + List.of(Targets.values()));
      System.exit(2);
    }
    long seconds = Math.max(1, Math.round(Double.parseDouble(minutes) * 60 / chosen.size()));
    boolean holds = true;
    for (Targets target : chosen) {
      holds &= fuzz(target, seconds);
    }
    System.exit(holds ? 0 : 1);
  }

  private static boolean fuzz(Targets target, long seconds)
      throws IOException, InterruptedException {
    Path corpus = Files.createDirectories(Path.of("target", "corpus", target.toString()));
    Files.createDirectories(target.found());
    Path artifacts = Files.createTempDirectory(Path.of("target"), target + "-artifacts-");
    Path log = Path.of("target", target + ".log").toAbsolutePath();
    int exitCode =
        new ProcessBuilder(command(target, corpus, artifacts, seconds))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .waitFor();
    keep(artifacts, target.found());
    String said = Files.readString(log, ISO_8859_1);
    List<String> findings =
        said.lines().filter(line -> line.startsWith("== Java Exception")).toList();
    boolean holds = exitCode == 0 && findings.isEmpty();
    System.out.printf(
        "%-14s %9s inputs %6s edges  %s%n",
        target,
        last("(?m)^#(\\d+)", said),
        last("cov: (\\d+)", said),
        holds ? "holds" : "FAILED: see " + log);
    findings.forEach(System.out::println);
    return holds;
  }

  /// Jazzer also saves its current input as a crash when a signal ends it. A time limit or Ctrl-C
  /// ends this process too, so such an input stays in `target`.
  private static void keep(Path artifacts, Path found) throws IOException {
    try (Stream<Path> inputs = Files.list(artifacts)) {
      for (Path input : inputs.toList()) {
        Files.move(input, found.resolve(input.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Files.delete(artifacts);
  }

  private static List<String> command(Targets target, Path corpus, Path artifacts, long seconds) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx" + MEMORY,
        "-XX:+UseSerialGC",
        "-XX:-OmitStackTraceInFastThrow",
        "-XX:+EnableDynamicAgentLoading",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-Dbarnabas.logging.level=off",
        "-cp",
        System.getProperty("java.class.path"),
        "com.code_intelligence.jazzer.Jazzer",
        "--target_class=" + JazzerEntry.class.getName(),
        "--target_args=" + target.name() + " " + corpus,
        "--instrumentation_includes=" + target.instrumented(),
        "--custom_hook_includes=" + target.instrumented(),
        // Some settings are regular expressions by design.
        "--disabled_hooks=com.code_intelligence.jazzer.sanitizers.RegexInjection",
        "--keep_going=" + FINDINGS_MAX,
        "--reproducer_path=target",
        "-artifact_prefix=" + artifacts + "/",
        "-max_total_time=" + seconds,
        "-max_len=" + INPUT_BYTES_MAX,
        "-timeout=" + INPUT_SECONDS_MAX,
        "-report_slow_units=" + INPUT_SECONDS_MAX,
        corpus.toString(),
        target.found().toString());
  }

  private static String last(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .reduce("0", (_, later) -> later);
  }
}
