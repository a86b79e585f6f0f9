package barnabas.metadata;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/// How many partitions each broker leads, so that new leaders are spread evenly: first within their
/// topic, then over all topics. Counts when it is first asked. Owned by its [Elections].
final class LeaderCounts {
  private final ClusterImage image;
  private final Map<String, Map<Integer, Integer>> byTopic = new TreeMap<>();
  private final Map<Integer, Integer> overall = new TreeMap<>();
  private boolean counted;

  LeaderCounts(ClusterImage image) {
    this.image = image;
  }

  /// Orders brokers by how much they lead.
  Comparator<Integer> fewestFirst(Topic topic) {
    return (one, other) -> {
      count();
      int inTopic = compare(of(topic), one, other);
      return inTopic != 0 ? inTopic : compare(overall, one, other);
    };
  }

  void moved(Topic topic, int from, int to) {
    add(topic, from, -1);
    add(topic, to, 1);
  }

  private static int compare(Map<Integer, Integer> counts, int one, int other) {
    return Integer.compare(counts.getOrDefault(one, 0), counts.getOrDefault(other, 0));
  }

  private void count() {
    if (!counted) {
      counted = true;
      for (Topic topic : image.topics().values()) {
        for (PartitionState partition : topic.partitions()) {
          add(topic, partition.leader(), 1);
        }
      }
    }
  }

  private void add(Topic topic, int leader, int count) {
    Map<Integer, Integer> inTopic = of(topic);
    inTopic.put(leader, inTopic.getOrDefault(leader, 0) + count);
    overall.put(leader, overall.getOrDefault(leader, 0) + count);
  }

  private Map<Integer, Integer> of(Topic topic) {
    return byTopic.computeIfAbsent(topic.name(), _ -> new TreeMap<>());
  }
}
