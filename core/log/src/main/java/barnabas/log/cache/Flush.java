package barnabas.log.cache;

import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Folder;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// One write of a tail's bytes to its segment file. Immutable; it keeps the file open and the bytes
/// in memory until [#release].
///
/// @param target the range of the file
/// @param endOffset the offset before which all records are in the file afterwards
/// @param uncached whether the write bypasses the page cache
/// @param syncs whether the file is synced afterwards
record Flush(
    SegmentTail tail,
    FileSlice target,
    PinnedRange bytes,
    long endOffset,
    boolean uncached,
    boolean syncs) {

  /// Performs flushes, and syncs their files together. Runs in a disk task.
  ///
  /// @return those for which the disk had no space
  static List<Flush> performAll(Folder folder, List<Flush> flushes) throws IOException {
    List<Flush> unwritten = new ArrayList<>(0);
    List<DiskFile> toSync = new ArrayList<>(flushes.size());
    for (Flush flush : flushes) {
      if (!flush.write()) {
        unwritten.add(flush);
      } else if (flush.syncs) {
        toSync.add(flush.target.file());
      }
    }
    folder.sync(toSync);
    return unwritten;
  }

  int position() {
    return (int) target.position();
  }

  int size() {
    return target.size();
  }

  /// The same flush for another attempt. The page cache may hold parts of the first one, which a
  /// direct write must not overlap.
  Flush retry() {
    return new Flush(tail, target, bytes, endOffset, false, syncs);
  }

  void release() {
    bytes.release();
    target.release();
  }

  /// @return false if the disk is full
  private boolean write() throws IOException {
    try {
      if (uncached) {
        target.file().writeUncached(position(), bytes.buffers());
      } else if (size() > 0) {
        target.file().write(position(), bytes.buffers());
      }
      return true;
    } catch (IOException cause) {
      if (!ResourceExhaustion.causedBy(cause)) {
        throw cause;
      }
      return false;
    }
  }
}
