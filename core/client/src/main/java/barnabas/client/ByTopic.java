package barnabas.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Groups partitions by topic, as requests list them. Topics are sorted by name; partitions keep
/// their order.
final class ByTopic {
  private ByTopic() {}

  /// One element for each topic, built from its name and the indexes of its partitions.
  static <T> List<T> indexes(
      Collection<TopicPartition> partitions, BiFunction<String, List<Integer>, T> topic) {
    return of(partitions, TopicPartition::partition, topic);
  }

  /// One element for each topic, built from its name and an entry for each of its partitions.
  static <P, T> List<T> of(
      Collection<TopicPartition> partitions,
      Function<TopicPartition, P> entry,
      BiFunction<String, List<P>, T> topic) {
    return of(partitions, TopicPartition::topic, entry, topic);
  }

  /// The same for topics that are identified and sorted by another key, such as their id.
  static <E, K extends Comparable<K>, P, T> List<T> of(
      Collection<E> partitions,
      Function<E, K> key,
      Function<E, P> entry,
      BiFunction<K, List<P>, T> topic) {
    SortedMap<K, List<P>> grouped = new TreeMap<>();
    for (E one : partitions) {
      grouped.computeIfAbsent(key.apply(one), _ -> new ArrayList<>()).add(entry.apply(one));
    }
    List<T> topics = new ArrayList<>(grouped.size());
    grouped.forEach((name, entries) -> topics.add(topic.apply(name, entries)));
    return topics;
  }
}
