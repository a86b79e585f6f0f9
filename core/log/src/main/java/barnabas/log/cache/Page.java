package barnabas.log.cache;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A sector-aligned piece of direct memory from a [PagePool]. The page's reference counts are owned
/// by the pool's loop. Another thread may access a range that was handed to it, but only by
/// absolute index.
public final class Page {
  private final ByteBuffer bytes;

  /// The contiguous memory that the page is a part of; null if it was allocated alone.
  final PagePool.@Nullable Slab slab;

  /// The number of chains and flushes that hold bytes in it.
  int owners;

  /// The number of responses and block checks that read from it.
  int readers;

  /// Those of them that go to followers.
  int followers;

  Page(ByteBuffer bytes, PagePool.@Nullable Slab slab) {
    this.bytes = bytes;
    this.slab = slab;
  }

  /// The whole page. Its position and limit must not be changed.
  public ByteBuffer bytes() {
    return bytes;
  }
}
