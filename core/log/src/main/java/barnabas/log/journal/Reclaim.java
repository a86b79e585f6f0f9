package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.world.Loop;
import java.util.function.Consumer;

/// The journal's request to the logs that have bytes in its files. Any answer is safe: the journal
/// frees only what their [Usage] no longer names.
///
/// @param replayedFile a start should no longer have to replay the files before this number
/// @param sortedFile the bytes in the files before this number should be sorted
/// @param movesStart whether the journal's start may move, so that a replay no longer finds the
///   earlier notes of durable ends. Not set at a stop, which must leave nothing to replay
/// @param isBusy see [JournalLoad]
public record Reclaim(long replayedFile, long sortedFile, boolean movesStart, boolean isBusy) {

  /// Logs that have bytes in the journal.
  public interface User {
    Loop loop();

    /// Called on [#loop].
    void reclaim(Reclaim wanted, Consumer<Usage> done);
  }

  /// The files that some logs need. A file's number is [JournalFiles#NONE] if they need none.
  ///
  /// @param oldestFile the first file with bytes that are not sorted
  /// @param replayedFile the first file with bytes that a start finds only by a replay
  /// @param segments the number of segments that are not sorted
  /// @param lacksSpace whether the disk was found full
  public record Usage(
      long oldestFile, long replayedFile, long unsortedBytes, int segments, boolean lacksSpace) {
    public static final Usage NONE = new Usage(JournalFiles.NONE, JournalFiles.NONE, 0, 0, false);

    public Usage plus(Usage other) {
      return new Usage(
          Math.min(oldestFile, other.oldestFile),
          Math.min(replayedFile, other.replayedFile),
          unsortedBytes + other.unsortedBytes,
          segments + other.segments,
          lacksSpace || other.lacksSpace);
    }
  }
}
