package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.JSON;
import static barnabas.chaos.soak.SoakCluster.OLD_NODE;

import barnabas.chaos.process.Pause;
import barnabas.chaos.soak.SoakCluster.Port;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/// Reads topics, backups and tables from their start, and compares them with the [Source].
record Replays(SoakCluster cluster, Source source, Report report) {
  /// About three minutes, which include the time of reading a table.
  private static final int LAG_RECORDS_MAX = 1_800;

  private static final int RESTORES_MAX = 4;

  static void assign(KafkaConsumer<String, String> consumer, String topic) throws Exception {
    Rounds.await(
        "the topic " + topic,
        () -> {
          consumer.assign(
              consumer.partitionsFor(topic).stream()
                  .map(each -> new TopicPartition(topic, each.partition()))
                  .toList());
          return !consumer.assignment().isEmpty();
        });
  }

  static void read(
      KafkaConsumer<String, String> consumer,
      Consumer<ConsumerRecord<String, String>> check,
      BooleanSupplier isDone)
      throws IOException {
    if (!Wait.poll(
        Duration.ofMinutes(2),
        Duration.ZERO,
        () -> {
          consumer.poll(Duration.ofSeconds(1)).forEach(check);
          return isDone.getAsBoolean();
        })) {
      throw new IOException("timed out reading " + consumer.assignment());
    }
  }

  /// Only expired records may be missing.
  void retained(String topic) throws Exception {
    replay(topic, source.sent());
  }

  void compacted(String topic) throws Exception {
    long startMs = Rounds.nowMs();
    int sent = source.sent();
    var newest = new HashMap<String, Integer>();
    var end = new AtomicInteger();
    readAsNewGroup(
        topic,
        record -> {
          end.set((int) record.offset() + 1);
          newest.compute(
              record.key(),
              (_, _) -> record.value() == null ? null : Numbered.parse(record.value()).n());
        },
        () -> end.get() > sent);
    if (Rounds.nowMs() - startMs >= Setup.COMPACTION_LAG_MS) {
      throw new IOException("compaction may have overtaken the reader");
    }
    Sequence.requireEqual(
        "the state below offset " + end,
        Source.newestNumbers(end.get()),
        new TreeSet<>(newest.values()));
  }

  /// Every other backup is a full one, since increments of a compacted topic add up to 64 MiB.
  void backUpAndRestore(Turnovers turnovers) throws Exception {
    String tool = cluster.file("build/barnabas").toString();
    String broker = cluster.address(OLD_NODE, Port.BROKER);
    String destination = cluster.store().url().replace("/main?", "/backups?");
    int end = source.sent();
    replay(Source.TIERED, end);
    cluster.deleteTopics("restored-");
    if (turnovers.count(Turnovers.Kind.BACKUPS) % 2 == 0) {
      cluster.run(tool, "backup", destination, "-b", broker, "--unencrypted", "--full");
    } else {
      cluster.run(tool, "backup", destination, "-b", broker, "--unencrypted");
    }
    cluster.run(tool, "backup", "prune", destination, "--keep", "2", "--execute");
    String prefix = restore(tool, destination, broker);
    try (var consumer = cluster.consumer()) {
      assign(consumer, prefix + Source.TIERED);
      if (Collections.min(consumer.endOffsets(consumer.assignment()).values()) < end) {
        throw new Violation("a backup has all earlier records", "a partition ends below " + end);
      }
    }
    replay(prefix + Source.TIERED, end);
    turnovers.add(Turnovers.Kind.BACKUPS);
  }

  /// Repeats the same restore after a fault, since a new backup would hide a damaged one.
  private String restore(String tool, String destination, String broker) throws Exception {
    for (int attempt = 1; ; attempt++) {
      String prefix = "restored-" + Rounds.nowMs() + "-";
      try {
        cluster.run(
            tool,
            "restore",
            "--allow-expired",
            destination,
            "-b",
            broker,
            "--topics",
            Source.TIERED,
            "--prefix",
            prefix,
            "--config",
            "retention.ms=-1");
        return prefix;
      } catch (IllegalStateException e) {
        if (attempt == RESTORES_MAX) {
          throw new Violation("each backup restores", e.toString());
        }
        report.retry("restore", e);
        Pause.ms(20_000);
      }
    }
  }

  private void readTables(String upserts) throws Exception {
    try {
      cluster.run(
          "target/tables/python/bin/python",
          cluster.file("build/rows.py").toString(),
          cluster.url(OLD_NODE, Port.REGISTRY) + "/iceberg",
          "http://127.0.0.1:" + cluster.store().port(),
          cluster.file("").toString(),
          Source.NUMBERS,
          upserts);
    } catch (IllegalStateException e) {
      if (e.toString().contains("FileNotFoundError")) {
        throw new Violation("a table has all its files", e.toString());
      }
      throw e;
    }
  }

  void tables() throws Exception {
    String upserts = Source.COMPACTED.getFirst();
    readTables(upserts);
    JsonNode table = table(Source.NUMBERS);
    var sequence = new Sequence();
    table
        .get("rows")
        .forEach(row -> sequence.add(new Numbered(row.get(0).asInt(), row.get(2).asInt())));
    for (int lane = 0; lane < Source.LANES; lane++) {
      Sequence.requireEqual(
          "the end of lane " + lane, table.at("/offsets/" + lane).asInt(), sequence.end(lane));
    }
    table = table(upserts);
    Sequence.requireEqual(
        "the table " + upserts,
        List.copyOf(Source.newestNumbers(table.at("/offsets/0").asInt())),
        table.get("rows").valueStream().map(row -> row.get(2).asInt()).toList());
  }

  private JsonNode table(String name) throws IOException {
    JsonNode table = JSON.readTree(cluster.file(name + ".json").toFile());
    if (table
        .get("offsets")
        .valueStream()
        .anyMatch(end -> end.asInt() < source.sent() - LAG_RECORDS_MAX)) {
      throw new IOException("the table " + name + " lags at " + table.get("offsets"));
    }
    return table;
  }

  private void replay(String topic, int end) throws Exception {
    var sequence = new Sequence(source::isExpired);
    readAsNewGroup(
        topic,
        record -> {
          var expected = new Numbered(record.partition(), (int) record.offset());
          Sequence.requireEqual("a record of " + topic, expected, Numbered.parse(record.value()));
          sequence.add(expected);
        },
        () -> sequence.hasReached(end));
  }

  /// The group's offsets are left to expire.
  private void readAsNewGroup(
      String topic, Consumer<ConsumerRecord<String, String>> check, BooleanSupplier isDone)
      throws Exception {
    try (var consumer =
        cluster.consumer("group.id=replay-" + UUID.randomUUID(), "fetch.max.wait.ms=100")) {
      assign(consumer, topic);
      read(consumer, check, isDone);
      consumer.commitSync();
    }
  }
}
