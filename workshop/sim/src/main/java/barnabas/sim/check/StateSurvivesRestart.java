package barnabas.sim.check;

import barnabas.client.TopicPartition;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks that the cluster shows the same state after a restart as before it: the replayed state
/// equals the live state.
public final class StateSurvivesRestart implements Checker {
  private static final String PROMISE = "live state equals replayed state";

  private final Topics topics;

  public StateSurvivesRestart(Topics topics) {
    this.topics = topics;
  }

  @Override
  public void restarted(String how, ClusterSnapshot before, ClusterSnapshot after) {
    if (!before.topics().keySet().equals(after.topics().keySet())) {
      throw differs(how, "topics", before.topics().keySet(), after.topics().keySet());
    }
    before.topics().forEach((name, topic) -> checkTopic(how, name, topic, after));
    before.groups().forEach((group, offsets) -> checkGroup(how, group, offsets, after));
    if (!before.groups().keySet().equals(after.groups().keySet())) {
      throw differs(how, "groups", before.groups().keySet(), after.groups().keySet());
    }
  }

  private void checkTopic(
      String how, String name, ClusterSnapshot.Topic was, ClusterSnapshot after) {
    ClusterSnapshot.Topic is = after.topics().get(name);
    if (is == null || !is.id().equals(was.id())) {
      throw differs(how, "id of " + name, was.id(), is == null ? "none" : is.id());
    }
    if (!is.configs().equals(was.configs())) {
      throw differs(how, "configs of " + name, was.configs(), is.configs());
    }
    if (!is.partitions().keySet().equals(was.partitions().keySet())) {
      throw differs(how, "partitions of " + name, was.partitions().size(), is.partitions().size());
    }
    if (topics.of(name).durable()) {
      was.partitions()
          .forEach(
              (index, partition) ->
                  checkPartition(
                      how,
                      new TopicPartition(name, index),
                      partition,
                      is.partitions().getOrDefault(index, partition)));
    }
  }

  private void checkPartition(
      String how, TopicPartition name, ClusterSnapshot.Content was, ClusterSnapshot.Content is) {
    long startMax = topics.of(name.topic()).startMax(name.partition());
    // Retention, and a DeleteRecords that a fail-over cut short, leave replicas with different
    // starts.
    boolean mayBeginEarlier = topics.replicated() && startMax == Long.MAX_VALUE;
    boolean mayBeginLater =
        startMax == Long.MAX_VALUE || (topics.replicated() && is.start() <= startMax);
    if ((is.start() < was.start() && !mayBeginEarlier)
        || (is.start() > was.start() && !mayBeginLater)) {
      throw differs(how, "start of " + name, was.start(), is.start());
    }
    if (is.end() != was.end()) {
      throw differs(how, "end of " + name, was.end(), is.end());
    }
    long start = Math.max(was.start(), is.start());
    if (topics.of(name.topic()).compacted()) {
      // A pass may have run meanwhile; that it kept what it must is CompactionKeeps' to say.
      SortedMap<Long, Long> kept = new TreeMap<>(is.values());
      if (topics.replicated()) {
        // Another replica may lead now, which has compacted less.
        kept.keySet().retainAll(was.values().keySet());
      }
      if (!was.values().entrySet().containsAll(kept.entrySet())) {
        throw differs(how, "records of " + name, was.values(), is.values());
      }
    } else if (!was.values().tailMap(start).equals(is.values().tailMap(start))) {
      throw differs(how, "records of " + name, was.values(), is.values());
    }
  }

  /// A broker moves a hold past offsets without records at any time.
  private void checkGroup(
      String how, String group, SortedMap<TopicPartition, Long> was, ClusterSnapshot after) {
    SortedMap<TopicPartition, Long> is = after.groups().get(group);
    Violation differs = differs(how, "offsets of group " + group, was, String.valueOf(is));
    if (is == null || !was.keySet().equals(is.keySet())) {
      throw differs;
    }
    was.forEach(
        (name, before) -> {
          long offset = is.getOrDefault(name, before);
          if (offset > before && topics.holds().isHold(name.topic(), group)) {
            String moved =
                "%s has moved group %s from %d to %d in %s"
                    .formatted(how, group, before, offset, name);
            HoldsAreKept.requireUnreadable(
                topics, new HoldModel.Passed(name, before, offset, moved));
          } else if (offset != before) {
            throw differs;
          }
        });
  }

  private static Violation differs(String how, String what, Object before, Object after) {
    return new Violation(
        PROMISE, "%s: %s: before %s, after %s".formatted(how, what, before, after));
  }
}
