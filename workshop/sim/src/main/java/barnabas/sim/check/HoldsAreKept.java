package barnabas.sim.check;

import barnabas.client.TopicPartition;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that retention deletes no record that a hold has not read. No replica begins after the
/// highest offset that a hold has sent, and no leader deletes beyond the offset to which a hold has
/// moved back.
///
/// In a topic with transactions, a broker may pass markers and aborted records. Whether it has
/// passed anything else is known only at the end.
public final class HoldsAreKept implements Checker {
  private static final String PROMISE = "retention waits for a topic's holds";

  private final Topics topics;
  private final Map<TopicPartition, NavigableSet<Long>> acknowledged = new TreeMap<>();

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
    if (!topics.of(offsets.partition().topic()).hasTransactions()) {
      throw new Violation(PROMISE, offsets.how());
    }
    topics.holds().pass(offsets);
  }

  @Override
  public void acknowledged(SentRecord record, TopicPartition partition, long offset) {
    acknowledged.computeIfAbsent(partition, _ -> new TreeSet<>()).add(offset);
  }

  @Override
  public void ended(ClusterSnapshot inventory) {
    for (HoldModel.Passed each : topics.holds().passed()) {
      Long first =
          acknowledged.getOrDefault(each.partition(), new TreeSet<>()).ceiling(each.fromOffset());
      if (first != null && first < each.toOffset()) {
        throw new Violation(PROMISE, each.how() + ", and offset " + first + " has a record");
      }
    }
  }
}
