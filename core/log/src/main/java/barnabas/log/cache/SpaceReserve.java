package barnabas.log.cache;

import barnabas.log.file.Lanes;
import barnabas.log.file.LogFiles;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One loop's share of the file `reserve`, which holds disk space for the bytes that are not in the
/// journal yet, and for sorting the journal's oldest file. Owned by that loop.
///
/// A flush that finds the disk full takes its space from the file. No append is admitted until that
/// space is reserved again. All changes of the file run in one lane, so that one loop's growth
/// cannot take the space that another has just freed for a flush.
final class SpaceReserve {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);

  private final Loop loop;
  private final Disk disk;
  private long shareBytes;

  /// The bytes that flushes have needed since the last growth.
  private long spentBytes;

  private boolean exhausted;

  /// The share as the lane's tasks know it. Owned by the lane.
  private long laneShareBytes;

  SpaceReserve(Loop loop, Disk disk) {
    this.loop = loop;
    this.disk = disk;
  }

  /// The space that appends may count on; none after a flush found the disk full.
  long usableBytes() {
    return spentBytes > 0 ? 0 : shareBytes;
  }

  boolean isSpent() {
    return spentBytes > 0;
  }

  /// Reserves at least `bytesMin` more, and enough to make `totalBytes` usable.
  void grow(long bytesMin, long totalBytes, Outcome<Long> outcome) {
    long spent = spentBytes;
    long bytes = Math.max(Math.max(bytesMin, spent), totalBytes - shareBytes);
    disk.run(
        loop,
        Lanes.RESERVE,
        folder -> extend(folder, bytes),
        Outcome.of(
            added -> {
              shareBytes += added;
              spentBytes -= spent;
              if (spent > 0 && spentBytes == 0) {
                LOG.info("log directory {} has free space again", disk.path());
              }
              outcome.done(shareBytes);
            },
            outcome::failed));
  }

  /// Frees space from this loop's share while a write finds the disk full: another writer may take
  /// what is freed. The shares of other loops stay, since their appends count on them.
  ///
  /// @param write returns false if the disk is full
  /// @param outcome receives false if the whole share was not enough
  void spend(int bytes, Disk.Task<Boolean> write, Outcome<Boolean> outcome) {

    if (spentBytes == 0) {
      LOG.warn(
          "log directory {} is full: rejecting appends until there is free space", disk.path());
      spentBytes = 1;
    }
    disk.run(
        loop,
        Lanes.RESERVE,
        folder -> {
          long total = 0;
          while (true) {
            boolean written = write.run(folder);
            long freed = written ? 0 : shrink(folder, Math.min(stepBytes(bytes), laneShareBytes));
            laneShareBytes -= freed;
            total += freed;
            if (freed == 0) {
              return new Spent(total, written);
            }
          }
        },
        Outcome.of(
            spent -> {
              shareBytes -= spent.bytes;
              spentBytes = Math.max(1, spentBytes + spent.bytes);
              if (!spent.written && !exhausted) {
                LOG.error(
                    "log directory {} has used up its reserve: acknowledged records stay in the journal until there is free space",
                    disk.path());
              }
              exhausted = !spent.written;
              outcome.done(spent.written);
            },
            outcome::failed));
  }

  /// Frees space for one write in another lane, if `keptBytes` of the share remain.
  void release(int bytes, long keptBytes, Outcome<Boolean> released) {
    if (shareBytes == 0 || (keptBytes > 0 && shareBytes - stepBytes(bytes) < keptBytes)) {
      released.done(false);
      return;
    }
    int[] attempts = {0};
    spend(bytes, _ -> attempts[0]++ > 0, released);
  }

  private static long stepBytes(int bytes) {
    return bytes + 2L * Folder.SECTOR_BYTES;
  }

  private long extend(Folder folder, long bytes) throws IOException {
    DiskFile file = folder.open(LogFiles.RESERVE);
    try {
      long size = file.size();
      try {
        file.allocate(size + bytes);
      } catch (IOException cause) {
        file.resize(size);
        throw cause;
      }
      laneShareBytes += bytes;
      return bytes;
    } finally {
      file.close();
    }
  }

  /// @return the bytes that were freed
  private static long shrink(Folder folder, long bytes) throws IOException {
    try {
      DiskFile file = folder.open(LogFiles.RESERVE);
      try {
        long size = file.size();
        file.resize(Math.max(0, size - bytes));
        return Math.min(size, bytes);
      } finally {
        file.close();
      }
    } catch (IOException cause) {
      if (!ResourceExhaustion.causedBy(cause)) {
        throw cause;
      }
      return 0;
    }
  }

  private record Spent(long bytes, boolean written) {}
}
