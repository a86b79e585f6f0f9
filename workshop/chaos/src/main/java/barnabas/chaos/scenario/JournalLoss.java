package barnabas.chaos.scenario;

import barnabas.chaos.fault.FileCorrupter;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Offsets that a start reports as damaged after bits were flipped in the journal.
///
/// @param log the name of the log's folder
/// @param to exclusive
record JournalLoss(String log, long from, long to) {
  private static final Pattern REPORT =
      Pattern.compile("log (\\S+): offsets (\\d+) to (\\d+) are damaged");

  /// Bits that are a few bytes apart lie in at most two frames.
  private static final int LOSSES_MAX = 2;

  // Positions in a record batch.
  private static final int LENGTH = 8;
  private static final int LENGTH_END = 12;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int HEADER_BYTES = 61;

  /// Reads the losses from a start's output, and checks that the journal had their only copy.
  ///
  /// @param intact the log directory as it was before the flip
  static List<JournalLoss> verified(String output, Path intact) throws IOException {
    List<JournalLoss> losses =
        REPORT.matcher(output).results().map(JournalLoss::of).distinct().toList();
    if (losses.size() > LOSSES_MAX) {
      throw new Violation("intact records stay readable", "one flip has cost " + losses);
    }
    for (JournalLoss loss : losses) {
      if (loss.isInSegment(intact)) {
        throw new Violation("intact records stay readable", loss + " has a copy in its segment");
      }
    }
    return losses;
  }

  private static JournalLoss of(MatchResult report) {
    return new JournalLoss(
        report.group(1), Long.parseLong(report.group(2)), Long.parseLong(report.group(3)) + 1);
  }

  /// Whether a segment has the whole batch with the first lost offset.
  private boolean isInSegment(Path directory) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(0);
    try (Stream<Path> files = Files.list(directory.resolve(log))) {
      var segment =
          files
              .filter(file -> FileCorrupter.segmentBase(file) >= 0)
              .filter(file -> FileCorrupter.segmentBase(file) <= from)
              .max(Comparator.comparingLong(FileCorrupter::segmentBase));
      if (segment.isPresent()) {
        bytes = ByteBuffer.wrap(Files.readAllBytes(segment.get()));
      }
    }
    for (int at = 0; at + HEADER_BYTES <= bytes.limit(); ) {
      long lastOffset = bytes.getLong(at) + bytes.getInt(at + LAST_OFFSET_DELTA);
      at += LENGTH_END + bytes.getInt(at + LENGTH);
      if (at <= bytes.limit() && lastOffset >= from) {
        return true;
      }
    }
    return false;
  }
}
