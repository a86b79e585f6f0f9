package barnabas.log.compaction;

import barnabas.log.Segment;
import barnabas.log.Segments;
import barnabas.log.file.SegmentExtent;
import barnabas.world.FileSlice;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The segments that a compaction pass is reading. They are sorted and opened one at a time, and
/// stay readable until released, even if the log closes or deletes them. Owned by the log's loop.
final class HeldSegments {

  private final Segments segments;
  private final List<FileSlice> leases = new ArrayList<>();
  private final List<SegmentCopy.Source> sources = new ArrayList<>();

  HeldSegments(Segments segments) {
    this.segments = segments;
  }

  /// @param held receives the segments once all are open
  /// @param refused receives the failure to open one, or null if it was removed from the log
  void hold(
      List<Segment> wanted,
      Consumer<List<SegmentCopy.Source>> held,
      Consumer<@Nullable IOException> refused) {
    if (sources.size() == wanted.size()) {
      held.accept(List.copyOf(sources));
      return;
    }
    Segment segment = wanted.get(sources.size());
    if (!segment.isInFile(segment.size())) {
      segment.sort(
          () -> {
            if (segment.isInFile(segment.size()) && segments.has(segment)) {
              hold(wanted, held, refused);
            } else {
              refused.accept(
                  segments.has(segment)
                      ? new ResourceExhaustion.DiskFull("the segment to compact")
                      : null);
            }
          });
      return;
    }
    segments.open(
        segment,
        cause -> {
          if (cause != null || !segment.hasFile()) {
            refused.accept(segments.has(segment) ? cause : null);
            return;
          }
          SegmentExtent facts = segment.extent();
          leases.add(segment.file().slice(0, 0));
          sources.add(new SegmentCopy.Source(segment.file(), facts, segments.epochs()));
          hold(wanted, held, refused);
        });
  }

  /// Releases all segments.
  void release() {
    leases.forEach(FileSlice::release);
    leases.clear();
    sources.clear();
  }
}
