package barnabas.log.cache;

import barnabas.log.file.Lanes;
import barnabas.log.file.ReserveFile;
import barnabas.world.Disk;
import barnabas.world.Folder;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One loop's share of the file `reserve`, which holds disk space for the bytes that are not in the
/// journal yet, and its claim on the common space for sorting the journal's oldest file. Owned by
/// that loop.
///
/// A flush that finds the disk full takes its space from the file. No append is admitted until that
/// space is reserved again. All changes of the file run in one lane, so that one loop's growth
/// cannot take the space that another has just freed for a flush.
final class SpaceReserve {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);

  private final Loop loop;
  private final Disk disk;
  private final ReserveFile file;
  private long shareBytes;

  /// The part of that which is for sorting, and which the loops have in common.
  private long backlogBytes;

  /// The bytes that flushes have needed since the last growth.
  private long spentBytes;

  private boolean exhausted;

  /// The rest of the share, as the lane's tasks know it. Owned by the lane.
  private long laneShareBytes;

  SpaceReserve(Loop loop, Disk disk, ReserveFile file) {
    this.file = file;
    this.loop = loop;
    this.disk = disk;
  }

  /// The space that appends may count on; none after a flush found the disk full.
  long usableBytes() {
    return spentBytes > 0 ? 0 : shareBytes;
  }

  /// The part of that which no other loop counts on.
  long ownBytes() {
    return Math.max(0, usableBytes() - backlogBytes);
  }

  boolean isSpent() {
    return spentBytes > 0;
  }

  /// Reserves at least `bytesMin` more, and enough to make `totalBytes` usable.
  ///
  /// @param totalBacklogBytes the part of the total that is for sorting bytes beyond the cache
  void grow(long bytesMin, long totalBytes, long totalBacklogBytes, Outcome<Long> outcome) {
    long spent = spentBytes;
    long bytes = Math.max(Math.max(bytesMin, spent), totalBytes - shareBytes);
    long forBacklog = Math.clamp(totalBacklogBytes - backlogBytes, 0, bytes - spent);
    disk.run(
        loop,
        Lanes.RESERVE,
        folder -> {
          file.claim(folder, bytes - forBacklog, forBacklog);
          laneShareBytes += bytes - forBacklog;
          return bytes;
        },
        Outcome.of(
            added -> {
              backlogBytes += forBacklog;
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
  /// what is freed.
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
            if (write.run(folder)) {
              return new Spent(total, true);
            }
            ReserveFile.Freed freed = file.free(folder, stepBytes(bytes), laneShareBytes);
            laneShareBytes -= freed.ofShare();
            total += freed.ofShare();
            if (freed.bytes() == 0) {
              return new Spent(total, false);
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
    // A loop without a share may use what the last run has left.
    if (shareBytes > 0 && keptBytes > 0 && shareBytes - stepBytes(bytes) < keptBytes) {
      released.done(false);
      return;
    }
    int[] attempts = {0};
    spend(bytes, _ -> attempts[0]++ > 0, released);
  }

  private static long stepBytes(int bytes) {
    return bytes + 2L * Folder.SECTOR_BYTES;
  }

  private record Spent(long bytes, boolean written) {}
}
