package barnabas.sim.check;

import barnabas.client.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Checks that retention deletes no record that a hold has not read. No replica begins after the
/// highest offset that a hold has sent, and no leader deletes beyond the offset to which a hold has
/// moved back.
///
/// A broker may pass markers, aborted records and records that compaction has replaced. Whether it
/// has passed anything else is known only at the end.
public final class HoldsAreKept implements Checker {
  private static final String PROMISE = "retention waits for a topic's holds";

  private final Topics topics;
  private final Map<Long, SentRecord> sent = new HashMap<>();
  private final Map<TopicPartition, NavigableMap<Long, SentRecord>> acknowledged = new TreeMap<>();

  public HoldsAreKept(Topics topics) {
    this.topics = topics;
  }

  /// Checks a deletion.
  ///
  /// @param before the highest start offset that was seen before, in any replica or, for a leader,
  ///   in any leader
  /// @param mayGiveWay whether so many disks were full that the holds may have given way
  /// @return whether retention has deleted records that the holds had read
  public static boolean check(
      Topics topics,
      TopicPartition name,
      long before,
      long start,
      boolean leads,
      boolean mayGiveWay) {
    topics.holds().began(name, start);
    long held = topics.holds().heldOffset(name, leads);
    long from = Math.max(before, topics.of(name.topic()).startAsked(name.partition()));
    if (held == Long.MAX_VALUE || start <= from || mayGiveWay) {
      return false;
    } else if (start > held) {
      String how =
          "%s of %s begins at %d, but a hold is at %d"
              .formatted(leads ? "the leader" : "a replica", name, start, held);
      requireUnreadable(topics, new HoldModel.Passed(name, Math.max(from, held), start, how));
    }
    return true;
  }

  static void requireUnreadable(Topics topics, HoldModel.Passed offsets) {
    TopicModel topic = topics.of(offsets.partition().topic());
    if (!topic.hasTransactions() && !topic.compacted()) {
      throw new Violation(PROMISE, offsets.how());
    }
    topics.holds().pass(offsets);
  }

  @Override
  public void sent(SentRecord record) {
    sent.put(record.id(), record);
  }

  @Override
  public void acknowledged(SentRecord record, TopicPartition partition, long offset) {
    acknowledged.computeIfAbsent(partition, _ -> new TreeMap<>()).put(offset, record);
  }

  @Override
  public void restarted(String how, ClusterSnapshot before, ClusterSnapshot after) {
    ended(after);
  }

  @Override
  public void ended(ClusterSnapshot inventory) {
    for (HoldModel.Pass pass : topics.holds().passed()) {
      HoldModel.Passed each = pass.offsets();
      acknowledged
          .getOrDefault(each.partition(), new TreeMap<>())
          .subMap(each.fromOffset(), each.toOffset())
          .forEach(
              (offset, record) -> {
                if (!mayBeCompacted(pass, offset, record, inventory)) {
                  throw new Violation(
                      PROMISE, each.how() + ", and offset " + offset + " has a record");
                }
              });
    }
  }

  /// Whether a later record with its key had been sent. A tombstone may also be gone if the holds
  /// had been beyond it.
  private boolean mayBeCompacted(
      HoldModel.Pass pass, long offset, SentRecord record, ClusterSnapshot inventory) {
    TopicPartition name = pass.offsets().partition();
    Stream<SentRecord> stored =
        Stream.ofNullable(inventory.partition(name))
            .flatMap(found -> found.values().tailMap(offset + 1).values().stream())
            .map(sent::get);
    Stream<SentRecord> answered =
        acknowledged.getOrDefault(name, new TreeMap<>()).tailMap(offset + 1).values().stream();
    return topics.of(name.topic()).compacted()
        && ((record.tombstone() && offset < pass.heldOffset())
            || Stream.concat(stored, answered)
                .anyMatch(
                    later ->
                        later != null
                            && later.id() <= pass.lastSentId()
                            && later.key() == record.key()));
  }
}
