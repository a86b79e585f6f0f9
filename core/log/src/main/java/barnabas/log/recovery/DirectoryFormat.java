package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.journal.JournalFormat;
import barnabas.log.journal.JournalHead;
import barnabas.log.journal.JournalHeads;
import barnabas.log.journal.JournalRing;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Which versions the files of a log directory have; docs/format/versions.md lists them. For use
/// inside a disk task.
///
/// The heads of the journal say how new the files beside it may be: a release that doesn't know
/// their version refuses the directory before it believes anything in it. So they are the first to
/// change when a directory gets a newer format, and a start need not look into the folder of each
/// log before it begins.
public final class DirectoryFormat {

  private DirectoryFormat() {}

  /// Refuses a directory that a later release has written to. Changes nothing.
  public static void check(Folder folder) throws IOException {
    if (folder.exists(JournalFormat.FILE)) {
      DiskFile ring = folder.openDurable(JournalFormat.FILE);
      try {
        if (ring.size() >= JournalFormat.HEADS_BYTES) {
          JournalHeads.read(ring);
        }
      } finally {
        ring.close();
      }
    }
    Checkpoint.checkVersions(folder);
  }

  /// Gives a directory of an earlier release the newest version, before anything else in it is
  /// changed: from then on that release refuses it. A crash in its midst leaves a directory that
  /// both releases can open.
  ///
  /// @return whether it had an older one
  public static boolean upgrade(Folder folder) throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      return false;
    }
    DiskFile ring = folder.openDurable(JournalFormat.FILE);
    try {
      JournalHeads heads = JournalHeads.read(ring);
      JournalHead newest = heads.newest();
      if (newest == null || !heads.areOld()) {
        return false;
      }
      ByteBuffer block = Folder.alignedBuffer(Folder.BLOCK_BYTES);
      JournalRing.writeHead(ring, block, newest.upgraded());
      return true;
    } finally {
      ring.close();
    }
  }
}
