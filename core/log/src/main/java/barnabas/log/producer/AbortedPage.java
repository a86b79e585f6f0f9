package barnabas.log.producer;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.wire.Reader;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A page of the aborted transaction index, stored in its own immutable file (see
/// docs/format/log.md).
///
/// @param firstOffset the lowest first offset of its transactions
/// @param lastOffset the last transaction's marker offset, which names the file
/// @param checksum of the entries; needed because a file name may be reused after a truncation
/// @param unstored the entries, until the file is written
record AbortedPage(long firstOffset, long lastOffset, int checksum, @Nullable ByteBuffer unstored) {
  /// Producer id, first offset and last offset.
  static final int ENTRY_BYTES = 3 * Long.BYTES;

  private static final int MAGIC = 0x42414254;

  /// @param entries at least one, from index 0 to the limit
  static AbortedPage of(ByteBuffer entries) {
    long first = Long.MAX_VALUE;
    for (int at = 0; at < entries.limit(); at += ENTRY_BYTES) {
      first = Math.min(first, entry(entries, at).firstOffset());
    }
    long last = entry(entries, entries.limit() - ENTRY_BYTES).lastOffset();
    return new AbortedPage(first, last, checksumOf(entries), entries);
  }

  /// The entry that begins at a position.
  static AbortedTransaction entry(ByteBuffer entries, int at) {
    return new AbortedTransaction(
        entries.getLong(at),
        entries.getLong(at + Long.BYTES),
        entries.getLong(at + 2 * Long.BYTES));
  }

  /// The same once its file is written.
  AbortedPage stored() {
    return new AbortedPage(firstOffset, lastOffset, checksum, null);
  }

  /// Writes the file, unless that was done.
  ///
  /// @return false if there was no space
  boolean store(Folder folder, LogId log) throws IOException {
    ByteBuffer entries = unstored;
    if (entries == null) {
      return true;
    }
    ByteBuffer bytes =
        ChecksummedFile.encode(
            MAGIC,
            ChecksummedFile.VERSION,
            out -> {
              out.bytes(entries.duplicate(), false);
              ChecksummedFile.tags(ChecksummedFile.VERSION, out, List.of());
            });
    return LogTasks.storeAborted(folder, log, lastOffset, bytes);
  }

  /// @throws AbortedPageDamaged if they are not in the file
  ByteBuffer entries(Folder folder, LogId log) throws IOException {
    if (unstored != null) {
      return unstored;
    }
    String path = LogFiles.aborted(log, lastOffset);
    ByteBuffer entries = ChecksummedFile.read(folder, path, MAGIC, AbortedPage::decode);
    if (entries == null || checksumOf(entries) != checksum) {
      throw new AbortedPageDamaged(path);
    }
    return entries;
  }

  private static ByteBuffer decode(int version, Reader in) {
    ByteBuffer entries = in.bytes(false).slice();
    ChecksummedFile.tags(version, in);
    return entries;
  }

  private static int checksumOf(ByteBuffer entries) {
    CRC32C crc = new CRC32C();
    crc.update(entries.duplicate());
    return (int) crc.getValue();
  }
}
