package barnabas.log.producer;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.LogId;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.LogTasks;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `deleted-producers`: the producers' epochs and sequences before a log's start offset. A
/// replay of the whole log begins with this state, so that the retry of a deleted batch is still a
/// duplicate. A leader sends the same bytes to a follower that starts with an empty log.
public final class DeletedProducers {
  public static final String NAME = "deleted-producers";

  /// The content for a log without such producers.
  public static final ByteBuffer NONE = ByteBuffer.allocate(0);

  private static final Logger LOG = LoggerFactory.getLogger(DeletedProducers.class);

  private DeletedProducers() {}

  public static ByteBuffer encode(long startOffset, ProducerStates states) {
    return ProducerSnapshot.of(startOffset, states.before(startOffset));
  }

  /// Durably replaces or deletes the file. For use inside a disk task.
  ///
  /// @return false if the disk was full
  public static boolean write(Folder folder, LogId log, ByteBuffer content) throws IOException {
    try {
      if (content.hasRemaining()) {
        ChecksummedFile.replace(folder, log.folderName(), NAME, content.duplicate());
      } else if (exists(folder, log)) {
        folder.delete(log.folderName() + "/" + NAME);
        folder.sync(log.folderName());
      }
      return true;
    } catch (IOException cause) {
      return LogTasks.full(cause);
    }
  }

  /// For use inside a disk task.
  public static boolean isDamaged(Folder folder, LogId log) throws IOException {
    return exists(folder, log) && read(folder, log, 0) == null;
  }

  /// Whether a deleted batch may have had a producer. For use inside a disk task.
  public static boolean areExpected(Folder folder, LogId log, LogMetadata facts)
      throws IOException {
    return facts.hasDeletedProducers() || exists(folder, log);
  }

  /// Completes a recovered state that has missed only deleted batches, unless the file lacks those
  /// too. For use inside a disk task.
  public static void complete(Folder folder, LogId log, LogMetadata facts, ProducerStates states)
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

  /// Records that the producers before a start offset are unknown, unless the file is current. For
  /// a folder that has lost files, or is an older copy. For use inside a disk task.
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
      if (!write(folder, log, encode(startOffset, states))) {
        LOG.error("log {}: the disk is full; retries of deleted batches may be stored again", log);
      }
    }
  }

  private static boolean exists(Folder folder, LogId log) throws IOException {
    return folder.exists(log.folderName() + "/" + NAME);
  }

  /// Null if the file is missing, damaged or outdated. For use inside a disk task.
  ///
  /// @param firstOffset the first offset of the remaining segments. An older state lacks batches
  public static @Nullable ProducerStates read(Folder folder, LogId log, long firstOffset)
      throws IOException {
    return ProducerSnapshot.read(folder, log.folderName() + "/" + NAME, at -> at >= firstOffset);
  }
}
