package barnabas.log.file;

import java.util.Iterator;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// An LRU cache of the batch positions in recently read or written blocks (runs of about 64 KiB in
/// a segment), shared by one loop's logs in a directory. Owned by the logs' loop.
///
/// A fetch that starts inside a block finds its position here. A miss costs a round trip to the
/// directory's I/O threads and a read of the whole block.
public final class BlockCache {

  /// Some 2 to 4 MiB.
  private static final int BATCHES_MAX = 128 << 10;

  /// The fixed weight of an entry, in batches.
  private static final int ENTRY_BATCHES = 16;

  private static final int CAPACITY = 64;
  private static final float LOAD = 0.75f;

  private final LinkedHashMap<Key, BlockCheck.Found> entries =
      new LinkedHashMap<>(CAPACITY, LOAD, true);
  private int batches;
  private long openings;

  /// A block of a segment.
  ///
  /// @param opening of a segment's file, numbered by [#opening]
  private record Key(long opening, int block) {

    // Handwritten, because the generated method adds several milliseconds to a cold start.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && key.opening == opening && key.block == block;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(opening) * 31 + block;
    }
  }

  /// A new id for one opening of a segment file. Entries of earlier openings are no longer found.
  public long opening() {
    return ++openings;
  }

  /// Caches the result of a block check, replacing any earlier one.
  public void put(long opening, BlockCheck.Found found) {
    BlockCheck.Found before = entries.put(new Key(opening, found.block().index()), found);
    batches += weight(found) - (before == null ? 0 : weight(before));
    Iterator<BlockCheck.Found> oldest = entries.values().iterator();
    while (batches > BATCHES_MAX && entries.size() > 1) {
      batches -= weight(oldest.next());
      oldest.remove();
    }
  }

  /// The cached result for a block, if there is one.
  public BlockCheck.@Nullable Found find(long opening, int block) {
    return entries.get(new Key(opening, block));
  }

  private static int weight(BlockCheck.Found found) {
    return ENTRY_BATCHES + found.batches().count();
  }
}
