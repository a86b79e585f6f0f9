package barnabas.log.cache;

import barnabas.wire.Payload;
import barnabas.world.Invariant;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Consecutive cached bytes of a segment, which stay valid until [#release]. Any thread may read
/// them.
public final class PinnedRange {
  private final PagePool pool;
  private final int position;
  private final List<Page> pages;
  private final List<ByteBuffer> parts;
  private final boolean ofFlush;
  private boolean released;

  /// @param extents hold the segment's bytes from `position` to `end`
  /// @param ofFlush a flush holds its pages as an owner, so that the limit on pinned bytes counts
  ///   only readers
  PinnedRange(PagePool pool, List<Extent> extents, int position, int end, boolean ofFlush) {
    this.ofFlush = ofFlush;
    this.pool = pool;
    this.position = position;
    this.pages = new ArrayList<>(extents.size());
    this.parts = new ArrayList<>(extents.size());
    for (Extent extent : extents) {
      int from = Math.max(position, extent.position);
      int length = Math.min(end, extent.end()) - from;
      if (ofFlush) {
        pool.share(extent.page);
      } else {
        pool.pin(extent.page);
      }
      pages.add(extent.page);
      parts.add(extent.page.bytes().slice(extent.index + from - extent.position, length));
    }
  }

  /// The bytes as payloads. Releasing the last of them releases this range.
  public List<Payload> payloads() {
    List<Payload> payloads = new ArrayList<>(parts.size() + 1);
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
      pages.forEach(ofFlush ? pool::release : pool::unpin);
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
