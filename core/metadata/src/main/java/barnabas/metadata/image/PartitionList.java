package barnabas.metadata.image;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/// The partitions of a topic, in chunks that consecutive images share. Immutable.
public final class PartitionList extends AbstractList<PartitionState> implements RandomAccess {
  static final PartitionList EMPTY = new PartitionList(new PartitionState[0][], 0);

  private static final int CHUNK = 128;

  /// All but the last are full.
  private final PartitionState[][] chunks;

  private final int size;

  private PartitionList(PartitionState[][] chunks, int size) {
    this.chunks = chunks;
    this.size = size;
  }

  @Override
  public PartitionState get(int index) {
    return chunks[Objects.checkIndex(index, size) / CHUNK][index % CHUNK];
  }

  @Override
  public int size() {
    return size;
  }

  /// The next version of a list. It copies a chunk at its first change. Owned by its creator.
  static final class Draft {
    private final PartitionState[][] shared;
    private PartitionState[][] chunks;
    private int size;

    Draft(PartitionList from) {
      shared = from.chunks;
      chunks = shared.clone();
      size = from.size;
    }

    int size() {
      return size;
    }

    PartitionState get(int index) {
      return chunks[Objects.checkIndex(index, size) / CHUNK][index % CHUNK];
    }

    /// Replaces a partition, or appends one if the index is the size.
    void set(int index, PartitionState partition) {
      int chunk = Objects.checkIndex(index, size + 1) / CHUNK;
      if (chunk == chunks.length) {
        chunks = Arrays.copyOf(chunks, 2 * chunk + 1);
      }
      if (index == size && index % CHUNK == 0) {
        chunks[chunk] = new PartitionState[CHUNK];
      } else if (chunk < shared.length && chunks[chunk] == shared[chunk]) {
        chunks[chunk] = Arrays.copyOf(shared[chunk], CHUNK);
      }
      chunks[chunk][index % CHUNK] = partition;
      size = Math.max(size, index + 1);
    }

    /// The result. The draft must not be used afterwards.
    PartitionList list() {
      PartitionState[][] used = Arrays.copyOf(chunks, Math.ceilDiv(size, CHUNK));
      int rest = size % CHUNK;
      if (rest > 0 && used[size / CHUNK].length > rest) {
        used[size / CHUNK] = Arrays.copyOf(used[size / CHUNK], rest);
      }
      return new PartitionList(used, size);
    }
  }
}
