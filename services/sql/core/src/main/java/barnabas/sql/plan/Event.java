package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.record.Header;
import barnabas.sql.engine.PackedHeaders;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.type.Packed;
import barnabas.sql.type.PackedReader;
import barnabas.sql.type.PackedWriter;
import barnabas.sql.type.Values;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stream row or table change that is passing through a query.
///
/// @param key the key columns' values, followed by the window's start and end if it has one; empty
///   for a record without a key
/// @param values laid out according to its `Scope`; null for a table's tombstone and for a stream
///   record with a null value
/// @param timeMs ROWTIME
@SuppressWarnings("ArrayRecordComponent")
record Event(
    List<@Nullable Object> key, @Nullable Object @Nullable [] values, long timeMs, Origin origin) {

  /// The record that has caused an event.
  ///
  /// @param streamTimeMs the highest ROWTIME in its partition so far
  /// @param readMs when it was read, by the wall clock
  record Origin(
      String topic,
      int partition,
      long offset,
      long streamTimeMs,
      long readMs,
      List<Header> headers) {
    /// A window that closes has no record.
    static Origin ofClock(long timeMs) {
      return new Origin("", -1, -1, timeMs, 0, List.of());
    }
  }

  /// A stateless step that transforms events.
  interface Step {
    void accept(Event event, Packet.Output out);

    /// Sends each event to a stage, by the event's key.
    ///
    /// @param right as in [Sent#right]
    static Step toStage(int stage, boolean right) {
      return (event, out) -> out.accept(event.to(stage, event.key(), right));
    }
  }

  /// Reports a row as dropped, and writes its dead letter. [Flow#drop] gives one.
  interface Drop {
    void accept(Event event, String reason, Packet.Output out);

    /// @param window such as "Its session"
    /// @param clockMs the time by which it had closed
    default void late(Event event, String window, long clockMs, Packet.Output out) {
      accept(
          event,
          "%s had closed: ROWTIME is %s, and the stream was at %s."
              .formatted(window, Instant.ofEpochMilli(event.timeMs), Instant.ofEpochMilli(clockMs)),
          out);
    }
  }

  /// An event as a stage receives it.
  ///
  /// @param right whether it comes from the right side of a join, or is a retraction
  record Sent(Event event, boolean right) implements Packet.Content {
    /// With headers there is one more.
    private static final int VALUE_COUNT = 9;

    private static final int LIKELY_BYTES = 256;

    static Sent of(Packet packet) {
      if (packet.content() instanceof Retimed retimed) {
        return decode(retimed.encoded, retimed);
      } else if (packet.content() instanceof Sent sent
          // A stage compares the values with its state, and so must get them as they are stored.
          && Packed.isLossless(sent.event.key)
          && Packed.isLossless(list(sent.event.values))) {
        return sent;
      }
      return decode(packet.payload(), null);
    }

    /// The layout is in docs/format/sql.md.
    @Override
    public byte[] bytes() {
      Origin origin = event.origin;
      boolean hasHeaders = !origin.headers.isEmpty();
      PackedWriter out =
          new PackedWriter(LIKELY_BYTES)
              .list(hasHeaders ? VALUE_COUNT + 1 : VALUE_COUNT)
              .row(event.key.toArray())
              .row(event.values)
              .bigint(event.timeMs)
              .value(origin.topic)
              .integer(origin.partition)
              .bigint(origin.offset)
              .bigint(origin.streamTimeMs)
              .bigint(origin.readMs)
              .truth(right);
      return (hasHeaders ? out.row(PackedHeaders.row(origin.headers)) : out).bytes();
    }

    @Override
    public long heapBytes() {
      return Values.size(list(event.values));
    }

    /// @param times replaces those in the bytes
    private static Sent decode(byte[] bytes, @Nullable Retimed times) {
      var in = new PackedReader(bytes, 0);
      boolean hasHeaders = in.list() > VALUE_COUNT;
      List<@Nullable Object> key = Arrays.asList(in.values(in.list()));
      @Nullable Object @Nullable [] values = in.row();
      long timeMs = in.bigint();
      String topic = in.text();
      int partition = in.integer();
      long offset = in.bigint();
      long streamTimeMs = in.bigint();
      long readMs = in.bigint();
      boolean right = in.truth();
      var origin =
          new Origin(
              topic,
              partition,
              offset,
              times == null ? streamTimeMs : times.streamTimeMs,
              times == null ? readMs : times.readMs,
              hasHeaders ? PackedHeaders.read(in) : List.of());
      return new Sent(new Event(key, values, timeMs, origin), right);
    }
  }

  /// An event that was encoded before the times of its origin were known.
  ///
  /// @param encoded of [Sent#bytes]
  @SuppressWarnings("ArrayRecordComponent")
  record Retimed(byte[] encoded, long streamTimeMs, long readMs) implements Packet.Content {
    @Override
    public byte[] bytes() {
      return Sent.decode(encoded, this).bytes();
    }

    @Override
    public long heapBytes() {
      return encoded.length;
    }

    @Override
    public long prefetch() {
      return Packet.prefetch(encoded);
    }
  }

  Packet to(int stage, List<@Nullable Object> by, boolean right) {
    return new Packet(stage, Packed.of(by.toArray()), new Sent(this, right));
  }

  Event with(@Nullable Object @Nullable [] others) {
    return new Event(key, others, timeMs, origin);
  }

  /// The same event at another stream time.
  Event at(long streamTimeMs) {
    return new Event(
        key,
        values,
        timeMs,
        new Origin(
            origin.topic,
            origin.partition,
            origin.offset,
            streamTimeMs,
            origin.readMs,
            origin.headers));
  }

  /// Whether it is a table's row for the group NULL, which equals no key in a join.
  boolean hasNullKey() {
    return key.size() == 1 && key.getFirst() == null;
  }

  Event withKey(List<@Nullable Object> other) {
    return new Event(other, values, timeMs, origin);
  }

  /// The values of an event that is known to have them, as all in a stream's join or aggregate do.
  @Nullable Object[] row() {
    return requireNonNull(values);
  }

  TypedExpression.Failures failures(Packet.Output out) {
    return reason -> out.accept(Packet.done(problem(Result.Problem.Kind.FAILED, reason)));
  }

  /// A row as [Packed] stores it.
  static @Nullable List<@Nullable Object> list(@Nullable Object @Nullable [] row) {
    return row == null ? null : Arrays.asList(row);
  }

  static @Nullable Object @Nullable [] row(@Nullable Object list) {
    return list == null ? null : ((List<?>) list).toArray();
  }

  Result.Problem problem(Result.Problem.Kind kind, String reason) {
    return new Result.Problem(kind, origin.topic, origin.partition, origin.offset, reason);
  }
}
