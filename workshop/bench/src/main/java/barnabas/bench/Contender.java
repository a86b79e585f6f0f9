package barnabas.bench;

import static barnabas.harness.Program.with;

import barnabas.harness.ApacheKafka;
import barnabas.harness.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A broker under comparison: its name in the results table and what its node runs.
///
/// @param isSynced whether an acknowledged record is on the disk
record Contender(String name, boolean isSynced, Distribution distribution, List<String> settings) {
  static final String KAFKA = ApacheKafka.NAME;
  static final String KAFKA_SYNCED = "Apache Kafka, synced";
  static final String BARNABAS = "Barnabas";
  static final String BEFORE = "Barnabas before";
  static final String RELAXED = "Barnabas, relaxed";
  static final String FLOOR = "the floor";

  /// The names in the tables, by the names on the command line.
  static final Map<String, String> NAMES =
      Map.of(
          "kafka",
          KAFKA,
          "kafka-synced",
          KAFKA_SYNCED,
          "barnabas",
          BARNABAS,
          "before",
          BEFORE,
          "relaxed",
          RELAXED,
          "floor",
          FLOOR);

  /// @param name as on the command line
  /// @param folder empty, for all that it writes
  /// @param moreSettings each as `key=value`
  /// @throws IllegalArgumentException if there is none of that name
  static Contender named(
      String name, Options options, Path folder, @Nullable Tls tls, List<String> moreSettings)
      throws IOException {
    int port = options.portOf(name);
    if (name.equals("floor")) {
      return floor(options, port, folder.resolve("data"), List.of());
    }
    List<String> plain =
        name.startsWith("kafka")
            ? loneKafka(port, folder)
            : List.of(
                "listeners=PLAINTEXT://127.0.0.1:" + port, "log.dirs=" + folder.resolve("data"));
    var settings = new ArrayList<>(tls == null ? plain : tls.addListener(plain, port));
    settings.addAll(moreSettings);
    return node(name, options, settings);
  }

  /// The same with given settings, each as `key=value`.
  static Contender node(String name, Options options, List<String> settings) {
    return switch (name) {
      case "kafka" -> kafka(false, options, settings);
      case "kafka-synced" -> kafka(true, options, with(settings, "log.flush.interval.messages=1"));
      case "barnabas" -> barnabas(BARNABAS, true, options.launcher(), settings);
      case "before" -> barnabas(BEFORE, true, options.before(), settings);
      case "relaxed" ->
          barnabas(
              RELAXED,
              false,
              options.launcher(),
              with(settings, "log.flush.interval.messages=" + Long.MAX_VALUE));
      default -> throw new IllegalArgumentException("unknown contender: " + name);
    };
  }

  /// `bare-log.c`, which the script has compiled.
  static Contender floor(Options options, int port, Path data, List<Integer> followerPorts) {
    var start = new ArrayList<>(List.of(options.floor().toString(), "" + port, data.toString()));
    followerPorts.forEach(follower -> start.add("" + follower));
    return new Contender(FLOOR, true, Distribution.of(start), List.of());
  }

  /// Apache Kafka with its defaults: acknowledged records are in the page cache. Only deleted files
  /// are removed sooner, so that this happens between two rounds.
  private static List<String> loneKafka(int port, Path folder) {
    return with(
        ApacheKafka.singleNode("PLAINTEXT://127.0.0.1:" + port, port + 1),
        "log.dirs=" + folder.resolve("data"),
        "log.segment.delete.delay.ms=1000");
  }

  private static Contender barnabas(
      String name, boolean isSynced, String launcher, List<String> settings) {
    return new Contender(
        name, isSynced, Distribution.withOverrides(List.of(launcher, "start")), settings);
  }

  private static Contender kafka(boolean isSynced, Options options, List<String> settings) {
    var java = new ArrayList<>(List.of(options.jdk().resolve("bin/java").toString()));
    java.addAll(ApacheKafka.JVM_OPTIONS);
    java.addAll(List.of("-cp", options.kafka().resolve("*").toString()));
    return new Contender(
        isSynced ? KAFKA_SYNCED : KAFKA,
        isSynced,
        new ApacheKafka(java),
        with(
            settings,
            // Kafka's fixed buffers hold about one packet of the loopback interface, which stalls
            // TCP.
            "replica.socket.receive.buffer.bytes=-1",
            "socket.receive.buffer.bytes=-1",
            "socket.send.buffer.bytes=-1"));
  }
}
