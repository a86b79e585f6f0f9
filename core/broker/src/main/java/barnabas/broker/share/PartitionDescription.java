package barnabas.broker.share;

import barnabas.broker.peer.SharePartitionsDescribed.HeldRecords;
import barnabas.broker.peer.SharePartitionsDescribed.PartitionActivity;
import barnabas.broker.peer.SharePartitionsDescribed.PendingRecord;
import barnabas.coordinator.schema.ShareProgress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Describes a share partition's present state for tools.
final class PartitionDescription {
  /// Bounds the search for records that wait.
  private static final int VISITED_MAX = 20_000;

  private PartitionDescription() {}

  /// @param recordsMax the most records to list. Those that have failed or are scheduled are
  ///   listed, lowest offsets first
  static PartitionActivity of(
      ShareProgress progress, PendingRecords pending, Collection<Lock> locks, int recordsMax) {
    Map<String, HeldRecords> held = new TreeMap<>();
    for (Lock lock : recordsMax == 0 ? List.<Lock>of() : locks) {
      long first =
          Arrays.stream(lock.offsets())
              .filter(offset -> pending.lock(offset) == lock)
              .findFirst()
              .orElseThrow();
      held.merge(
          lock.holder.memberId(),
          new HeldRecords(
              lock.holder.memberId(), lock.holder.clientId(), lock.held, first, lock.sinceMs),
          (a, b) ->
              a.withRecords(a.records() + b.records())
                  .withFirstOffset(Math.min(a.firstOffset(), b.firstOffset()))
                  .withSinceMs(Math.min(a.sinceMs(), b.sinceMs())));
    }
    List<PendingRecord> records = new ArrayList<>();
    int[] visited = {0};
    pending.visit(
        0,
        (offset, entry) -> {
          if (records.size() < recordsMax
              && (Entry.failure(entry) != Failure.NONE || Entry.is(entry, RecordState.DELAYED))) {
            records.add(
                new PendingRecord(
                    offset,
                    Entry.state(entry).name().toLowerCase(Locale.ROOT),
                    (byte) Entry.deliveries(entry),
                    Entry.failure(entry).text(),
                    Entry.is(entry, RecordState.DELAYED) ? Entry.timeMs(entry) : -1));
          }
          return records.size() < recordsMax && ++visited[0] < VISITED_MAX;
        });
    return PartitionActivity.DEFAULT
        .withProgress(ShareLink.bytesOf(progress))
        .withHolders(List.copyOf(held.values()))
        .withRecords(records);
  }
}
