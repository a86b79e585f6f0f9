package barnabas.bench;

import barnabas.bench.load.Fio;
import barnabas.bench.load.Values;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// One benchmark of a single broker: a load, or a phase such as startup. It is a row of the results
/// table.
interface Row {

  String MB_PER_SECOND = "MB/s";
  String RECORDS_PER_SECOND = "records/s";
  String CPU_PER_GB = "CPU s/GB";

  /// In the table and for `--rows`.
  String name();

  /// Whether it needs a broker that has done nothing yet.
  default boolean isFresh() {
    return false;
  }

  /// The settings of that broker, each as `key=value`.
  default List<String> freshSettings() {
    return List.of();
  }

  /// Whether it measures a rate, which takes longer to become steady than a latency.
  default boolean isThroughput() {
    return false;
  }

  /// Whether it only sends prebuilt produce requests, without TLS.
  default boolean runsOnFloor() {
    return false;
  }

  /// False for a feature that Apache Kafka lacks.
  default boolean runsOnKafka() {
    return true;
  }

  /// The load of fio that its rate is compared with, if any.
  default Optional<Fio> diskLoad() {
    return Optional.empty();
  }

  /// Measures it once.
  ///
  /// @param topic a name that no other row has
  /// @return the results by their labels in the table, which include the unit
  Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException;

  /// All rows, in the order of the table.
  static List<Row> all() {
    return Stream.of(List.<Row>of(new StartRow()), produceRows(), backlogRows(), otherRows())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Row> produceRows() {
    return List.of(
        new ProduceRow("one connection, 100 B", 1, 1, 1, 1, 100),
        new ProduceRow("50 connections, 100 B", 50, 1, 1, 1, 100),
        new ProduceRow("50 connections, 100 partitions, 100 B", 50, 1, 1, 100, 1, 100),
        new ProduceRow("one connection, 15 KiB, five in flight", 1, 5, 1, 15, 1015),
        new ProduceRow("four connections, 15 KiB to each of six partitions", 4, 1, 6, 15, 1015),
        new ProduceRow("four connections, 900 KiB", 4, 1, 1, 900, 1015),
        new ProduceRow("15 KiB to each of 100 partitions, four connections", 4, 1, 100, 15, 1015),
        ProduceRow.SIX_PARTITIONS,
        ProduceRow.HUNDRED_PARTITIONS,
        ProduceRow.THOUSAND_PARTITIONS,
        new ProduceRow(
            "2 KiB of flights to 50 of 1,000 partitions, 20 connections",
            20,
            1,
            50,
            20,
            20,
            new Values.Flights()));
  }

  private static List<Row> backlogRows() {
    return List.of(
        new RetentionRow(),
        new ReplayRow(ProduceRow.HUNDRED_PARTITIONS, true),
        new ReplayRow(ProduceRow.THOUSAND_PARTITIONS, true),
        new ReplayRow(ProduceRow.HUNDRED_PARTITIONS, false),
        new ReplayRow(ProduceRow.THOUSAND_PARTITIONS, false),
        new RecoveryRow());
  }

  private static List<Row> otherRows() {
    return List.of(
        new ConsumerRow(ConsumerRow.Position.TAIL),
        new ConsumerRow(ConsumerRow.Position.BEHIND),
        new ConsumerRow(ConsumerRow.Position.DISK),
        new FetchRow("fetch 16 KiB, eight connections", 8, 1, 16 << 10),
        new FetchRow("fetch 1 MiB of six partitions, one connection", 1, 6, 1 << 20),
        new FetchRow("fetch 1 MiB of six partitions, six connections", 6, 6, 1 << 20),
        new ClientsRow("end to end, 1,000 records/s of 1 KiB", 1_000, 1, Map.of()),
        new ClientsRow("end to end, 10,000 records/s of 1 KiB", 10_000, 1, Map.of()),
        new ClientsRow(
            "end to end, linger.ms=0, 10,000 records/s of 1 KiB",
            10_000,
            1,
            Map.of("linger.ms", "0")),
        new KafkaProducerRow(100, 1),
        new KafkaProducerRow(100, 6),
        new KafkaProducerRow(100, 100),
        new KafkaProducerRow(100, 1_000),
        new KafkaProducerRow(KafkaProducerRow.KIB, 1),
        new KafkaProducerRow(KafkaProducerRow.KIB, 6),
        new KafkaProducerRow(KafkaProducerRow.KIB, 100),
        new KafkaProducerRow(KafkaProducerRow.KIB, 1_000),
        new KafkaProducerRow(100, 6, "lz4"),
        new ClientsRow("ten groups, 5,000 records/s of 1 KiB", 5_000, 10, Map.of()),
        new TransactionRow("transactions of ten records, one producer", 1),
        new TransactionRow("transactions of ten records, twenty producers", 20),
        new QueueRow(1, true),
        new QueueRow(10, true),
        new QueueRow(100, true),
        new QueueRow(10, false),
        new ScheduledRow(1_000_000, 0, false),
        new ScheduledRow(1_000_000, 0, true),
        new ScheduledRow(1_000_000, 10_000, false),
        new ScheduledRow(10_000_000, 0, false),
        new CompactionRow(),
        new InterferenceRow(InterferenceRow.Task.REPLAY),
        new InterferenceRow(InterferenceRow.Task.COMPACTION),
        new InterferenceRow(InterferenceRow.Task.BACKUP),
        new TlsRow(new ProduceRow("produce 100 B, 50 clients", 50, 1, 1, 1, 100)),
        new TlsRow(new ProduceRow("produce 6 x 15 KiB, four clients", 4, 1, 6, 15, 1015)),
        new TlsRow(new ProduceRow("produce 0.9 MiB, four clients", 4, 1, 1, 900, 1015)),
        new TlsRow(new FetchRow("consume 16 KiB, eight clients", 8, 1, 16 << 10)),
        new TlsRow(new FetchRow("consume 1 MiB, six clients", 6, 6, 1 << 20)),
        new TlsRow(new HandshakesRow()),
        new IdleRow(),
        new StopRow());
  }
}
