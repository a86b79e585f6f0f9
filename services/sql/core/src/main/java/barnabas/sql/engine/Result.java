package barnabas.sql.engine;

import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.type.Packed;
import barnabas.sql.type.PackedReader;
import barnabas.sql.type.PackedWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An output of a query: a row, a record to write, or a processing error.
public sealed interface Result {
  // The first of a result's packed values.
  int ROW = 0;
  int WRITE = 1;
  int PROBLEM = 2;

  /// A row for a client.
  ///
  /// @param tombstone whether a table's row is gone; only its key columns have values then
  record Row(List<@Nullable Object> values, boolean tombstone) implements Result {
    @Override
    public byte[] bytes() {
      return Packed.of(ROW, values, tombstone);
    }
  }

  /// A record for a topic.
  ///
  /// @param dead whether it is a dead letter, or else a row
  record Write(ProducerRecord record, boolean dead) implements Result {
    private static final int VALUE_COUNT = 8;

    /// All but the topic, the key, the value and the headers themselves.
    private static final int FIXED_BYTES = 30;

    @Override
    public byte[] bytes() {
      int size =
          FIXED_BYTES
              + PackedWriter.likelySize(record.topic())
              + PackedWriter.likelySize(record.key())
              + PackedWriter.likelySize(record.value());
      return new PackedWriter(size)
          .list(VALUE_COUNT)
          .integer(WRITE)
          .value(record.topic())
          .integer(record.partition())
          .bigint(record.timestampMs())
          .value(record.key())
          .value(record.value())
          .row(PackedHeaders.row(record.headers()))
          .truth(dead)
          .bytes();
    }
  }

  /// A record that was skipped or only partly processed.
  ///
  /// @param offset -1 if a stage no longer knows the source record; the topic is then empty and the
  ///   partition -1
  record Problem(Kind kind, String topic, int partition, long offset, String reason)
      implements Result {
    /// Reasons are stored, and may quote a value.
    private static final int REASON_LENGTH_MAX = 2_000;

    public Problem {
      reason =
          reason.length() > REASON_LENGTH_MAX
              ? reason.substring(0, REASON_LENGTH_MAX - 1) + "…"
              : reason;
    }

    public Problem(Kind kind, TopicPartition partition, long offset, String reason) {
      this(kind, partition.topic(), partition.partition(), offset, reason);
    }

    /// The effect of the problem on the record.
    public enum Kind {
      /// It was skipped, because it does not have the format or the columns.
      UNREADABLE,
      /// An expression failed on it, and was NULL.
      FAILED,
      /// It was skipped, because its window had closed or its key was NULL.
      DROPPED
    }

    @Override
    public byte[] bytes() {
      return Packed.of(PROBLEM, kind.name(), topic, partition, offset, reason);
    }

    @Override
    public String toString() {
      String place =
          offset < 0 ? "" : "%s partition %d offset %d: ".formatted(topic, partition, offset);
      return kind.name().toLowerCase(Locale.ROOT) + ": " + place + reason;
    }
  }

  /// The layout is in docs/format/sql.md.
  byte[] bytes();

  /// The result shares the array.
  static Result of(byte[] bytes) {
    return of(new PackedReader(bytes, 0));
  }

  static Result of(PackedReader in) {
    in.list();
    return switch (in.integer()) {
      case ROW -> new Row(Arrays.asList(in.values(in.list())), in.truth());
      case WRITE ->
          new Write(
              new ProducerRecord(
                  in.text(),
                  in.integer(),
                  in.bigint(),
                  in.view(),
                  in.view(),
                  PackedHeaders.read(in)),
              in.truth());
      default ->
          new Problem(
              Problem.Kind.valueOf(in.text()), in.text(), in.integer(), in.bigint(), in.text());
    };
  }
}
