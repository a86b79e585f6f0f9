package barnabas.host.linux;

import barnabas.host.disk.FileOptimizations;
import barnabas.host.disk.HostDisk;
import barnabas.host.disk.HostFolder;
import barnabas.host.os.OpenFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Unlinks a large file immediately and frees its space gradually. Used by the threads of one
/// directory.
///
/// On a file system that discards freed space, each freed MB can delay syncs by a millisecond. So
/// the unlinked file stays open, and is truncated in steps. It is freed at once instead if the disk
/// is nearly full or too many files are waiting. A file that still has readers is not truncated.
///
/// @param background runs one task after the other
record GradualDeletion(Executor background) {
  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);

  /// Each file that waits takes a descriptor of the process.
  private static final Semaphore DESCRIPTORS =
      new Semaphore(OpenFiles.forDeletions(OpenFiles.limit()));

  private static final int FREE_PERCENT_MIN = 10;
  private static final int RESTS_PER_CUT = 4;

  /// A file system with a journal cuts quickly, and discards later.
  private static final long REST_NANOS_MIN = 2_000_000;

  private static final long REST_NANOS_MAX = 50_000_000;

  /// The log closes a segment at about the time at which it deletes it.
  private static final long READERS_NANOS = 200_000_000;

  /// See [FileOptimizations#unlink].
  void unlink(Path path, FileOptimizations.Unlink operation) throws IOException {
    long cuts = path.toFile().length() / HeldFile.CUT_BYTES;
    Path folder = Objects.requireNonNull(path.getParent());
    HeldFile file = cuts > 1 && hasFreeSpace(folder.toFile()) ? hold(path) : null;
    if (file == null) {
      operation.run();
      return;
    }
    try {
      operation.run();
      // Else a power cut could bring the name back, with a part of the bytes.
      HostFolder.syncFolder(folder);
    } catch (IOException e) {
      DESCRIPTORS.release();
      file.close();
      throw e;
    }
    background.execute(() -> free(path, file, cuts));
  }

  private static boolean hasFreeSpace(File place) {
    return place.getUsableSpace() > freeBytesMin(place);
  }

  private static long freeBytesMin(File place) {
    return place.getTotalSpace() / 100 * FREE_PERCENT_MIN;
  }

  private static @Nullable HeldFile hold(Path path) {
    if (!DESCRIPTORS.tryAcquire()) {
      return null;
    }
    try {
      if (HeldFile.canBeCut(path)) {
        return new HeldFile(path);
      }
    } catch (IOException e) {
      LOG.debug("freeing {} in one step: {}", path, e.getMessage());
    }
    DESCRIPTORS.release();
    return null;
  }

  private static void free(Path path, HeldFile file, long cuts) {
    try (file) {
      if (file.hasName() || !awaitReaders(file)) {
        return;
      }
      File place = file.path().toFile();
      long freeBytesMin = freeBytesMin(place);
      long freeBytes = place.getUsableSpace();
      for (long left = cuts; left >= 0 && freeBytes > freeBytesMin; ) {
        long beganNanos = System.nanoTime();
        file.cutTo(left);
        long restNanos = RESTS_PER_CUT * (System.nanoTime() - beganNanos);
        long freeBeforeRest = place.getUsableSpace();
        LockSupport.parkNanos(Math.clamp(restNanos, REST_NANOS_MIN, REST_NANOS_MAX));
        freeBytes = place.getUsableSpace();
        left -= cutsAfter(freeBeforeRest - freeBytes);
      }
    } catch (IOException e) {
      LOG.info(
          "cannot free the deleted file {} gradually, so it is freed at once: {}",
          path,
          e.toString());
    } finally {
      DESCRIPTORS.release();
    }
  }

  /// The size of the next step, in cuts. It frees more than was written during the rest before it;
  /// otherwise deleted files would accumulate on a busy disk.
  static long cutsAfter(long writtenBytes) {
    return Math.max(1, 2 * writtenBytes / HeldFile.CUT_BYTES);
  }

  /// @return whether all have closed it
  private static boolean awaitReaders(HeldFile file) throws IOException {
    if (!file.isHeldAlone()) {
      LockSupport.parkNanos(READERS_NANOS);
    }
    return file.isHeldAlone();
  }
}
