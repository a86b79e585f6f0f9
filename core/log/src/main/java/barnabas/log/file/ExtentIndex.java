package barnabas.log.file;

import barnabas.world.Folder;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A segment's *extents*: the frames of the journal that hold its bytes after its file (see
/// docs/format/log.md). The entries are searched where they are stored, so an index of any size
/// takes no memory. For use inside a disk task.
///
/// A damaged entry is passed over. Its bytes are then missing, like those of a damaged frame.
public final class ExtentIndex {
  public static final int ENTRY_BYTES = 16;

  private static final int CHECKED_BYTES = 12;
  private static final int PAGE_ENTRIES = Folder.SECTOR_BYTES / ENTRY_BYTES;

  private final ReadableFile file;
  private final int count;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer page = ByteBuffer.allocate(Folder.SECTOR_BYTES);
  private int pageNumber = -1;

  public ExtentIndex(ReadableFile file, long bytes) {
    this.file = file;
    this.count = (int) (bytes / ENTRY_BYTES);
  }

  /// An entry. Both of its values rise from one entry to the next.
  ///
  /// @param end the position in the segment after the extent's bytes
  /// @param address of the frame's header
  public record Extent(int end, long address) {
    /// The number of the journal's file that has the frame.
    public long file() {
      return JournalFiles.number(address);
    }

    /// Appends the entry to a buffer.
    public void write(CRC32C crc, ByteBuffer buffer) {
      int at = buffer.position();
      buffer.putInt(end).putLong(address);
      buffer.putInt(FrameHeader.checksum(crc, buffer, at, CHECKED_BYTES));
    }
  }

  int count() {
    return count;
  }

  /// Null if the entry is damaged.
  @Nullable Extent get(int index) throws IOException {
    int at = index % PAGE_ENTRIES * ENTRY_BYTES;
    // A read may be wrong once.
    for (int attempt = 0; attempt < 2; attempt++) {
      if (pageNumber != index / PAGE_ENTRIES || attempt > 0) {
        pageNumber = index / PAGE_ENTRIES;
        file.read((long) pageNumber * page.capacity(), page.clear());
      }
      if (at + ENTRY_BYTES <= page.position()
          && page.getInt(at + CHECKED_BYTES)
              == FrameHeader.checksum(crc, page, at, CHECKED_BYTES)) {
        return new Extent(page.getInt(at), page.getLong(at + 4));
      }
    }
    return null;
  }

  /// The index after the last intact entry for which a test fails; 0 if there is none.
  ///
  /// @param isReached once it holds for an entry, it holds for all later ones
  int search(Predicate<Extent> isReached) throws IOException {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int intact = middle;
      while (intact < high && get(intact) == null) {
        intact++;
      }
      if (intact < high && get(intact) instanceof Extent extent && !isReached.test(extent)) {
        low = intact + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// The first intact entry from an index on; null if there is none.
  @Nullable Extent firstFrom(int index) throws IOException {
    for (int i = index; i < count; i++) {
      if (get(i) instanceof Extent extent) {
        return extent;
      }
    }
    return null;
  }

  /// The first intact entry for which a test holds, as in [#search]; null if there is none.
  public @Nullable Extent first(Predicate<Extent> isReached) throws IOException {
    return firstFrom(search(isReached));
  }

  /// The last intact entry before an index; null if there is none.
  @Nullable Extent lastBefore(int index) throws IOException {
    for (int i = index - 1; i >= 0; i--) {
      if (get(i) instanceof Extent extent) {
        return extent;
      }
    }
    return null;
  }

  /// The end of that entry; 0 if there is none.
  int endBefore(int index) throws IOException {
    return lastBefore(index) instanceof Extent extent ? extent.end() : 0;
  }
}
