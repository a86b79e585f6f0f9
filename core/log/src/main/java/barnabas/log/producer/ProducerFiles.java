package barnabas.log.producer;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files that store a log's producer state. For use inside a disk task.
///
/// Snapshots (`OFFSET.producers`, with their `.aborted` files) only save time: a replay of the
/// batches gives the same state. But retention deletes batches, and a producer may still retry a
/// deleted batch. So `deleted-producers` has the state at the start offset, and is written before
/// that offset moves. A replay of the whole log begins with that state, so the retry is still
/// recognized as a duplicate.
///
/// Other packages store through this class, and read through [ProducerRecovery].
public final class ProducerFiles {
  /// The name of the file with the producer state at the log's start offset.
  public static final String DELETED = "deleted-producers";

  private static final Logger LOG = LoggerFactory.getLogger(ProducerFiles.class);

  private ProducerFiles() {}

  /// Whether a file in a log's folder stores producer state, judging by its name.
  public static boolean includes(String name) {
    return name.equals(DELETED)
        || LogFiles.producersOffset(name) >= 0
        || LogFiles.abortedOffset(name) >= 0;
  }

  /// Checks a log's files of producer state, and returns one message for each damaged file.
  public static List<String> faults(Folder folder, LogId log) throws IOException {
    List<String> faults = new ArrayList<>();
    if (exists(folder, log) && read(folder, log, 0) == null) {
      faults.add(DELETED + ": damaged");
    }
    ProducerStates newest = null;
    for (String name : folder.list(log.folderName())) {
      long offset = LogFiles.producersOffset(name);
      if (offset >= 0) {
        newest = ProducerSnapshot.read(folder, log, offset);
        if (newest == null) {
          faults.add(name + ": damaged");
        }
      }
    }
    if (newest != null) {
      try {
        newest.ended().aborted().check(folder, log);
      } catch (AbortedPageDamaged damaged) {
        faults.add(String.valueOf(damaged.getMessage()));
      }
    }
    return faults;
  }

  /// Durably stores the producer state at a new start offset. Call it before the start offset
  /// moves.
  ///
  /// @param content see [ProducerSnapshot#before]
  /// @return false if the disk was full
  public static boolean storeAtStart(Folder folder, LogId log, ByteBuffer content)
      throws IOException {
    try {
      if (content.hasRemaining()) {
        ChecksummedFile.replace(folder, log.folderName(), DELETED, content.duplicate());
      } else if (exists(folder, log)) {
        folder.delete(log.folderName() + "/" + DELETED);
        folder.sync(log.folderName());
      }
      return true;
    } catch (IOException cause) {
      return LogTasks.full(cause);
    }
  }

  /// Whether the log should have a `deleted-producers` file, because a deleted batch may have had a
  /// producer id.
  static boolean areExpected(Folder folder, LogId log, LogMetadata facts) throws IOException {
    return facts.hasDeletedProducers() || exists(folder, log);
  }

  /// Fills the gap in a recovered producer state from `deleted-producers`, if the batches that the
  /// state lacks are all before the start offset. Does nothing if that file lacks batches too.
  static void complete(Folder folder, LogId log, LogMetadata facts, ProducerStates states)
      throws IOException {
    if (states.missed() instanceof Damage missed && missed.toOffset() <= facts.startOffset()) {
      ProducerStates deleted =
          areExpected(folder, log, facts)
              ? read(folder, log, missed.toOffset())
              : new ProducerStates();
      if (deleted != null && deleted.missed() == null) {
        states.restoreMissed(deleted.before(facts.startOffset()), 0);
      }
    }
  }

  /// Records that the producers before a start offset are unknown, unless `deleted-producers` is
  /// current. Recovery calls this for a log's folder that has lost files, or was restored from an
  /// older copy.
  ///
  /// @param bases the base offsets of the segments
  public static void markOutdated(
      Folder folder, LogId log, long startOffset, NavigableSet<Long> bases) throws IOException {
    if (startOffset > 0 && read(folder, log, startOffset) == null) {
      ProducerStates older =
          bases.floor(startOffset) instanceof Long first ? read(folder, log, first) : null;
      ProducerStates states = older == null ? new ProducerStates() : older;
      states.lostFrom(startOffset);
      states.missed(0, startOffset);
      if (!storeAtStart(folder, log, ProducerSnapshot.before(startOffset, states))) {
        LOG.error("log {}: the disk is full; retries of deleted batches may be stored again", log);
      }
    }
  }

  private static boolean exists(Folder folder, LogId log) throws IOException {
    return folder.exists(log.folderName() + "/" + DELETED);
  }

  /// The producer state at the start offset; null if its file is missing, damaged or outdated.
  ///
  /// @param firstOffset the first offset of the remaining segments. A state from before this offset
  ///   is outdated, since the batches in between can no longer be replayed
  static @Nullable ProducerStates read(Folder folder, LogId log, long firstOffset)
      throws IOException {
    return ProducerSnapshot.read(folder, log.folderName() + "/" + DELETED, at -> at >= firstOffset);
  }
}
