package barnabas.bench;

import barnabas.bench.load.Fio;
import barnabas.bench.load.Profile;
import barnabas.bench.load.Turns;
import barnabas.bench.output.ResultsFile;
import barnabas.harness.CloudVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of `workshop/bench/run`. The script itself supplies the first three.
///
/// @param launcher of Barnabas
/// @param kafka folder of Apache Kafka's jars
/// @param before launcher of another build of Barnabas; without one, the same once more
/// @param rounds for every row; without it, each row has its default
/// @param isQuick whether there is no warm-up round
/// @param seconds the duration of a measurement, except in throughput rows
/// @param clusterRows measured after `rows`
/// @param kills how often each row with a kill is measured
/// @param only names of the contenders
/// @param profile file for a recording of Barnabas
/// @param curves file for the picture of the curves, which are measured in place of the table
/// @param bandwidths file for the picture over the disk's bandwidth, which is measured likewise
/// @param chart file for the picture of the headline figures
/// @param stored the results of earlier runs, to which this run adds
/// @param volume the emulated volume that each broker gets; null for the local disk
/// @param folder in which the brokers keep their data
/// @param parameters what only some rows use
/// @param machine the selection of `--machine`, which is measured in place of the table
record Options(
    String launcher,
    Path jdk,
    Path kafka,
    String before,
    OptionalInt rounds,
    boolean isQuick,
    double warmSeconds,
    double seconds,
    double throughputSeconds,
    Turns turns,
    List<Row> rows,
    List<ClusterRow> clusterRows,
    int kills,
    List<String> only,
    int port,
    @Nullable Path profile,
    @Nullable Path curves,
    @Nullable Path bandwidths,
    @Nullable Path chart,
    @Nullable ResultsFile stored,
    CloudVolume.@Nullable Type volume,
    Path folder,
    Parameters parameters,
    @Nullable MachineReport machine) {

  /// For clients, for Apache Kafka's controller, and for clients with TLS.
  static final int PORTS_OF_LONE_BROKER = 3;

  private static final int ROUNDS = 3;
  private static final int HEADLINE_ROUNDS = 5;

  /// Values of `--rows`: the rows that have a target, and no row.
  private static final String TARGETS = "targets";

  private static final String NONE = "none";

  /// A shorter measurement is a trial, for which filling a topic would take too long.
  private static final double SUSTAINED_SECONDS_MIN = 10;

  private static final Map<String, String> QUICK =
      Map.of("quick", "", "rounds", "1", "seconds", "10");

  private static final String MACHINE_PAGE = "barnabas-machine.html";

  private static final List<String> NAMES =
      List.of(
          "launcher",
          "jdk",
          "kafka",
          "before",
          "rounds",
          "warm",
          "seconds",
          "turn",
          "rows",
          "only",
          "port",
          "profile",
          "curves",
          "bandwidths",
          "results",
          "chart",
          "soak",
          "nodes",
          "kills",
          "move",
          "volume",
          "folder",
          "machine",
          "size",
          "rate",
          "round-trip",
          "throttle");

  /// @throws IllegalArgumentException with a line for the user
  static Options parse(String[] args) {
    String[] pairs = Stream.of(args).filter(arg -> !arg.equals("--quick")).toArray(String[]::new);
    Map<String, String> given = given(pairs);
    if (pairs.length < args.length) {
      QUICK.forEach(given::putIfAbsent);
    }
    return of(given);
  }

  private static Map<String, String> given(String[] args) {
    var given = new HashMap<String, String>();
    for (int i = 0; i < args.length; i++) {
      String name = args[i].replaceFirst("^--", "");
      if (!NAMES.contains(name)) {
        throw new IllegalArgumentException(
            name.contains("=")
                ? "write " + args[i].replaceFirst("=", " ")
                : "no such option: " + args[i]);
      }
      if (i + 1 < args.length && !args[i + 1].startsWith("--")) {
        given.put(name, args[++i]);
      } else if (name.equals("machine")) {
        given.put(name, MACHINE_PAGE);
      } else {
        throw new IllegalArgumentException(args[i] + " needs a value");
      }
    }
    return given;
  }

  private static Options of(Map<String, String> given) {
    String launcher = given.getOrDefault("launcher", "barnabas");
    String profile = given.get("profile");
    String curves = given.get("curves");
    boolean soak = given.containsKey("soak");
    List<ClusterRow> clusterRows = clusterRows(given);
    MachineReport machine = machine(given);
    List<Row> rows =
        machine != null ? machine.rows() : clusterRows.isEmpty() ? rows(given) : List.of();
    if (TARGETS.equals(given.get("rows")) && !given.containsKey("nodes")) {
      clusterRows = chosen(ClusterRow.all(), ClusterRow::name, TARGETS);
    }
    int selected = rows.size() + clusterRows.size();
    if (profile != null && selected != 1) {
      throw new IllegalArgumentException("--profile needs exactly one row, not " + selected);
    }
    CloudVolume.Type volume = volume(given);
    String throughputSeconds = volume == null && machine == null ? "30" : "10";
    return new Options(
        launcher,
        Path.of(given.getOrDefault("jdk", "")),
        Path.of(given.getOrDefault("kafka", "")),
        given.containsKey("before") ? program(given.get("before")) : launcher,
        rounds(given),
        given.containsKey("quick"),
        decimal("warm", given.getOrDefault("warm", "5")),
        decimal("seconds", given.getOrDefault("seconds", profile == null ? "5" : "20")),
        decimal("seconds", given.getOrDefault("seconds", curves == null ? throughputSeconds : "5")),
        turns(given),
        rows,
        clusterRows,
        count("kills", given.getOrDefault("kills", "10")),
        only(given.getOrDefault("only", soak ? "barnabas" : "kafka,barnabas")),
        count("port", given.getOrDefault("port", "29092")),
        profile == null ? null : output(profile),
        curves == null ? null : output(curves),
        given.containsKey("bandwidths") ? output(given.get("bandwidths")) : null,
        given.containsKey("chart") ? output(given.get("chart")) : null,
        given.containsKey("results") ? new ResultsFile(output(given.get("results"))) : null,
        volume,
        folder(given.getOrDefault("folder", System.getProperty("java.io.tmpdir"))),
        parameters(given),
        machine);
  }

  private static Parameters parameters(Map<String, String> given) {
    if (given.containsKey("round-trip")) {
      refuseBeside(given, "round-trip", "results");
      if (clusterRows(given).isEmpty() || given.getOrDefault("only", "").contains("floor")) {
        throw new IllegalArgumentException("--round-trip needs --nodes 3, and no floor");
      }
    }
    String rate = given.get("rate");
    return new Parameters(
        decimal(given, "seconds"),
        decimal(given, "size"),
        rate == null ? OptionalInt.empty() : OptionalInt.of(count("rate", rate)),
        decimal(given, "round-trip"));
  }

  private static @Nullable MachineReport machine(Map<String, String> given) {
    String page = given.get("machine");
    if (page == null) {
      return null;
    }
    refuseBeside(given, "machine", "rows curves soak nodes move only turn results volume");
    return new MachineReport(output(page), Runtime.getRuntime().availableProcessors());
  }

  private static void refuseBeside(Map<String, String> given, String option, String others) {
    for (String other : others.split(" ", -1)) {
      if (given.containsKey(other)) {
        throw new IllegalArgumentException("--" + option + " can't be used with --" + other);
      }
    }
  }

  /// The same options for other rows on another volume.
  Options on(CloudVolume.Type otherVolume, List<Row> otherRows) {
    return new Options(
        launcher,
        jdk,
        kafka,
        before,
        rounds,
        isQuick,
        warmSeconds,
        seconds,
        throughputSeconds,
        turns,
        otherRows,
        clusterRows,
        kills,
        only,
        port,
        profile,
        curves,
        bandwidths,
        chart,
        stored,
        otherVolume,
        folder,
        parameters,
        machine);
  }

  private static Path folder(String text) {
    Path folder = Path.of(text).toAbsolutePath();
    if (!Files.isDirectory(folder)) {
      throw new IllegalArgumentException("there is no folder " + text);
    } else if (!Files.isWritable(folder)) {
      throw new IllegalArgumentException("can't write to the folder " + text);
    }
    return folder;
  }

  /// The threads of the load generator, in the produce and fetch rows.
  int loadThreads() {
    return machine == null ? 1 : machine.scale();
  }

  /// The loads of fio that are measured before each round of a row.
  List<Fio> diskLoadsOf(Row row) {
    return volume == null && machine == null ? List.of() : row.diskLoad().stream().toList();
  }

  private static CloudVolume.@Nullable Type volume(Map<String, String> given) {
    if (given.containsKey("bandwidths")) {
      refuseBeside(
          given,
          "bandwidths",
          "volume rows curves soak nodes move machine turn chart folder profile");
      return Bandwidths.volume(0);
    }
    String type = given.get("volume");
    if (type == null) {
      return null;
    }
    if (Stream.of("turn", "results", "chart", "folder").anyMatch(given::containsKey)) {
      throw new IllegalArgumentException(
          "--volume can't be used with --turn, --results, --chart or --folder");
    }
    return CloudVolume.Type.parse(type);
  }

  /// @return null if the run uses the local disk
  @Nullable CloudVolume mountVolume(Path folder) throws IOException {
    return volume == null ? null : CloudVolume.mount(volume, folder);
  }

  /// The folder that keeps data sets between runs.
  Path downloads() {
    return kafka.resolveSibling("downloads");
  }

  /// The floor's executable.
  Path floor() {
    return kafka.resolveSibling("bare-log");
  }

  private static List<String> only(String text) {
    List<String> only = List.of(text.toLowerCase(Locale.ROOT).split(",", -1));
    for (String contender : only) {
      if (!Contender.NAMES.containsKey(contender)) {
        throw new IllegalArgumentException(
            "--only knows " + String.join(", ", new TreeSet<>(Contender.NAMES.keySet())));
      }
      if (only.indexOf(contender) != only.lastIndexOf(contender)) {
        throw new IllegalArgumentException("--only names " + contender + " twice");
      }
    }
    return only;
  }

  private static OptionalInt rounds(Map<String, String> given) {
    String rounds = given.get("rounds");
    if (rounds != null) {
      return OptionalInt.of(count("rounds", rounds));
    }
    boolean once = given.containsKey("profile") || given.containsKey("soak");
    return once ? OptionalInt.of(1) : OptionalInt.empty();
  }

  int roundsOf(String row) {
    return rounds.orElse(Targets.HEADLINE_ROWS.contains(row) ? HEADLINE_ROUNDS : ROUNDS);
  }

  Timing timing(boolean isThroughput, int round) {
    double wanted = isThroughput ? throughputSeconds : seconds;
    boolean isSustained =
        isThroughput && round > 0 && wanted >= SUSTAINED_SECONDS_MIN && !turns.alternate();
    // A volume allows few dirty pages, so write-back runs without a long fill.
    return new Timing(warmSeconds, wanted, isSustained && volume == null, round);
  }

  private static Turns turns(Map<String, String> given) {
    String ms = given.get("turn");
    if (ms == null) {
      return Turns.WHOLE;
    }
    if (Stream.of("profile", "soak", "nodes", "move").anyMatch(given::containsKey)) {
      throw new IllegalArgumentException(
          "--turn can't be used with --profile, --soak, --nodes or --move");
    }
    return new Turns(count("turn", ms) / 1e3);
  }

  /// The contenders that can serve this row.
  List<String> contendersOf(Row row) {
    return (row.runsOnFloor() ? only : brokers())
        .stream().filter(name -> row.runsOnKafka() || !name.startsWith("kafka")).toList();
  }

  /// The same for a row of a cluster.
  List<String> contendersOf(ClusterRow row) {
    return row instanceof ReplicationRow ? only : brokers();
  }

  /// The contenders other than the floor.
  List<String> brokers() {
    return only.stream().filter(name -> !name.equals("floor")).toList();
  }

  /// How many ports are needed, from `port` on.
  int ports() {
    return Math.max(
        PORTS_OF_LONE_BROKER * only.size(), clusterRows.isEmpty() ? 0 : 2 * Cluster.FOURTH);
  }

  /// The first of a contender's ports.
  int portOf(String contender) {
    return port + PORTS_OF_LONE_BROKER * only.indexOf(contender);
  }

  /// A tuning step does not need Apache Kafka.
  @Nullable Profile profileOf(String contender) {
    return profile == null || contender.matches("kafka.*|floor") ? null : new Profile(jdk, profile);
  }

  private static int count(String name, String text) {
    if (!text.matches("[1-9]\\d{0,8}")) {
      throw new IllegalArgumentException(
          "--" + name + " needs a whole number above 0, not " + text);
    }
    return Integer.parseInt(text);
  }

  private static OptionalDouble decimal(Map<String, String> given, String name) {
    String text = given.get(name);
    return text == null ? OptionalDouble.empty() : OptionalDouble.of(decimal(name, text));
  }

  private static double decimal(String name, String text) {
    if (!text.matches("\\d*\\.?\\d+")) {
      throw new IllegalArgumentException("--" + name + " needs a number like 0.5, not " + text);
    }
    return Double.parseDouble(text);
  }

  private static String program(String text) {
    if (!Files.isRegularFile(Path.of(text)) || !Files.isExecutable(Path.of(text))) {
      throw new IllegalArgumentException(text + " is not the path of a launcher");
    }
    return text;
  }

  /// The file is written after the run, which is too late to learn that it can't be.
  private static Path output(String text) {
    Path file = Path.of(text);
    if (!Files.isDirectory(file.resolveSibling("."))) {
      throw new IllegalArgumentException(
          "can't write the file " + text + ": its folder is missing");
    } else if (Files.isDirectory(file)
        || !Files.isWritable(Files.exists(file) ? file : file.resolveSibling("."))) {
      throw new IllegalArgumentException("can't write the file " + text);
    }
    return file;
  }

  private static List<Row> rows(Map<String, String> given) {
    if (Stream.of("rows", "curves", "soak").filter(given::containsKey).count() > 1) {
      throw new IllegalArgumentException("give only one of --rows, --curves and --soak");
    }
    String minutes = given.get("soak");
    if (minutes != null) {
      return List.of(new SoakRow(decimal("soak", minutes)));
    }
    return given.containsKey("curves") ? Curve.rows() : named(given.getOrDefault("rows", ""));
  }

  private static List<ClusterRow> clusterRows(Map<String, String> given) {
    if (given.containsKey("move") || given.containsKey("throttle")) {
      return List.of(moveRow(given));
    }
    int nodes = count("nodes", given.getOrDefault("nodes", "1"));
    if (nodes == 1 && !given.containsKey("kills")) {
      return List.of();
    }
    if (nodes != Cluster.NODES) {
      throw new IllegalArgumentException("--nodes must be 1 or 3, and 3 with --kills");
    }
    if (Stream.of("curves", "soak").anyMatch(given::containsKey)) {
      throw new IllegalArgumentException("--curves and --soak are for one node");
    }
    return chosen(ClusterRow.all(), ClusterRow::name, given.getOrDefault("rows", ""));
  }

  private static MoveRow moveRow(Map<String, String> given) {
    String gigabytes = given.get("move");
    if (gigabytes == null) {
      throw new IllegalArgumentException("--throttle requires --move");
    }
    if (Stream.of("rows", "profile", "curves", "soak").anyMatch(given::containsKey)) {
      throw new IllegalArgumentException(
          "--move can't be used with --rows, --profile, --curves or --soak");
    }
    double throttle = decimal("throttle", given.getOrDefault("throttle", "0"));
    return new MoveRow(decimal("move", gigabytes), (long) (throttle * 1e6));
  }

  private static List<Row> named(String text) {
    if (text.equals(NONE)) {
      return List.of();
    }
    var table = new ArrayList<>(Row.all());
    for (String part : text.split("\\|", -1)) {
      if (part.matches(ProduceRow.RANDOM + "(:(0|[1-9]\\d{0,17}))?")) {
        int colon = part.indexOf(':');
        table.add(
            ProduceRow.random(
                colon < 0 ? System.nanoTime() : Long.parseLong(part.substring(colon + 1))));
      }
    }
    boolean inTable = table.stream().anyMatch(row -> matches(row.name(), text));
    return chosen(inTable ? table : Curve.rows(), Row::name, text);
  }

  private static <R> List<R> chosen(List<R> among, Function<R, String> name, String text) {
    List<R> chosen = among.stream().filter(row -> matches(name.apply(row), text)).toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException("no row's name contains \"" + text + "\"");
    }
    return chosen;
  }

  private static boolean matches(String name, String text) {
    return text.equals(TARGETS)
        ? Targets.include(name)
        : Stream.of(text.split("\\|")).anyMatch(name::contains);
  }
}
