package barnabas.chaos.scenario;

import barnabas.chaos.fault.FileCorrupter;
import barnabas.chaos.scenario.JournalFrames.Frame;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Offsets that a start reports as damaged or lost after bits were flipped in the journal.
///
/// @param log the name of the log's folder
/// @param to exclusive; [#END] if the log has lost its end
record JournalLoss(String log, long from, long to) {
  private static final long END = Long.MAX_VALUE;
  private static final String PROMISE = "intact records stay readable";
  private static final Pattern REPORT =
      Pattern.compile("log (\\S+): offsets (\\d+) to (\\d+) are damaged");
  private static final Pattern ENDS = Pattern.compile("from these offsets on are lost, .*: (.*)");
  private static final Pattern PARTITION_END = Pattern.compile("(\\S+)-(\\d+) at (\\d+)");

  /// Reads the losses from a start's output, and checks that a flipped frame had their only copy.
  ///
  /// @param intact the log directory as it was before the flip
  /// @param topicIds by name
  static List<JournalLoss> verified(
      String output, Path intact, List<Frame> frames, Map<String, String> topicIds)
      throws IOException {
    List<JournalLoss> losses =
        Stream.concat(
                REPORT.matcher(output).results().map(JournalLoss::of),
                lostEnds(output, frames, topicIds))
            .distinct()
            .toList();
    for (JournalLoss loss : losses) {
      if (!loss.isWithinFlipped(frames)) {
        throw new Violation(PROMISE, loss + " has offsets outside the flipped frames");
      }
      if (loss.isInSegment(intact)) {
        throw new Violation(PROMISE, loss + " has a copy in its segment");
      }
    }
    return losses;
  }

  private static JournalLoss of(MatchResult report) {
    return new JournalLoss(
        report.group(1), Long.parseLong(report.group(2)), Long.parseLong(report.group(3)) + 1);
  }

  /// A start names the end of every log if a frame's header is unreadable. Only a log that ends
  /// where a flipped frame begins may have lost records.
  private static Stream<JournalLoss> lostEnds(
      String output, List<Frame> frames, Map<String, String> topicIds) {
    return ENDS.matcher(output)
        .results()
        .flatMap(line -> PARTITION_END.matcher(line.group(1)).results())
        .map(
            end ->
                new JournalLoss(
                    topicIds.get(end.group(1)) + "." + end.group(2),
                    Long.parseLong(end.group(3)),
                    END))
        .filter(loss -> frames.contains(new Frame(loss.log, loss.from, true)));
  }

  boolean isEnd() {
    return to == END;
  }

  boolean isInTopic(@Nullable String topicId) {
    return log.startsWith(topicId + ".");
  }

  /// A frame's offsets end where the next frame of its log begins.
  private boolean isWithinFlipped(List<Frame> frames) {
    TreeMap<Long, Boolean> flipped = new TreeMap<>();
    frames.stream()
        .filter(frame -> frame.log().equals(log))
        .forEach(frame -> flipped.put(frame.baseOffset(), frame.flipped()));
    Long first = flipped.floorKey(from);
    return first != null && !flipped.subMap(first, to).containsValue(false);
  }

  /// Whether a segment has the whole batch with the first lost offset. A small log has none.
  private boolean isInSegment(Path directory) throws IOException {
    if (!Files.exists(directory.resolve(log))) {
      return false;
    }
    Optional<Path> segment;
    try (Stream<Path> files = Files.list(directory.resolve(log))) {
      segment =
          files
              .filter(file -> FileCorrupter.segmentBase(file) >= 0)
              .filter(file -> FileCorrupter.segmentBase(file) <= from)
              .max(Comparator.comparingLong(FileCorrupter::segmentBase));
    }
    if (segment.isEmpty()) {
      return false;
    }
    for (RecordBatch batch : RecordBatches.in(ByteBuffer.wrap(Files.readAllBytes(segment.get())))) {
      if (batch.nextOffset() > from) {
        return true;
      }
    }
    return false;
  }
}
