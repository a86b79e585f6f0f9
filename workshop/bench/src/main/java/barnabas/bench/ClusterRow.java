package barnabas.bench;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// One benchmark of a cluster, under a load or a fault. It is a row of the results table.
sealed interface ClusterRow
    permits ReplicationRow,
        KafkaProducerRow.Replicated,
        KeyedRecordsRow,
        NodeLossRow,
        MoveRow,
        FailOverRow,
        ManyPartitionsRow {
  String SMALL_REQUESTS = "RF 3, one connection, 100 B";
  String SIX_BATCHES = "RF 3, six connections, 15 KiB to each of six partitions";

  /// In the table and for `--rows`.
  String name();

  /// Whether it writes as fast as it can, which needs retention and a warm-up round.
  default boolean isLoad() {
    return false;
  }

  /// Whether it begins with warm-up rounds.
  default boolean warmsUp(Options options) {
    return isLoad();
  }

  /// How often it is measured.
  default int rounds(Options options) {
    return isLoad() ? options.roundsOf(name()) : 1;
  }

  /// The row that is measured, if it depends on the results of earlier rows.
  default ClusterRow after(Results results, Options options) {
    return this;
  }

  /// Measures it once, on a healthy cluster.
  ///
  /// @return the results by their labels in the table, which include the unit
  Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException;

  /// All rows, in the order of the table.
  static List<ClusterRow> all() {
    return List.of(
        new ReplicationRow(SMALL_REQUESTS, 1, 1, 1, 100),
        new ReplicationRow(SIX_BATCHES, 6, 6, 15, 1015),
        new ReplicationRow("RF 3, six connections, 900 KiB", 6, 1, 900, 1015),
        new ReplicationRow("RF 3, 100-B records in batches of 15 KiB", 6, 6, 140, 100),
        ReplicationRow.SIX_PARTITIONS,
        ReplicationRow.HUNDRED_PARTITIONS,
        new ReplicationRow(
            new ProduceRow(
                "RF 3, 2 KiB to 37 of 999 partitions, 21 connections", 21, 1, 37, 9, 2, 1000)),
        new KafkaProducerRow.Replicated(new KafkaProducerRow(KafkaProducerRow.KIB, 24)),
        new KeyedRecordsRow(16, false),
        new KeyedRecordsRow(16, true),
        new KeyedRecordsRow(100, false),
        new KeyedRecordsRow(100, true),
        new KeyedRecordsRow(10_000, false),
        new KeyedRecordsRow(10_000, true),
        new NodeLossRow(),
        new FailOverRow("SIGKILL of a leader and coordinator", false),
        new FailOverRow("SIGKILL of one that is also the controller", true),
        new ManyPartitionsRow());
  }
}
