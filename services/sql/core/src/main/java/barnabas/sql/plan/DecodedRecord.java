package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Result.Problem;
import barnabas.sql.expression.Records;
import barnabas.sql.topic.SkippedRecords;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as one input of a query has decoded it.
///
/// @param next the same record for a further input, if several read its topic
record DecodedRecord(Flow.Input input, Records.Read read, @Nullable DecodedRecord next)
    implements InputRecord {

  /// @param inputs at least one of which reads the record's topic
  static DecodedRecord of(List<Flow.Input> inputs, Received record) {
    DecodedRecord first = null;
    for (int i = inputs.size() - 1; i >= 0; i--) {
      Flow.Input input = inputs.get(i);
      if (input.topic().equals(record.partition().topic())) {
        first = new DecodedRecord(input, input.records().read(record), first);
      }
    }
    return requireNonNull(first);
  }

  @Override
  public TopicPartition partition() {
    return read.record().partition();
  }

  /// A record without a row must not hold its partition back: its timestamp may be of another clock
  /// than the TIMESTAMP column.
  @Override
  public long timeMs() {
    boolean otherClock = read.row() == null && input.records().source().timestamp() != null;
    long timeMs = otherClock ? 0 : read.timeMs();
    return next == null ? timeMs : Math.min(timeMs, next.timeMs());
  }

  @Override
  public void pass(StreamClocks.Clock clock, long readMs, Packet.Output out) {
    long streamTimeMs = hasEvent() ? clock.advance(rowTimeMs(), readMs) : Long.MIN_VALUE;
    run(input.next(), streamTimeMs, readMs, out);
    if (next != null) {
      next.pass(clock, readMs, out);
    }
  }

  long heapBytes() {
    long bytes = Values.size(read.key()) + Values.size(Event.list(read.row()));
    return next == null ? bytes : bytes + next.heapBytes();
  }

  /// `Long.MIN_VALUE` without a row.
  long rowTimeMs() {
    return read.row() == null ? Long.MIN_VALUE : read.timeMs();
  }

  /// Whether it goes to the steps, and counts as activity of its partition.
  boolean hasEvent() {
    return read.problem() == null && (read.row() != null || input.tombstones());
  }

  /// Gives its event to a step, or reports its problem. The times are those of [Event.Origin].
  void run(Event.Step step, long streamTimeMs, long readMs, Packet.Output out) {
    Received record = read.record();
    Problem problem = read.problem();
    if (hasEvent()) {
      var origin =
          new Event.Origin(
              input.topic(),
              record.partition().partition(),
              record.offset(),
              streamTimeMs,
              readMs,
              record.headers());
      List<@Nullable Object> key = record.key() == null ? List.of() : read.key();
      @Nullable Object[] row = read.row();
      for (int i = 0; row != null && i < input.unread().length; i++) {
        row[input.unread()[i]] = null;
      }
      step.accept(new Event(key, row, read.timeMs(), origin), out);
    } else if (problem != null) {
      if (input.stopsAtLargeRecord() && SkippedRecords.problem(record) != null) {
        throw SqlRefusal.limit(
            "Offset %d of %s: %s The query continues with a larger -Xmx in sql.flink.jvm.options."
                .formatted(record.offset(), record.partition(), problem.reason()));
      }
      input.records().requireFitsGuess(read);
      out.accept(Packet.done(problem));
      input.deadLetters().get().add(record, problem, out);
    }
  }
}
