package barnabas.sql.engine;

/// The unit of data that flows from a [QueryReader] through the stages of a [Dataflow].
///
/// @param stage the target stage; earlier stages forward the packet. [#DONE] after the last stage
/// @param key packets with equal keys share a stage's state; empty after the last stage
/// @param content the bytes of a [Result] after the last stage
@SuppressWarnings("ArrayRecordComponent")
public record Packet(int stage, byte[] key, Content content) {
  public static final int DONE = Integer.MAX_VALUE;

  private static final int OVERHEAD_BYTES = 64;
  private static final int CACHE_LINE_BYTES = 64;
  private static final int PREFETCH_BYTES_MAX = 512;
  private static final byte[] NO_KEY = {};

  /// Receives packets.
  public interface Output {
    void accept(Packet packet);
  }

  /// A payload that is encoded only if its packet is stored or leaves its thread.
  public interface Content {
    byte[] bytes();

    /// The approximate size in the heap.
    default long heapBytes() {
      return bytes().length;
    }

    /// Loads its encoding, if it has one already, into the CPU's cache.
    ///
    /// @return a sum of what was read, which the caller must keep so that the reads are not elided
    default long prefetch() {
      return 0;
    }
  }

  /// A payload that is encoded already.
  @SuppressWarnings("ArrayRecordComponent")
  public record Encoded(byte[] bytes) implements Content {
    @Override
    public long prefetch() {
      return Packet.prefetch(bytes);
    }
  }

  public Packet(int stage, byte[] key, byte[] payload) {
    this(stage, key, new Encoded(payload));
  }

  public static Packet done(Result result) {
    return new Packet(DONE, NO_KEY, result.bytes());
  }

  /// See [Content#prefetch].
  public static long prefetch(byte[] bytes) {
    long sum = 0;
    for (int at = Math.min(bytes.length, PREFETCH_BYTES_MAX) - 1; at >= 0; at -= CACHE_LINE_BYTES) {
      sum += bytes[at];
    }
    return sum;
  }

  /// The approximate size in the heap.
  public long heapBytes() {
    return OVERHEAD_BYTES + key.length + content.heapBytes();
  }

  public byte[] payload() {
    return content.bytes();
  }
}
