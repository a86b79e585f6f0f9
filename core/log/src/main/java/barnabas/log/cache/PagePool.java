package barnabas.log.cache;

import barnabas.log.file.Lanes;
import barnabas.world.Disk;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The memory of one loop's write cache, in reference-counted pages. Owned by that loop.
///
/// Direct writes are twice as fast from physically contiguous memory, which is slow to allocate. So
/// a busy pool gets *slabs* of it from a disk task, and uses single pages until they arrive.
public final class PagePool {

  /// The size of a huge page.
  private static final int SLAB_BYTES_MAX = 2 << 20;

  /// A pool that needs no more pages than this gets no slabs.
  private static final int SINGLE_PAGES = 8;

  /// With this many single pages in use, appends wait for the next slab.
  private static final int SINGLE_PAGES_MAX = 64;

  private final Loop loop;
  private final Disk disk;
  private final int pageBytes;
  private final int slabPages;
  private final ArrayDeque<Page> freeInSlabs = new ArrayDeque<>();
  private final ArrayDeque<Page> freeSingles = new ArrayDeque<>();
  private final List<Slab> slabs = new ArrayList<>();

  /// Slabs whose physical memory was returned to the system.
  private final ArrayDeque<ByteBuffer> discarded = new ArrayDeque<>();

  private Runnable released = () -> {};
  private int ownedPages;
  private int pinnedPages;
  private int followersPages;
  private int usedPages;
  private int usedSingles;

  /// The fewest free pages in slabs since the last trim.
  private int unusedPages;

  private boolean allocating;

  public PagePool(Loop loop, Disk disk, CacheSettings settings) {
    this.loop = loop;
    this.disk = disk;
    this.pageBytes = settings.pageBytes();
    this.slabPages =
        Math.max(1, (int) Math.min(settings.bytesMax() / 4, SLAB_BYTES_MAX) / pageBytes);
  }

  /// Takes a page with one owner. Its content is undefined.
  public Page take() {
    Page page = freeInSlabs.pollFirst();
    unusedPages = Math.min(unusedPages, freeInSlabs.size());
    if (page == null) {
      page = freeSingles.pollFirst();
    }
    if (page == null) {
      page = new Page(Folder.alignedBuffer(pageBytes), null);
    }
    if (page.slab == null) {
      usedSingles++;
    } else {
      page.slab.usedPages++;
    }
    Invariant.equal(page.owners + page.readers, 0, "a free page must not be in use", this);
    page.owners = 1;
    ownedPages++;
    if (++usedPages > SINGLE_PAGES && freeInSlabs.isEmpty()) {
      allocateSlab();
    }
    return page;
  }

  /// Removes an owner of a page.
  public void release(Page page) {
    Invariant.ordered(1, page.owners, "a page must be released once per owner", this);
    if (--page.owners == 0) {
      ownedPages--;
      freeIfUnused(page);
      released.run();
    }
  }

  /// Adds an owner to a page that has one.
  void share(Page page) {
    Invariant.ordered(1, page.owners, "a shared page must have an owner", this);
    page.owners++;
  }

  /// Keeps a page's content until [#unpin], even if its owners release it.
  void pin(Page page, boolean ofFollower) {
    Invariant.ordered(1, page.owners, "a page must have an owner when it is pinned", this);
    if (page.readers++ == 0) {
      pinnedPages++;
    }
    if (ofFollower && page.followers++ == 0) {
      followersPages++;
    }
  }

  void unpin(Page page, boolean ofFollower) {
    Invariant.ordered(1, page.readers, "a page must be unpinned once per reader", this);
    if (ofFollower && --page.followers == 0) {
      followersPages--;
    }
    if (--page.readers == 0) {
      pinnedPages--;
      freeIfUnused(page);
    }
  }

  /// Sets the task that runs whenever pages become available.
  void onRelease(Runnable task) {
    released = task;
  }

  /// Notes that pages may be evicted now.
  void mayHaveSpace() {
    released.run();
  }

  int pageBytes() {
    return pageBytes;
  }

  Loop loop() {
    return loop;
  }

  /// Whether more pages should be taken only once a slab has arrived. A large append requests its
  /// slabs here. Single pages are freed only by a garbage collection, and count against the JVM's
  /// limit on direct memory.
  boolean awaitsSlab(int appendBytes) {
    int needed = appendBytes / pageBytes > SINGLE_PAGES_MAX ? appendBytes / pageBytes : 0;
    while (freeInSlabs.size() < needed && !allocating) {
      allocateSlab();
    }
    return freeInSlabs.size() < needed
        || (allocating && freeInSlabs.isEmpty() && usedSingles >= SINGLE_PAGES_MAX);
  }

  long ownedBytes() {
    return (long) ownedPages * pageBytes;
  }

  long pinnedBytes() {
    return (long) pinnedPages * pageBytes;
  }

  /// The part of those that responses to followers pin.
  long followersBytes() {
    return (long) followersPages * pageBytes;
  }

  /// Returns the memory that was unused since the last call to the system.
  ///
  /// @return whether a later call may have more to return
  boolean trim() {
    while (freeSingles.size() > SINGLE_PAGES) {
      freeSingles.removeLast();
    }
    for (int i = slabs.size() - 1; i >= 0 && unusedPages >= slabPages; i--) {
      if (slabs.get(i).usedPages == 0) {
        discard(slabs.remove(i));
        unusedPages -= slabPages;
      }
    }
    unusedPages = freeInSlabs.size();
    return !slabs.isEmpty() || usedPages > SINGLE_PAGES;
  }

  private void freeIfUnused(Page page) {
    if (page.owners + page.readers > 0) {
      return;
    }
    usedPages--;
    if (page.slab == null) {
      usedSingles--;
      freeSingles.addFirst(page);
    } else {
      page.slab.usedPages--;
      freeInSlabs.addFirst(page);
    }
  }

  private void allocateSlab() {
    if (!discarded.isEmpty()) {
      add(discarded.removeFirst());
    } else if (!allocating) {
      allocating = true;
      int bytes = slabPages * pageBytes;
      disk.run(
          loop,
          Lanes.MEMORY,
          folder -> folder.contiguousBuffer(bytes),
          Outcome.of(
              memory -> {
                allocating = false;
                add(memory);
                released.run();
              },
              PagePool::failed));
    }
  }

  private void add(ByteBuffer memory) {
    Slab slab = new Slab(memory);
    slabs.add(slab);
    for (int i = 0; i < slabPages; i++) {
      freeInSlabs.addLast(new Page(memory.slice(i * pageBytes, pageBytes), slab));
    }
  }

  private void discard(Slab slab) {
    freeInSlabs.removeIf(page -> page.slab == slab);
    disk.run(
        loop,
        Lanes.MEMORY,
        folder -> folder.discard(slab.memory) ? List.of(slab.memory) : List.<ByteBuffer>of(),
        Outcome.<List<ByteBuffer>>of(discarded::addAll, PagePool::failed));
  }

  private static void failed(IOException cause) {
    throw new IllegalStateException("a task without I/O has failed", cause);
  }

  @Override
  public String toString() {
    return "the page pool of " + loop.name();
  }

  /// Contiguous memory that is divided into pages.
  static final class Slab {
    private final ByteBuffer memory;
    private int usedPages;

    private Slab(ByteBuffer memory) {
      this.memory = memory;
    }
  }
}
