package barnabas.sql.service;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.topic.Topics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Finds the persistent queries that can't use most of their latest records. Thread-safe.
final class SkippingQueries {
  private final Topics topics;
  private final Map<String, SkippedShare> shares = new HashMap<>();
  private final Set<String> skipping = ConcurrentHashMap.newKeySet();

  /// The queries from before this server's start. Retention may have passed their first offsets.
  private final Set<String> earlier = new HashSet<>();

  SkippingQueries(Topics topics) {
    this.topics = topics;
  }

  synchronized void noteEarlier(List<QueryEntry> queries) {
    queries.forEach(each -> earlier.add(each.job().id()));
  }

  /// @param counters by a query's id
  synchronized void check(List<QueryEntry> queries, Function<String, QueryCounters> counters) {
    List<String> ids = queries.stream().map(each -> each.job().id()).toList();
    List.of(shares.keySet(), skipping, earlier).forEach(known -> known.retainAll(ids));
    for (QueryEntry query : queries) {
      String id = query.job().id();
      SkippedShare share = shares.computeIfAbsent(id, _ -> new SkippedShare(starts(query)));
      Map<String, Long> offsets = sums(Topics.await(topics.committed(Job.group(id))));
      QueryCounters counted = counters.apply(id);
      String named = counted.latest().isEmpty() ? "" : counted.latest().getLast().topic();
      String topic =
          offsets.containsKey(named) ? named : query.parsed().sources().getFirst().topic();
      if (share.observe(offsets, counted, topic) && !query.paused()) {
        skipping.add(id);
      } else {
        skipping.remove(id);
      }
    }
  }

  boolean contains(String id) {
    return skipping.contains(id);
  }

  private Map<String, Long> starts(QueryEntry query) {
    boolean isKnown =
        !earlier.contains(query.job().id())
            && query.parsed().sources().stream()
                .allMatch(each -> topics.find(each.topic()) != null);
    return isKnown ? sums(new QueryOffsets(topics).starts(query)) : Map.of();
  }

  private static Map<String, Long> sums(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream()
        .collect(groupingBy(each -> each.getKey().topic(), summingLong(Map.Entry::getValue)));
  }
}
