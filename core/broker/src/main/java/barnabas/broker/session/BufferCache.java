package barnabas.broker.session;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// A cache of unused direct buffers, in size classes that grow by a constant factor. Owned by its
/// loop.
///
/// A dropped buffer is freed only by the next garbage collection, which runs when the process's
/// direct memory is exhausted and pauses all threads. So the cache keeps as many buffers as the
/// current load needs, and drops those that stayed unused from one [#trim] to the next. If it needs
/// dropped buffers again, it keeps them for ten minutes after their last use; otherwise each burst
/// would leave more garbage.
public final class BufferCache {
  private static final long ALWAYS_KEPT_BYTES = 256 << 10;

  /// The number of trims for which a reserve may stay unused. Trims are 5 s apart.
  private static final int RESERVE_TRIMS = 120;

  private final List<ArrayDeque<ByteBuffer>> sizes = new ArrayList<>();
  private final int smallestBytes;
  private final int shift;
  private final long keptBytesMax;
  private long keptBytes;
  private long unusedBytes;

  /// The unused memory that a trim keeps.
  private long reserveBytes = ALWAYS_KEPT_BYTES;

  /// Memory that was dropped and not yet allocated again.
  private long droppedBytes;

  /// Trims since half of the reserve was last in use.
  private int idleTrims;

  /// @param smallestBytes the smallest size
  /// @param shift each size is the one before it, shifted by this many bits
  /// @param count the number of size classes; larger buffers are not cached
  /// @param keptBytesMax the maximum size of the cache
  public BufferCache(int smallestBytes, int shift, int count, long keptBytesMax) {
    this.smallestBytes = smallestBytes;
    this.shift = shift;
    this.keptBytesMax = keptBytesMax;
    for (int i = 0; i < count; i++) {
      sizes.add(new ArrayDeque<>());
    }
  }

  /// Memory of at least `bytesMin` bytes, cleared.
  public ByteBuffer take(int bytesMin) {
    int size = sizeOf(bytesMin);
    if (size == sizes.size()) {
      return ByteBuffer.allocateDirect(bytesMin);
    }
    ByteBuffer bytes = sizes.get(size).pollFirst();
    if (bytes == null) {
      long replaced = Math.min(droppedBytes, bytes(size));
      droppedBytes -= replaced;
      reserveBytes += replaced;
      return ByteBuffer.allocateDirect(bytes(size));
    }
    keptBytes -= bytes.capacity();
    unusedBytes = Math.min(unusedBytes, keptBytes);
    return bytes.clear();
  }

  /// Returns a buffer that is no longer referenced.
  public void put(ByteBuffer bytes) {
    int size = sizeOf(bytes.capacity());
    boolean fits = size < sizes.size() && bytes.capacity() == bytes(size);
    if (fits && keptBytes + bytes.capacity() <= keptBytesMax) {
      sizes.get(size).addFirst(bytes);
      keptBytes += bytes.capacity();
    }
  }

  /// Like [#put], but a full cache drops buffers of other sizes instead.
  public void putRecent(ByteBuffer bytes) {
    int own = sizeOf(bytes.capacity());
    for (int size = 0; size < sizes.size() && own < sizes.size(); size++) {
      while (size != own
          && keptBytes + bytes.capacity() > keptBytesMax
          && sizes.get(size).pollLast() != null) {
        keptBytes -= bytes(size);
      }
    }
    unusedBytes = Math.min(unusedBytes, keptBytes);
    put(bytes);
  }

  /// Drops the buffers that were unused since the last call, largest first, except for a small
  /// reserve.
  ///
  /// @return whether the next call may have more to drop
  public boolean trim() {
    ageReserve();
    long left = unusedBytes - reserveBytes;
    for (int size = sizes.size() - 1; size >= 0; size--) {
      ArrayDeque<ByteBuffer> idle = sizes.get(size);
      while (!idle.isEmpty() && left > 0) {
        idle.removeLast();
        left -= bytes(size);
        keptBytes -= bytes(size);
        droppedBytes += bytes(size);
      }
    }
    unusedBytes = keptBytes;
    return keptBytes > ALWAYS_KEPT_BYTES;
  }

  private void ageReserve() {
    idleTrims = unusedBytes > Math.min(keptBytes, reserveBytes) / 2 ? idleTrims + 1 : 0;
    if (idleTrims >= RESERVE_TRIMS) {
      idleTrims = 0;
      reserveBytes = ALWAYS_KEPT_BYTES;
    }
  }

  private int sizeOf(int bytesMin) {
    int size = 0;
    while (size < sizes.size() && bytes(size) < bytesMin) {
      size++;
    }
    return size;
  }

  private int bytes(int size) {
    return smallestBytes << (shift * size);
  }
}
