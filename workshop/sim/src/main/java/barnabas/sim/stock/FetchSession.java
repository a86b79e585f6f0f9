package barnabas.sim.stock;

import barnabas.client.TopicPartition;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A consumer's incremental fetch session with one broker (KIP-227). Owned by the consumer.
final class FetchSession {
  private static final int NO_SESSION = 0;
  private static final int FULL_FETCH = 0;

  private Map<TopicPartition, FetchRequest.FetchPartition> sent = Map.of();
  private int id = NO_SESSION;
  private int epoch = FULL_FETCH;

  /// Completes a request with the partitions that differ from those of the last one.
  FetchRequest next(FetchRequest base, Map<TopicPartition, FetchRequest.FetchPartition> wanted) {
    Map<TopicPartition, FetchRequest.FetchPartition> known = epoch == FULL_FETCH ? Map.of() : sent;
    Map<String, List<FetchRequest.FetchPartition>> changed = new TreeMap<>();
    Map<String, List<Integer>> removed = new TreeMap<>();
    wanted.forEach(
        (name, partition) -> {
          if (!partition.equals(known.get(name))) {
            changed.computeIfAbsent(name.topic(), _ -> new ArrayList<>()).add(partition);
          }
        });
    for (TopicPartition name : known.keySet()) {
      if (!wanted.containsKey(name)) {
        removed.computeIfAbsent(name.topic(), _ -> new ArrayList<>()).add(name.partition());
      }
    }
    sent = wanted;
    List<FetchRequest.FetchTopic> topics = new ArrayList<>();
    changed.forEach(
        (topic, some) ->
            topics.add(FetchRequest.FetchTopic.DEFAULT.withTopic(topic).withPartitions(some)));
    List<FetchRequest.ForgottenTopic> forgotten = new ArrayList<>();
    removed.forEach(
        (topic, some) ->
            forgotten.add(
                FetchRequest.ForgottenTopic.DEFAULT.withTopic(topic).withPartitions(some)));
    return base.withSessionId(id)
        .withSessionEpoch(epoch)
        .withTopics(topics)
        .withForgottenTopicsData(forgotten);
  }

  /// After an error or a lost connection, the next request is a full one and closes the session.
  void answered(@Nullable FetchResponse response) {
    if (response == null || response.errorCode() != 0) {
      epoch = FULL_FETCH;
    } else {
      id = response.sessionId();
      epoch = id == NO_SESSION ? FULL_FETCH : epoch + 1;
    }
  }
}
