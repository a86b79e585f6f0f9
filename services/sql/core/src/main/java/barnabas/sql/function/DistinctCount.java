package barnabas.sql.function;

import barnabas.sql.type.Packed;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// COUNT_DISTINCT, in at most 16 KiB of state. The state holds sorted 64-bit hashes while they fit,
/// and then the registers of a HyperLogLog (Flajolet et al., 2007) with a standard error of 0.8%.
final class DistinctCount extends Fold {
  private static final int INDEX_BITS = 14;
  private static final int REGISTERS = 1 << INDEX_BITS;

  DistinctCount(Binding binding) {
    super(binding);
  }

  @Override
  public @Nullable Object add(@Nullable Object state, @Nullable Object[] arguments, long sequence) {
    return arguments[0] == null ? state : with(bytes(state), hash(Packed.of(arguments)));
  }

  @Override
  public Object merge(@Nullable Object state, @Nullable Object other) {
    boolean swap = bytes(state).limit() < bytes(other).limit();
    ByteBuffer large = bytes(swap ? other : state);
    ByteBuffer small = bytes(swap ? state : other);
    large = ByteBuffer.wrap(Values.bytes(large));
    if (small.limit() == REGISTERS) {
      for (int i = 0; i < REGISTERS; i++) {
        large.put(i, (byte) Math.max(large.get(i), small.get(i)));
      }
    } else {
      for (int i = 0; i < small.limit(); i += Long.BYTES) {
        large = with(large, small.getLong(i));
      }
    }
    return large;
  }

  @Override
  public Object result(@Nullable Object state) {
    ByteBuffer bytes = bytes(state);
    if (bytes.limit() < REGISTERS) {
      return (long) bytes.limit() / Long.BYTES;
    }
    double sum = 0;
    int empty = 0;
    for (int i = 0; i < REGISTERS; i++) {
      sum += 1.0 / (1L << bytes.get(i));
      empty += bytes.get(i) == 0 ? 1 : 0;
    }
    double estimate = 0.7213 / (1 + 1.079 / REGISTERS) * REGISTERS * REGISTERS / sum;
    if (empty > 0 && estimate <= 3.0 * REGISTERS) {
      estimate = REGISTERS * Math.log((double) REGISTERS / empty);
    }
    return Math.max(Math.round(estimate), REGISTERS / Long.BYTES);
  }

  private static ByteBuffer bytes(@Nullable Object state) {
    return state == null ? ByteBuffer.allocate(0) : (ByteBuffer) state;
  }

  private static ByteBuffer with(ByteBuffer state, long hash) {
    int size = state.limit();
    if (size == REGISTERS) {
      mark(state, hash);
      return state;
    }
    int at = 0;
    while (at < size && state.getLong(at) < hash) {
      at += Long.BYTES;
    }
    if (at < size && state.getLong(at) == hash) {
      return state;
    }
    ByteBuffer next = ByteBuffer.allocate(size + Long.BYTES);
    if (next.limit() < REGISTERS) {
      return next.put(0, state, 0, at).putLong(at, hash).put(at + Long.BYTES, state, at, size - at);
    }
    for (int i = 0; i < size; i += Long.BYTES) {
      mark(next, state.getLong(i));
    }
    mark(next, hash);
    return next;
  }

  private static void mark(ByteBuffer registers, long hash) {
    int index = (int) (hash >>> (Long.SIZE - INDEX_BITS));
    int rank = Math.min(Long.numberOfLeadingZeros(hash << INDEX_BITS), Long.SIZE - INDEX_BITS) + 1;
    registers.put(index, (byte) Math.max(registers.get(index), rank));
  }

  /// FNV-1a, and the finaliser of SplitMix64. Stored states depend on it.
  private static long hash(byte[] bytes) {
    long hash = 0xcbf29ce484222325L;
    for (byte each : bytes) {
      hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
    hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
    return hash ^ (hash >>> 31);
  }
}
