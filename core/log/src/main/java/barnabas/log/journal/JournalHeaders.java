package barnabas.log.journal;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The two copies of the journal's header as read from disk; a corrupt copy is null. For use inside
/// a disk task.
public record JournalHeaders(@Nullable JournalHeader first, @Nullable JournalHeader second) {

  /// A ring that lacks more bytes has a wrong header, and a replay would search it for too long.
  private static final long MISSING_BYTES_MAX = 4L << 30;

  /// @throws barnabas.world.UnknownFormatException if one is of a version that this release doesn't
  ///   know
  public static JournalHeaders read(DiskFile file) throws IOException {
    ByteBuffer sectors = Folder.alignedBuffer(JournalFormat.HEADS_BYTES);
    if (file.read(0, sectors) < Folder.SECTOR_BYTES) {
      throw new IOException(JournalFormat.FILE + " is truncated");
    }
    return of(sectors.clear(), file.size());
  }

  /// Decodes both copies of the header.
  ///
  /// @param sectors the first sectors of the journal's file
  /// @param fileBytes the size of the whole file
  static JournalHeaders of(ByteBuffer sectors, long fileBytes) throws IOException {
    return new JournalHeaders(
        fitting(JournalFormat.head(sectors, 0), fileBytes),
        fitting(JournalFormat.head(sectors, Folder.SECTOR_BYTES), fileBytes));
  }

  /// The copy with the later generation; null if both are corrupt.
  public @Nullable JournalHeader newest() {
    if (first == null || second == null) {
      return first == null ? second : first;
    }
    return first.generation() >= second.generation() ? first : second;
  }

  /// Whether an older release would still accept one of the copies.
  public boolean areOld() {
    return isOld(first) || isOld(second);
  }

  private static @Nullable JournalHeader fitting(@Nullable JournalHeader head, long fileBytes) {
    return head == null || head.capacityBytes() - fileBytes > MISSING_BYTES_MAX ? null : head;
  }

  private static boolean isOld(@Nullable JournalHeader head) {
    return head != null && head.version() < RingFormat.VERSION;
  }
}
