package barnabas.log.cache;

import barnabas.log.file.SegmentFile;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.world.Invariant;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Consecutive cached bytes of a segment, which stay valid until [#release]. Any thread may read
/// them.
public final class PinnedRange {
  private final PagePool pool;
  private final int position;
  private final List<Page> pages = new ArrayList<>();
  private final List<ByteBuffer> parts = new ArrayList<>();
  private final User user;
  private boolean released;

  /// The kind of reader that needs the bytes.
  enum User {
    /// It holds its pages as an owner, so that the limit on pinned bytes counts only readers.
    FLUSH,
    FOLLOWER,
    OTHER;

    static User of(boolean isFollower) {
      return isFollower ? FOLLOWER : OTHER;
    }
  }

  /// An empty range, which begins at a position of the segment.
  PinnedRange(PagePool pool, int position, User user) {
    this.user = user;
    this.pool = pool;
    this.position = position;
  }

  /// A range in pages of its own, which a disk task must [#fill].
  static PinnedRange allocate(PagePool pool, int position, int size, User user) {
    var range = new PinnedRange(pool, position, user);
    for (int left = size; left > 0; left -= pool.pageBytes()) {
      Page page = pool.take();
      range.add(page, 0, Math.min(left, pool.pageBytes()));
      pool.release(page);
    }
    return range;
  }

  /// Extends the range by bytes of a page.
  void add(Page page, int index, int length) {
    if (pages.isEmpty() || pages.getLast() != page) {
      if (user == User.FLUSH) {
        pool.share(page);
      } else {
        pool.pin(page, user == User.FOLLOWER);
      }
      pages.add(page);
    }
    parts.add(page.bytes().slice(index, length));
  }

  /// Reads the range from a segment. Runs in a disk task.
  public void fill(SegmentFile segment) throws IOException {
    Iterator<ByteBuffer> targets = parts.iterator();
    ByteBuffer[] target = {Reader.NO_BYTES};
    segment.read(
        position,
        parts.stream().mapToInt(ByteBuffer::limit).sum(),
        bytes -> {
          while (bytes.hasRemaining()) {
            target[0] = target[0].hasRemaining() ? target[0] : targets.next().duplicate();
            int count = Math.min(bytes.remaining(), target[0].remaining());
            target[0].put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
          }
        });
  }

  int position() {
    return position;
  }

  /// The bytes as payloads. Releasing the last of them releases this range.
  public List<Payload> payloads() {
    List<Payload> payloads = new ArrayList<>(parts.size() + 1);
    if (parts.isEmpty()) {
      return payloads;
    }
    for (int i = 0; i < parts.size() - 1; i++) {
      payloads.add(Payload.of(parts.get(i)));
    }
    payloads.add(Payload.of(parts.getLast(), this::release));
    return payloads;
  }

  /// The segment up to the end of this range: the bytes before the range are read from `file`.
  public ReadableFile after(ReadableFile file) {
    return new Overlay(file);
  }

  /// Callable on any loop, once.
  public void release() {
    if (pool.loop().current()) {
      Invariant.check(!released, "a pinned range must be released once", pool);
      released = true;
      pages.forEach(
          user == User.FLUSH ? pool::release : page -> pool.unpin(page, user == User.FOLLOWER));
    } else {
      pool.loop().post(this::release);
    }
  }

  /// The buffers, for a write by the range's only user.
  List<ByteBuffer> buffers() {
    parts.forEach(ByteBuffer::rewind);
    return parts;
  }

  /// A file followed by the cached bytes.
  private final class Overlay implements ReadableFile {
    private final ReadableFile file;

    Overlay(ReadableFile file) {
      this.file = file;
    }

    @Override
    public String path() {
      return file.path();
    }

    @Override
    public int read(long from, ByteBuffer target) throws IOException {
      int inFile = Math.clamp(position - from, 0, target.remaining());
      int count = inFile == 0 ? 0 : file.read(from, target.slice(target.position(), inFile));
      target.position(target.position() + count);
      if (count < inFile) {
        return count;
      }
      long partPosition = position;
      for (ByteBuffer part : parts) {
        int skipped = Math.clamp(from - partPosition, 0, part.limit());
        int length = Math.min(part.limit() - skipped, target.remaining());
        target.put(part.slice(skipped, length));
        count += length;
        partPosition += part.limit();
      }
      return count;
    }
  }
}
