package barnabas.sql.service;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.HeapSizes;
import barnabas.sql.expression.MemoryQuota;
import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.syntax.Statement;
import barnabas.sql.topic.PlainRecord;
import barnabas.sql.topic.SkippedRecords;
import barnabas.sql.topic.TopicTailer;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType.Simple;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The result source of PRINT: the records of a topic, without a declared format.
final class PrintResultSource implements ResultSource {
  static final List<Field> COLUMNS =
      List.of(
          new Field("ROWTIME", Simple.TIMESTAMP),
          new Field("KEY", Simple.STRING),
          new Field("VALUE", Simple.STRING),
          new Field("PARTITION", Simple.INTEGER),
          new Field("OFFSET", Simple.BIGINT));

  private static final int STEP_RECORDS_MAX = 256;
  private static final int STEP_BYTES_MAX = 256 << 10;

  /// Hexadecimal digits take two, and a copy is made on the way.
  private static final int TEXT_BYTES_PER_BYTE = 3;

  private final TopicTailer<PlainRecord> tailer;
  private final PrintedSchemas schemas;
  private final int interval;
  private long count;

  PrintResultSource(Topics topics, Topics.Topic topic, Statement.Print print, Caller caller) {
    schemas = new PrintedSchemas(new Subjects(topics.registry(), caller));
    Map<TopicPartition, Long> starts =
        print.fromBeginning() ? Map.of() : Topics.await(topics.ends(topic.partitions()));
    tailer =
        new TopicTailer<>(
            topics, topic.name(), (_, partition) -> starts.get(partition), PlainRecord::new);
    interval = print.interval();
  }

  @Override
  public boolean step(List<Result> results) {
    tailer.keepUp();
    long bytes = 0;
    for (int i = 0;
        i < STEP_RECORDS_MAX
            && bytes < STEP_BYTES_MAX
            && tailer.merge().next() instanceof PlainRecord(Received record);
        i++) {
      Result.Problem tooLarge = SkippedRecords.problem(record);
      if (tooLarge != null) {
        results.add(tooLarge);
      } else if (count++ % interval == 0) {
        bytes += HeapSizes.of(record.key()) + HeapSizes.of(record.value());
        results.add(row(record));
      }
    }
    return true;
  }

  private Result.Row row(Received record) {
    try (var memory = new MemoryQuota("The text of a record")) {
      memory.take(
          TEXT_BYTES_PER_BYTE * (HeapSizes.of(record.key()) + HeapSizes.of(record.value())));
      String key = schemas.json(record, true);
      String value = schemas.json(record, false);
      return new Result.Row(
          Arrays.asList(
              Instant.ofEpochMilli(record.timestampMs()),
              key != null ? key : RawTextCodec.ofKey(record.key()),
              value != null ? value : RawTextCodec.of(record.value()),
              record.partition().partition(),
              record.offset()),
          false);
    }
  }

  @Override
  public CompletableFuture<?> available() {
    return tailer.merge().available();
  }

  @Override
  public void close() {
    tailer.close();
  }
}
