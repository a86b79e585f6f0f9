package barnabas.chaos.soak;

import barnabas.chaos.process.Pause;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/// Writes the records that most workloads check, with idempotent producers that never give up. The
/// record with the number `n` belongs at offset `n` of each partition, so checkers need no history.
/// One thread writes; any thread may ask what was sent.
final class Source {
  /// The partitions of the source topics. Copies may mix lanes, but keep the order of each.
  static final int LANES = 3;

  static final String NUMBERS = "numbers";
  static final String TIERED = "tiered";
  static final String HELD = "held";
  static final List<String> COMPACTED = List.of("compacted", "compacted-tiered");
  static final String FILE = "lines.txt";

  private static final int BURSTS_PER_PRODUCER = 15;
  private static final int NUMBERS_PER_BURST = 8;
  private static final int KEY_LIFETIME = 300;

  private final SoakCluster cluster;
  private final List<Long> timestamps = Collections.synchronizedList(new ArrayList<>());

  Source(SoakCluster cluster) {
    this.cluster = cluster;
  }

  /// The numbers that a compacted topic must show to a reader of all offsets below `end`.
  static Set<Integer> newestNumbers(int end) {
    var newest = new HashMap<String, Integer>();
    IntStream.range(0, end).forEach(n -> newest.put(key(n), n));
    newest.values().removeIf(Source::isTombstone);
    return new TreeSet<>(newest.values());
  }

  int sent() {
    return timestamps.size();
  }

  boolean isExpired(int n) {
    return timestamps.get(n) + Setup.RETENTION_MS <= System.currentTimeMillis();
  }

  void write() throws Exception {
    var offsets = new LinkedHashMap<Future<RecordMetadata>, Integer>();
    try (var producer = cluster.producer("delivery.timeout.ms=86400000", "max.block.ms=86400000")) {
      producer.partitionsFor(NUMBERS);
      for (int burst = 0; burst < BURSTS_PER_PRODUCER; burst++) {
        for (int count = 0; count < NUMBERS_PER_BURST; count++) {
          int n = sent();
          for (var record : next(n)) {
            offsets.put(producer.send(record), n);
          }
        }
        Pause.ms(800);
      }
    }
    for (var each : offsets.entrySet()) {
      try {
        RecordMetadata stored = each.getKey().get();
        if (stored.hasOffset()) {
          Sequence.requireEqual("the offset of " + stored, each.getValue(), (int) stored.offset());
        }
      } catch (ExecutionException e) {
        throw new Violation("retries store each record", e.toString());
      }
    }
  }

  private List<ProducerRecord<String, String>> next(int n) throws IOException {
    long nowMs = System.currentTimeMillis();
    timestamps.add(nowMs);
    var records = new ArrayList<ProducerRecord<String, String>>();
    for (int lane = 0; lane < LANES; lane++) {
      String value = new Numbered(lane, n).json();
      for (String topic : List.of(NUMBERS, TIERED, HELD)) {
        records.add(new ProducerRecord<>(topic, lane, nowMs, "lane" + lane, value));
      }
      Files.writeString(cluster.file(FILE), value + "\n", StandardOpenOption.APPEND);
    }
    for (String topic : COMPACTED) {
      records.add(
          new ProducerRecord<>(
              topic, 0, nowMs, key(n), isTombstone(n) ? null : new Numbered(0, n).json()));
    }
    return records;
  }

  /// Some keys are deleted, some overwritten, and the first must outlive all compactions.
  private static String key(int n) {
    if (n % 3 == 2) {
      return n < KEY_LIFETIME ? "kept" + n : "overwritten" + n % KEY_LIFETIME;
    }
    return "deleted" + (isTombstone(n) ? n - 1 - KEY_LIFETIME : n);
  }

  private static boolean isTombstone(int n) {
    return n % 3 == 1;
  }
}
