package barnabas.log.cache;

import static java.util.Objects.requireNonNull;

import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The newest appends of one loop, of all its logs, in the order of their arrival. Each is copied
/// here once. The journal writes it from here, and readers and the sorter find it here until its
/// page is evicted. Owned by that loop.
///
/// A *position* counts the bytes since the chain was created. Only the oldest page can be evicted,
/// so the bytes from [#start] on are all in memory.
public final class PageChain {
  private final PagePool pool;
  private final int pageBytes;

  /// The pages, by their number modulo the length.
  private @Nullable Link[] links = new Link[16];

  private long start;
  private long end;

  PageChain(PagePool pool, int pageBytes) {
    this.pool = pool;
    this.pageBytes = pageBytes;
  }

  /// A page of the chain. Another thread may read the bytes that were handed to it, and follow the
  /// chain as far as those reach.
  public static final class Link {
    private final Page page;
    private @Nullable Link next;
    private int holds;

    private Link(Page page) {
      this.page = page;
    }

    /// The whole page. Its position and limit must not be changed.
    public ByteBuffer bytes() {
      return page.bytes();
    }

    /// So many bytes from an index of this page on, as one buffer per page.
    public List<ByteBuffer> slices(int index, int length) {
      List<ByteBuffer> slices = new ArrayList<>();
      Link link = this;
      for (int from = index, left = length; ; from = 0, link = requireNonNull(link.next)) {
        int count = Math.min(left, link.bytes().capacity() - from);
        slices.add(link.bytes().slice(from, count));
        left -= count;
        if (left == 0) {
          return slices;
        }
      }
    }
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  /// Skips bytes until the end has a remainder modulo a power of two, and returns the end.
  public long align(int remainder, int modulus) {
    for (int left = (int) ((remainder - end) & (modulus - 1)); left > 0; ) {
      int count = Math.min(left, lastWithSpace().capacity() - indexOf(end));
      end += count;
      left -= count;
    }
    return end;
  }

  /// Copies a range of a buffer to the end.
  public void append(ByteBuffer source, int from, int length) {
    for (int done = 0; done < length; ) {
      ByteBuffer page = lastWithSpace();
      int count = Math.min(length - done, pageBytes - indexOf(end));
      page.put(indexOf(end), source, from + done, count);
      end += count;
      done += count;
    }
  }

  /// Keeps the bytes from a position on in memory, until the page is released.
  public Link hold(long position) {
    Link link = linkAt(position);
    link.holds++;
    return link;
  }

  public void release(Link link) {
    Invariant.ordered(1, link.holds, "a hold must be released once", pool);
    if (--link.holds == 0) {
      pool.mayHaveSpace();
    }
  }

  /// Where a position lies in its page.
  public int indexOf(long position) {
    return (int) (position % pageBytes);
  }

  /// Adds cached bytes to a range.
  void addTo(PinnedRange range, long position, int length) {
    for (long at = position; at < position + length; ) {
      int count = (int) Math.min(position + length - at, pageBytes - indexOf(at));
      range.add(linkAt(at).page, indexOf(at), count);
      at += count;
    }
  }

  /// Evicts the oldest page, unless it is held or has bytes from a position on.
  boolean evictBefore(long position) {
    if (start == end || Math.min(end, start + pageBytes) > position || linkAt(start).holds > 0) {
      return false;
    }
    Page page = linkAt(start).page;
    links[slotOf(start, links)] = null;
    start += pageBytes;
    end = Math.max(start, end);
    pool.release(page);
    return true;
  }

  private Link linkAt(long position) {
    Invariant.check(start <= position && position < end, "a position must be cached", pool);
    return requireNonNull(links[slotOf(position, links)]);
  }

  private int slotOf(long position, @Nullable Link[] all) {
    return (int) (position / pageBytes) & (all.length - 1);
  }

  private ByteBuffer lastWithSpace() {
    if (indexOf(end) > 0) {
      return linkAt(end - 1).bytes();
    }
    if (end - start == (long) links.length * pageBytes) {
      @Nullable Link[] grown = new Link[2 * links.length];
      for (long at = start; at < end; at += pageBytes) {
        grown[slotOf(at, grown)] = linkAt(at);
      }
      links = grown;
    }
    Link added = new Link(pool.take());
    if (start < end) {
      linkAt(end - 1).next = added;
    }
    links[slotOf(end, links)] = added;
    return added.bytes();
  }
}
