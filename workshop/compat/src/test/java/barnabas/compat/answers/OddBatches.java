package barnabas.compat.answers;

import static barnabas.compat.answers.Batches.ATTRIBUTES_AT;
import static barnabas.compat.answers.Batches.DAY_MS;
import static barnabas.compat.answers.Batches.TIME;
import static barnabas.compat.answers.Batches.built;
import static barnabas.compat.answers.Batches.bytes;
import static barnabas.compat.answers.Batches.changed;
import static barnabas.compat.answers.Batches.sealed;

import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.Header;
import barnabas.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;

/// Batches that are odd in one place: what a client set that it need not, or got wrong.
final class OddBatches {
  // Where a batch has these.
  private static final int LEADER_EPOCH_AT = 12;
  private static final int BASE_TIMESTAMP_AT = 27;
  private static final int MAX_TIMESTAMP_AT = 35;
  private static final int PRODUCER_ID_AT = 43;
  private static final int PRODUCER_EPOCH_AT = 51;
  private static final int BASE_SEQUENCE_AT = 53;
  private static final int RECORD_AT = RecordBatch.HEADER_BYTES;

  /// Gives each its name, to be used as `$bit3` and so on.
  static void name(Requester broker) {
    ByteBuffer one = Batches.one(TIME);
    for (int bit = 3; bit < Short.SIZE; bit++) {
      int low = bit < Byte.SIZE ? 1 << bit : 0;
      int high = bit < Byte.SIZE ? 0 : 1 << bit - Byte.SIZE;
      broker.let(
          "bit" + bit, sealed(changed(changed(one, ATTRIBUTES_AT, high), ATTRIBUTES_AT + 1, low)));
    }
    broker.let("led", sealed(copy(one).putInt(LEADER_EPOCH_AT, 7)));
    broker.let("laterMax", sealed(copy(one).putLong(MAX_TIMESTAMP_AT, TIME + DAY_MS)));
    broker.let("earlierMax", sealed(copy(one).putLong(MAX_TIMESTAMP_AT, TIME - DAY_MS)));
    broker.let("noMax", sealed(copy(one).putLong(MAX_TIMESTAMP_AT, -1)));
    broker.let("before1970", sealed(times(one, -DAY_MS)));
    broker.let("at1970", sealed(times(one, 0)));
    broker.let("epochless", sealed(producer(one, 5, -1, 0)));
    broker.let("unnumbered", sealed(producer(one, 5, 0, -1)));
    broker.let("zeros", sealed(producer(one, -1, 0, 0)));
    broker.let("belowNone", sealed(producer(one, -2, -1, -1)));
    broker.let("marked", sealed(changed(one, RECORD_AT + 1, 1)));
    broker.let("second", sealed(changed(one, RECORD_AT + 3, 2)));
    broker.let("longer", sealed(changed(one, RECORD_AT, one.get(RECORD_AT) + 2)));
    broker.let("shorter", sealed(changed(one, RECORD_AT, one.get(RECORD_AT) - 2)));
    broker.let("headerless", sealed(changed(one, one.limit() - 1, 1)));
    broker.let(
        "headed",
        built(
            new BatchBuilder()
                .append(
                    TIME,
                    null,
                    null,
                    List.of(
                        new Header("h", null), new Header("h", bytes("")), new Header("", null)))));
    broker.let("nothing", built(new BatchBuilder().append(TIME, bytes(""), bytes(""))));
    for (Compression codec : Compression.values()) {
      String name = codec.name().toLowerCase(Locale.ROOT);
      broker.let(name + "Keyless", three(codec, false, TIME, TIME, TIME));
      broker.let(name + "Future", three(codec, true, TIME, TIME + DAY_MS, TIME + DAY_MS));
      broker.let(name + "Both", three(codec, false, TIME, TIME + DAY_MS, TIME));
      broker.let(name + "Good", three(codec, true, TIME, TIME + 1, TIME));
      broker.let(
          name + "Damaged",
          sealed(changed(three(codec, true, TIME, TIME, TIME), RECORD_AT + 1, 99)));
    }
  }

  /// Three records, the second of them with a key in any case.
  private static ByteBuffer three(
      Compression codec, boolean keys, long first, long second, long third) {
    ByteBuffer key = keys ? bytes("k") : null;
    return built(
        new BatchBuilder()
            .compression(CompressionChoice.of(codec))
            .append(first, key, bytes("1"))
            .append(second, bytes("k"), bytes("2"))
            .append(third, key, bytes("3")));
  }

  /// Three records of these times.
  static ByteBuffer ofTimes(String codec, long first, long second, long third) {
    return three(Compression.valueOf(codec.toUpperCase(Locale.ROOT)), true, first, second, third);
  }

  private static ByteBuffer copy(ByteBuffer batch) {
    return Batches.cut(batch, batch.remaining());
  }

  private static ByteBuffer times(ByteBuffer batch, long timeMs) {
    return copy(batch).putLong(BASE_TIMESTAMP_AT, timeMs).putLong(MAX_TIMESTAMP_AT, timeMs);
  }

  private static ByteBuffer producer(ByteBuffer batch, long id, int epoch, int sequence) {
    return copy(batch)
        .putLong(PRODUCER_ID_AT, id)
        .putShort(PRODUCER_EPOCH_AT, (short) epoch)
        .putInt(BASE_SEQUENCE_AT, sequence);
  }

  private OddBatches() {}
}
