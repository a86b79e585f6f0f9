package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalHeader;
import barnabas.log.journal.JournalHeaders;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Checks and upgrades the format version of a log directory (see docs/format/versions.md). For use
/// inside a disk task.
///
/// The version in the journal's header is an upper bound for all files in the directory: a release
/// that does not know it rejects the directory before reading anything else. An upgrade therefore
/// rewrites that header first, and startup need not check each log's folder in advance.
public final class DirectoryFormat {

  private DirectoryFormat() {}

  /// Refuses a directory that a later release has written to. Changes nothing.
  public static void check(Folder folder) throws IOException {
    if (folder.exists(JournalFormat.FILE)) {
      DiskFile ring = folder.openDurable(JournalFormat.FILE);
      try {
        if (ring.size() >= Folder.SECTOR_BYTES) {
          JournalHeaders.read(ring);
        }
      } finally {
        ring.close();
      }
    }
    Checkpoint.checkVersions(folder);
  }

  /// Upgrades a directory of an earlier release to the current version, before anything else in it
  /// changes. The earlier release then rejects it. After a crash during the upgrade, both releases
  /// can open it.
  ///
  /// @return whether it had an older version
  public static boolean upgrade(Folder folder) throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      return false;
    }
    DiskFile ring = folder.openDurable(JournalFormat.FILE);
    try {
      JournalHeaders heads = JournalHeaders.read(ring);
      JournalHeader newest = heads.newest();
      if (newest == null || !heads.areOld()) {
        return false;
      }
      ByteBuffer sector = Folder.alignedBuffer(Folder.SECTOR_BYTES);
      newest.upgraded().write(ring, sector);
      return true;
    } finally {
      ring.close();
    }
  }
}
