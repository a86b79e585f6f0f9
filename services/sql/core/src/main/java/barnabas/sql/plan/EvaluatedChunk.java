package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Packet;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Consecutive records of a partition with the packets that their steps gave. One thread fills it,
/// and then the reader's thread uses it.
///
/// The packets are encoded into one array, which another core reads much faster than it would
/// follow references. Each is its stage, and its key and payload with their lengths.
final class EvaluatedChunk {
  /// A record with more than this, as a value or as packets, is kept as it was decoded.
  static final int RECORD_BYTES_MAX = 64 << 10;

  private static final long NO_EVENT = Long.MAX_VALUE;

  private final TopicPartition partition;
  private final long bytesMax;
  private final long[] mergeTimesMs;
  private final long[] rowTimesMs;

  /// A record's packets are between its element and the next.
  private final int[] starts;

  private final @Nullable DecodedRecord[] unevaluated;
  private final Packet.Output out = this::append;
  private ByteBuffer packets = ByteBuffer.allocate(0);
  private long unevaluatedBytes;
  private int size;

  EvaluatedChunk(TopicPartition partition, int capacity, long bytesMax) {
    this.bytesMax = bytesMax;
    this.partition = partition;
    mergeTimesMs = new long[capacity];
    rowTimesMs = new long[capacity];
    starts = new int[capacity + 1];
    unevaluated = new DecodedRecord[capacity];
  }

  int size() {
    return size;
  }

  boolean isFull() {
    return size == unevaluated.length || packets.position() + unevaluatedBytes > bytesMax;
  }

  int bufferBytes() {
    return packets.capacity();
  }

  /// @param step runs before the record's stream time is known; null leaves that to the reader
  void add(DecodedRecord record, Event.@Nullable Step step) {
    if (step == null || isLarge(record) || !evaluate(record, step)) {
      packets.position(starts[size]);
      unevaluated[size] = record;
      unevaluatedBytes += record.heapBytes();
    }
    mergeTimesMs[size] = record.timeMs();
    rowTimesMs[size] = record.hasEvent() ? record.rowTimeMs() : NO_EVENT;
    starts[++size] = packets.position();
  }

  InputRecord get(int index) {
    DecodedRecord record = unevaluated[index];
    return record == null ? new Evaluated(index) : record;
  }

  private static boolean isLarge(DecodedRecord record) {
    ByteBuffer value = record.read().record().value();
    return value != null && value.remaining() > RECORD_BYTES_MAX;
  }

  /// @return false if its packets are too large
  private boolean evaluate(DecodedRecord record, Event.Step step) {
    try {
      record.run(step, Long.MIN_VALUE, 0, out);
      return true;
    } catch (TooLarge _) {
      return false;
    }
  }

  private void append(Packet packet) {
    Invariant.check(
        packet.stage() == Packet.DONE || packet.content() instanceof Event.Sent,
        "the steps before a stage send it only events",
        partition);
    byte[] payload = packet.payload();
    int bytes = 3 * Integer.BYTES + packet.key().length + payload.length;
    if (packets.position() - starts[size] + bytes > RECORD_BYTES_MAX) {
      throw new TooLarge();
    } else if (packets.remaining() < bytes) {
      grow(packets.position() + bytes);
    }
    packets.putInt(packet.stage()).putInt(packet.key().length).put(packet.key());
    packets.putInt(payload.length).put(payload);
  }

  /// Expects the other records to be like those so far, until the chunk is full.
  private void grow(int neededBytes) {
    long expected = Math.min(bytesMax, (long) neededBytes * unevaluated.length / (size + 1));
    int capacity = (int) Math.max(neededBytes, expected) + neededBytes / 4;
    packets = ByteBuffer.allocate(capacity).put(packets.flip());
  }

  private final class Evaluated implements InputRecord {
    private final int index;

    Evaluated(int index) {
      this.index = index;
    }

    @Override
    public TopicPartition partition() {
      return partition;
    }

    @Override
    public long timeMs() {
      return mergeTimesMs[index];
    }

    @Override
    public void pass(StreamClocks.Clock clock, long readMs, Packet.Output target) {
      long rowTimeMs = rowTimesMs[index];
      long streamTimeMs = rowTimeMs == NO_EVENT ? Long.MIN_VALUE : clock.advance(rowTimeMs, readMs);
      for (int at = starts[index]; at < starts[index + 1]; ) {
        int stage = packets.getInt(at);
        byte[] key = field(at + Integer.BYTES);
        byte[] payload = field(at + 2 * Integer.BYTES + key.length);
        at += 3 * Integer.BYTES + key.length + payload.length;
        target.accept(
            stage == Packet.DONE
                ? new Packet(stage, key, payload)
                : new Packet(stage, key, new Event.Retimed(payload, streamTimeMs, readMs)));
      }
    }

    private byte[] field(int at) {
      int start = at + Integer.BYTES;
      return Arrays.copyOfRange(packets.array(), start, start + packets.getInt(at));
    }
  }

  /// Ends the steps of a record.
  @SuppressWarnings("serial")
  private static final class TooLarge extends RuntimeException {
    TooLarge() {
      super(null, null, false, false);
    }
  }
}
