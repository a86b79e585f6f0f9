package barnabas.bench;

import static barnabas.bench.Meter.WRITTEN_PER_BYTE;
import static barnabas.bench.Row.CPU_PER_GB;
import static barnabas.bench.Row.MB_PER_SECOND;
import static barnabas.bench.Row.RECORDS_PER_SECOND;
import static barnabas.bench.Target.Bound.AT_LEAST;
import static barnabas.bench.Target.Bound.AT_MOST;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The performance that Barnabas must reach with its default (synced) against Apache Kafka with its
/// default (not synced), and the table that shows whether it does.
final class Targets {
  static final String SIX_BATCHES = "four connections, 15 KiB to each of six partitions";
  static final String PIPELINED = "one connection, 15 KiB, five in flight";
  static final String LARGE_BATCHES = "four connections, 900 KiB";
  static final String FIFTY_CONNECTIONS = "50 connections, 100 B";
  static final String END_TO_END = "end to end, linger.ms=0, 10,000 records/s of 1 KiB";

  /// The rows that are measured in more rounds than the others.
  static final List<String> HEADLINE_ROWS = List.of(SIX_BATCHES, PIPELINED, LARGE_BATCHES);

  private static final List<Row> LOADS =
      List.of(
          ProduceRow.SIX_PARTITIONS, ProduceRow.HUNDRED_PARTITIONS, ProduceRow.THOUSAND_PARTITIONS);
  private static final List<Integer> KEYED_PARTITIONS = List.of(16, 100, 10_000);

  /// The targets for the disk and the network of a run. A drawn row has those of the other loads.
  static List<Target> of(Options options) {
    List<Row> drawn =
        options.rows().stream().filter(row -> row.name().startsWith(ProduceRow.RANDOM)).toList();
    if (options.parameters().roundTripMs().isPresent()) {
      return ofFarNodes();
    } else if (options.volume() != null) {
      return ofVolume(Stream.concat(LOADS.stream(), drawn.stream()).toList());
    }
    return Stream.concat(all().stream(), ofLoads(drawn).stream()).toList();
  }

  /// The targets on the local disk.
  static List<Target> all() {
    var all = new ArrayList<Target>();
    all.add(ratio(SIX_BATCHES, MB_PER_SECOND, AT_LEAST, 1.8));
    all.add(ratio(SIX_BATCHES, CPU_PER_GB, AT_MOST, 0.45));
    all.add(ratio(PIPELINED, MB_PER_SECOND, AT_LEAST, 1.5));
    all.add(ratio(LARGE_BATCHES, MB_PER_SECOND, AT_LEAST, 2));
    all.add(ratio(LARGE_BATCHES, CPU_PER_GB, AT_MOST, 0.4));
    for (int valueBytes : List.of(100, KafkaProducerRow.KIB)) {
      all.add(ratio(new KafkaProducerRow(valueBytes, 1).name(), RECORDS_PER_SECOND, AT_LEAST, 1.4));
      for (int partitions : List.of(6, 100, 1_000)) {
        String row = new KafkaProducerRow(valueBytes, partitions).name();
        all.add(ratio(row, RECORDS_PER_SECOND, AT_LEAST, 1));
        all.add(ratio(row, KafkaProducerRow.CPU_PER_RECORD, AT_MOST, 0.55));
        all.add(ratio(row, "p99 ms", AT_MOST, 1));
      }
    }
    for (String row : List.of(FIFTY_CONNECTIONS, "50 connections, 100 partitions, 100 B")) {
      all.add(ratio(row, ProduceRow.REQUESTS_PER_SECOND, AT_LEAST, 1.4));
    }
    for (String unit : List.of("p50 ms", "p99 ms", "p99.9 ms")) {
      all.add(ratio(END_TO_END, unit, AT_MOST, 0.9));
    }
    all.add(absolute("one connection, 100 B", ProduceRow.ABOVE_SYNC, AT_MOST, 60));
    all.add(ratio("TLS: produce 6 x 15 KiB, four clients", CPU_PER_GB, AT_MOST, 0.7));
    for (ConsumerRow.Position position : ConsumerRow.Position.values()) {
      all.add(ratio(new ConsumerRow(position).name(), MB_PER_SECOND, AT_LEAST, 1));
    }
    all.add(absolute(LARGE_BATCHES, WRITTEN_PER_BYTE, AT_MOST, 1.15));
    for (String row :
        List.of(PIPELINED, SIX_BATCHES, "15 KiB to each of 100 partitions, four connections")) {
      all.add(absolute(row, WRITTEN_PER_BYTE, AT_MOST, 2.2));
    }
    all.add(ratio(new CompactionRow().name(), MB_PER_SECOND, AT_LEAST, 1));
    all.add(ratio(new CompactionRow().name(), CompactionRow.P99_BESIDE, AT_MOST, 1));
    all.add(
        absolute("RF 3, 100-B records in batches of 15 KiB", RECORDS_PER_SECOND, AT_LEAST, 1e6));
    all.add(absolute(new NodeLossRow().name(), RECORDS_PER_SECOND, AT_LEAST, 500_000));
    all.add(ratio(SIX_BATCHES, ProduceRow.RESIDENT, AT_MOST, 0.33));
    all.addAll(ofQueues());
    all.addAll(ofLoads(LOADS));
    all.addAll(ofReplicas());
    all.add(absolute(new RecoveryRow().name(), RecoveryRow.SECONDS, AT_MOST, 5));
    return all;
  }

  /// Whether this row has a target.
  static boolean include(String row) {
    return all().stream().anyMatch(target -> target.row().equals(row));
  }

  /// Prints the targets that were measured, if there are any, and how many hold.
  static void print(List<Target> targets, Results results, PrintStream out) {
    List<Target> measured = targets.stream().filter(target -> target.isMeasured(results)).toList();
    if (measured.isEmpty()) {
      return;
    }
    out.println();
    out.println("| target | Apache Kafka | Barnabas | ratio | must | holds |");
    out.println("|---|---|---|---|---|---|");
    for (Target target : measured) {
      double kafka = results.median(target.row(), target.unit(), Contender.KAFKA);
      out.printf(
          "| %s, %s | %s | %s | %s | %s | %s |%n",
          target.row(),
          target.unit(),
          Double.isNaN(kafka) ? "–" : Results.number(kafka),
          Results.number(results.median(target.row(), target.unit(), Contender.BARNABAS)),
          target.ratioText(results),
          target.mustText(),
          target.holds(results) ? "yes" : "**no**");
    }
    long holding = measured.stream().filter(target -> target.holds(results)).count();
    out.printf(
        "%nTargets: %d met, %d missed, %d not measured.%n",
        holding, measured.size() - holding, targets.size() - measured.size());
  }

  private static List<Target> ofLoads(List<Row> loads) {
    var all = new ArrayList<Target>();
    for (Row load : loads) {
      all.add(ratio(load.name(), MB_PER_SECOND, AT_LEAST, 1.3).or(ofFloor(load.name(), 0.9)));
      all.add(ratio(load.name(), CPU_PER_GB, AT_MOST, 0.4));
    }
    return all;
  }

  private static List<Target> ofReplicas() {
    var all = new ArrayList<Target>();
    all.add(ofFloor(ReplicationRow.SIX_PARTITIONS.name(), 0.7));
    all.add(ofFloor(ReplicationRow.HUNDRED_PARTITIONS.name(), 0.7));
    for (int partitions : KEYED_PARTITIONS) {
      String row = new KeyedRecordsRow(partitions, false).name();
      all.add(ratio(row, RECORDS_PER_SECOND, AT_LEAST, 1.5));
      all.add(ratio(row, CPU_PER_GB, AT_MOST, 0.45));
    }
    return all;
  }

  private static List<Target> ofFarNodes() {
    var all = new ArrayList<Target>();
    for (int partitions : KEYED_PARTITIONS) {
      String row = new KeyedRecordsRow(partitions, true).name();
      all.add(ratio(row, KeyedRecordsRow.ACKNOWLEDGED_P99, AT_MOST, 1));
      all.add(ratio(row, KeyedRecordsRow.END_TO_END_P99, AT_MOST, 1));
    }
    return all;
  }

  private static List<Target> ofVolume(List<Row> loads) {
    var all = new ArrayList<Target>();
    for (Row load : loads) {
      all.add(ofFloor(load.name(), 0.9));
      all.add(absolute(load.name(), WRITTEN_PER_BYTE, AT_MOST, 1.2));
    }
    all.add(absolute(new RetentionRow().name(), Meter.BANDWIDTH_SHARE, AT_LEAST, 0.8));
    all.add(absolute(new RetentionRow().name(), RetentionRow.EXCESS, AT_MOST, 10));
    for (ProduceRow load : List.of(ProduceRow.HUNDRED_PARTITIONS, ProduceRow.THOUSAND_PARTITIONS)) {
      String row = new ReplayRow(load, true).name();
      all.add(absolute(row, Meter.BANDWIDTH_SHARE, AT_LEAST, 0.6));
      all.add(absolute(row, ReplayRow.P99_BESIDE, AT_MOST, 15));
    }
    all.add(absolute(new RecoveryRow().name(), RecoveryRow.SECONDS, AT_MOST, 5));
    return all;
  }

  private static List<Target> ofQueues() {
    var all = new ArrayList<Target>();
    for (int workers : List.of(1, 10, 100)) {
      String row = new QueueRow(workers, true).name();
      all.add(ratio(row, QueueRow.TASKS_PER_SECOND, AT_LEAST, 2));
      all.add(ratio(row, QueueRow.CPU_PER_TASK, AT_MOST, 0.5));
      all.add(ratio(row, QueueRow.POLL_P99, AT_MOST, 0.5));
      all.add(ratio(row, QueueRow.DELIVERY_P99, AT_MOST, 0.5));
    }
    String scheduled = new ScheduledRow(1_000_000, 0, false).name();
    all.add(absolute(scheduled, ScheduledRow.LATE, AT_MOST, 100));
    all.add(absolute(scheduled, ScheduledRow.HEAP, AT_MOST, 32));
    return all;
  }

  private static Target ratio(String row, String unit, Target.Bound bound, double must) {
    return new Target(row, unit, true, bound, must);
  }

  private static Target ofFloor(String row, double share) {
    return new Target(row, MB_PER_SECOND, Contender.FLOOR, AT_LEAST, share, null);
  }

  private static Target absolute(String row, String unit, Target.Bound bound, double must) {
    return new Target(row, unit, false, bound, must);
  }

  private Targets() {}
}
