package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Follows whole topics without an end: it finds their new partitions, and notices when one is
/// gone. Owned by one thread.
public final class Follower<T extends Merge.Timed> implements AutoCloseable {
  private static final long SURVEY_INTERVAL_NANOS = 500_000_000;

  private final Topics topics;
  private final Predicate<TopicPartition> mine;
  private final Map<String, Topics.Topic> known = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> ends = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> missed = new TreeMap<>();
  private final Merge<T> merge;
  private @Nullable CompletableFuture<Survey> survey;
  private long surveyedNanos = System.nanoTime();

  private record Survey(Map<String, Topics.Topic> topics, Map<TopicPartition, Long> ends) {}

  /// @param starts where to begin in a partition of a topic; null for its start
  /// @throws SqlRefusal if a topic does not exist
  public Follower(
      Topics topics,
      List<String> names,
      Predicate<TopicPartition> mine,
      BiFunction<Topics.Topic, TopicPartition, @Nullable Long> starts,
      Function<Received, T> reading) {
    this.topics = topics;
    this.mine = mine;
    names.forEach(name -> known.put(name, topics.require(name)));
    List<TopicPartition> partitions = partitions(known.values());
    Map<TopicPartition, Long> firsts = topics.starts(partitions);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      long first = requireNonNull(firsts.get(partition));
      long wanted = Objects.requireNonNullElse(starts.apply(topic(partition), partition), first);
      offsets.put(partition, Math.max(first, wanted));
      if (wanted < first) {
        missed.put(partition, first - wanted);
      }
    }
    ends.putAll(Topics.await(topics.ends(partitions)));
    merge = new Merge<>(topics, offsets, ends, false, reading);
  }

  public Merge<T> merge() {
    return merge;
  }

  /// Its partitions, and where they ended when it last asked.
  public Map<TopicPartition, Long> ends() {
    return Collections.unmodifiableMap(ends);
  }

  /// How many offsets were deleted before it began.
  public Map<TopicPartition, Long> missed() {
    return Collections.unmodifiableMap(missed);
  }

  public Topics.Topic topic(TopicPartition partition) {
    return requireNonNull(known.get(partition.topic()));
  }

  /// Asks the cluster twice a second, without waiting for it.
  ///
  /// @return whether an answer has come
  /// @throws SqlRefusal if a topic was deleted
  public boolean keepUp() {
    if (survey == null && System.nanoTime() - surveyedNanos >= SURVEY_INTERVAL_NANOS) {
      survey =
          topics
              .describe(List.copyOf(known.keySet()))
              .thenCompose(
                  now ->
                      topics
                          .ends(partitions(now.values()))
                          .thenApply(ends -> new Survey(now, ends)));
    }
    CompletableFuture<Survey> answer = survey;
    if (answer == null || !answer.isDone()) {
      return false;
    }
    survey = null;
    surveyedNanos = System.nanoTime();
    learn(Topics.await(answer));
    return true;
  }

  @Override
  public void close() {
    merge.close();
  }

  private void learn(Survey now) {
    for (Topics.Topic before : known.values()) {
      Topics.Topic topic = now.topics.get(before.name());
      if (topic == null || !topic.id().equals(before.id())) {
        throw SqlRefusal.unknown("The topic '" + before.name() + "' was deleted.");
      }
    }
    Map<TopicPartition, Long> added = new TreeMap<>();
    now.ends.keySet().stream()
        .filter(each -> !ends.containsKey(each))
        .forEach(each -> added.put(each, 0L));
    if (!added.isEmpty()) {
      merge.add(added);
    }
    ends.putAll(now.ends);
    merge.expect(now.ends);
  }

  private List<TopicPartition> partitions(Collection<Topics.Topic> of) {
    return of.stream().flatMap(topic -> topic.partitions().stream()).filter(mine).toList();
  }
}
