package barnabas.compat.answers;

import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Record batches as clients send them, and broken ones. They are the same for both brokers.
final class Batches {
  static final long TIME = System.currentTimeMillis();
  static final long DAY_MS = 86_400_000;

  // Where a batch has these.
  private static final int LENGTH_AT = 8;
  private static final int MAGIC_AT = 16;
  private static final int CRC_AT = 17;
  static final int ATTRIBUTES_AT = 21;
  private static final int LAST_COUNT_BYTE_AT = 60;

  /// Gives each its name, to be used as `$one`, `$gzip` and so on.
  static void name(Requester broker) {
    ByteBuffer one = one(TIME);
    broker.let("one", one);
    broker.let("two", joined(one, one(TIME)));
    broker.let("three", three(Compression.NONE));
    broker.let("gzip", three(Compression.GZIP));
    broker.let("zstd", three(Compression.ZSTD));
    broker.let("keyless", built(new BatchBuilder().append(TIME, null, bytes("v"))));
    broker.let("future", one(TIME + DAY_MS));
    broker.let("undated", one(-1));
    broker.let("control", built(new BatchBuilder().control().append(TIME, bytes("k"), null)));
    broker.let("transactional", transactional(5, 0, 0));
    broker.let(
        "seventh", built(new BatchBuilder().baseOffset(7).append(TIME, bytes("k"), bytes("v"))));
    broker.let("garbage", joined(one, bytes("garbage")));
    broker.let("half", cut(one, one.remaining() / 2));
    broker.let("broken", changed(one, RecordBatch.HEADER_BYTES, 1));
    for (int magic : new int[] {0, 1, 9}) {
      broker.let("magic" + magic, changed(one, MAGIC_AT, magic));
    }
    broker.let("miscounted", sealed(changed(one, LAST_COUNT_BYTE_AT, 5)));
    broker.let("codec7", sealed(changed(one, ATTRIBUTES_AT + 1, 7)));
    broker.let("empty", sealed(changed(cut(one, RecordBatch.HEADER_BYTES), LAST_COUNT_BYTE_AT, 0)));
  }

  /// A record of that time.
  static ByteBuffer one(long timeMs) {
    return built(new BatchBuilder().append(timeMs, bytes("k"), bytes("v")));
  }

  /// A record of an idempotent producer.
  static ByteBuffer of(long producerId, int epoch, int sequence) {
    ByteBuffer batch = one(TIME);
    RecordBatch.at(batch).stampProducer(producerId, (short) epoch, sequence);
    return batch;
  }

  /// A record in a transaction.
  static ByteBuffer transactional(long producerId, int epoch, int sequence) {
    return built(
        new BatchBuilder()
            .producer(producerId, (short) epoch, sequence)
            .transactional()
            .append(TIME, bytes("k"), bytes("v")));
  }

  private static ByteBuffer three(Compression codec) {
    return built(
        new BatchBuilder()
            .compression(CompressionChoice.of(codec))
            .append(TIME, bytes("a"), bytes("1"))
            .append(TIME, bytes("b"), bytes("2"))
            .append(TIME, bytes("c"), bytes("3")));
  }

  static ByteBuffer built(BatchBuilder builder) {
    return builder.build().bytes();
  }

  static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static ByteBuffer joined(ByteBuffer first, ByteBuffer second) {
    return ByteBuffer.allocate(first.remaining() + second.remaining())
        .put(first.duplicate())
        .put(second.duplicate())
        .flip();
  }

  static ByteBuffer cut(ByteBuffer bytes, int length) {
    byte[] copy = new byte[length];
    bytes.duplicate().get(copy);
    return ByteBuffer.wrap(copy);
  }

  static ByteBuffer changed(ByteBuffer bytes, int index, int value) {
    return cut(bytes, bytes.remaining()).put(index, (byte) value);
  }

  /// The batch with the length and the checksum that belong to it.
  static ByteBuffer sealed(ByteBuffer batch) {
    batch.putInt(LENGTH_AT, batch.remaining() - RecordBatch.PREFIX_BYTES);
    var crc = new CRC32C();
    crc.update(batch.slice(ATTRIBUTES_AT, batch.remaining() - ATTRIBUTES_AT));
    return batch.putInt(CRC_AT, (int) crc.getValue());
  }

  private Batches() {}
}
