package barnabas.copy.state;

import barnabas.auth.Bytes;
import barnabas.broker.share.RestoredPages;
import barnabas.coordinator.schema.SharePage;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.ShareEvent;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpPage;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpState;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A queue's state in one partition, replayed from `__consumer_offsets` (ADR 27). Owned by one
/// thread.
final class QueueState {
  private final SortedMap<Integer, SharePage> pages = new TreeMap<>();
  private ShareProgress progress = ShareProgress.DEFAULT;

  /// Whether compaction has removed the progress that was written with the last page.
  private boolean lacksProgress;

  void apply(ShareEvent.Page event) {
    // A slice would keep a whole fetch in memory.
    pages.compute(
        event.slot(),
        (_, _) ->
            event.value() instanceof SharePage page
                ? page.withEntries(ByteBuffer.wrap(Bytes.copy(page.entries())))
                : null);
    lacksProgress |= event.value() != null;
  }

  /// @param next null if it was deleted
  void apply(@Nullable ShareProgress next) {
    progress = Objects.requireNonNullElse(next, ShareProgress.DEFAULT);
    lacksProgress = false;
  }

  ShareProgress progress() {
    return progress;
  }

  /// Whether the queue has a position in the partition.
  boolean hasBegun() {
    return progress.startOffset() >= 0;
  }

  boolean isDeleted() {
    return !hasBegun() && pages.isEmpty();
  }

  /// Null if compaction has replaced a part of the state by a later one, as is possible with
  /// `--until`.
  ///
  /// @param endOffset that of the restored partition
  @Nullable BackedUpState upTo(long endOffset) {
    List<ByteBuffer> valid =
        pages.values().stream()
            .filter(page -> page.stateEpoch() >= progress.resetEpoch())
            .map(SharePage::entries)
            .toList();
    if (lacksProgress || !RestoredPages.match(progress, valid)) {
      return null;
    }
    var out = new Writer();
    progress.withNextOffset(Math.min(progress.nextOffset(), endOffset)).write(out, (short) 0);
    return new BackedUpState(out.toBuffer(), valid.stream().map(BackedUpPage::new).toList());
  }
}
