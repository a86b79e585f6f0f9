package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.journal.JournalFrame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All that is known about a log before its segments are read: the input of [RecoveryDecision].
record LogEvidence(LogSources sources, Directory directory, Journal journal, LogListing files) {

  /// The state of one of the [LogSources].
  enum State {
    VALID,
    /// There is no such file or entry. A missing entry is normal.
    MISSING,
    /// The file is unreadable, or a file of entries is lost. An entry for this log may be lost too.
    DAMAGED,
    /// A truncation or a compaction came after the source was written.
    OLDER
  }

  /// The state of the directory's own files.
  ///
  /// @param cleanStop whether the last process has synced all files before it ended. Otherwise a
  ///   file may show bytes that are not on the disk
  /// @param checkpointLost whether the directory has had a checkpoint, which is now unreadable
  /// @param slotsLost whether some slots of `summaries` are unreadable. A damaged slot does not say
  ///   which log it was for
  record Directory(boolean cleanStop, boolean checkpointLost, boolean slotsLost) {
    /// The state to assume for a log that this process has synced itself.
    static final Directory SYNCED = new Directory(true, false, false);
  }

  /// The evidence in the journal's groups from the log's journal floor on.
  ///
  /// @param durableEnd the offsets before it were durable, and may have been acknowledged; 0 if the
  ///   journal does not say
  /// @param damagedFrames synced frames that are unreadable, and whose offsets must not be assigned
  ///   again; in their order
  record Journal(long durableEnd, List<JournalFrame> damagedFrames) {
    static final Journal EMPTY = new Journal(0, List.of());
  }

  /// The evidence for a log that has not changed since it was synced, either by this process or by
  /// a process that stopped cleanly.
  static LogEvidence ofSynced(LogSources sources, List<String> names) {
    return new LogEvidence(sources, Directory.SYNCED, Journal.EMPTY, LogListing.of(names));
  }

  State facts() {
    if (sources.facts() == null) {
      return files.hasFacts() ? State.DAMAGED : State.MISSING;
    }
    return sources.currentFacts() == null ? State.OLDER : State.VALID;
  }

  State checkpoint() {
    return stateOf(sources.checkpoint(), directory.checkpointLost);
  }

  State slot() {
    return stateOf(sources.slot(), directory.slotsLost);
  }

  private State stateOf(Checkpoint.@Nullable Entry entry, boolean fileDamaged) {
    if (entry == null) {
      return fileDamaged ? State.DAMAGED : State.MISSING;
    }
    return sources.counts(entry) ? State.VALID : State.OLDER;
  }
}
