package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_PARTITIONS;
import static barnabas.wire.ErrorCode.INVALID_REPLICA_ASSIGNMENT;
import static barnabas.wire.ErrorCode.INVALID_REQUEST;
import static barnabas.wire.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.metadata.image.TopicRules;
import barnabas.metadata.schema.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Adds partitions to topics, atomically for each topic.
///
/// @param validateOnly whether to validate the request without applying it
public record CreatePartitions(List<Wanted> topics, boolean validateOnly)
    implements Command<CreatePartitions.Answer> {

  public CreatePartitions {
    topics = List.copyOf(topics);
  }

  /// The request for one topic.
  ///
  /// @param count the new total number of partitions
  /// @param assignments the replicas of the new ones, in order; null to have them chosen
  public record Wanted(String name, int count, @Nullable List<List<Integer>> assignments) {}

  /// The result for each topic, in request order.
  public record Answer(List<Grown> topics) {}

  /// The result for one topic.
  public record Grown(String name, Verdict refusal) {}

  @Override
  public long items() {
    return topics.stream().mapToLong(topic -> Math.max(1, topic.count())).sum();
  }

  @Override
  public Answer refused(Verdict refusal) {
    return new Answer(topics.stream().map(w -> new Grown(w.name(), refusal)).toList());
  }

  @Override
  public Decision<Answer> decide(Situation situation) {
    SortedMap<String, Integer> timesNamed = new TreeMap<>();
    topics.forEach(wanted -> timesNamed.merge(wanted.name(), 1, Integer::sum));
    List<Event> events = new ArrayList<>();
    List<Grown> answers = new ArrayList<>();
    ClusterImage image = situation.image();
    for (Wanted wanted : topics) {
      List<Event> own = new ArrayList<>();
      Verdict refusal =
          timesNamed.getOrDefault(wanted.name(), 0) > 1
              ? Verdict.of(INVALID_REQUEST, "The topic is in the request more than once.")
              : grow(situation, image, wanted, CreateTopics.PARTITIONS_MAX - events.size(), own);
      answers.add(new Grown(wanted.name(), refusal));
      image = image.with(own);
      events.addAll(own);
    }
    return new Decision<>(validateOnly ? List.of() : events, new Answer(List.copyOf(answers)));
  }

  private static Verdict grow(
      Situation situation, ClusterImage image, Wanted wanted, int spaceLeft, List<Event> events) {
    Topic topic = image.topic(wanted.name());
    if (topic == null) {
      return Verdict.of(UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic.");
    }
    int before = topic.partitions().size();
    if (wanted.count() == before) {
      return Verdict.of(INVALID_PARTITIONS, "Topic already has %d partition(s).", before);
    }
    if (wanted.count() < before) {
      return Verdict.of(
          INVALID_PARTITIONS,
          "The topic %s currently has %d partition(s); %d would not be an increase.",
          wanted.name(),
          before,
          wanted.count());
    }
    if (topic.internal()) {
      return Verdict.of(
          INVALID_PARTITIONS,
          "The number of partitions of %s can't change: its existing keys would map to other partitions.",
          wanted.name());
    }
    Verdict limits =
        PartitionRules.count(
            situation.configs(), image, topic.name(), before, wanted.count(), spaceLeft);
    limits =
        limits.refused()
            ? limits
            : new TopicRules(situation.configs(), image).partitions(topic.name(), wanted.count());
    if (limits.refused()) {
      return limits;
    }
    List<List<Integer>> replicas = new ArrayList<>();
    Verdict refusal = replicas(situation, image, topic, wanted, replicas);
    int minIsr = MinIsr.of(image, topic.name());
    for (int i = 0; i < replicas.size() && !refusal.refused(); i++) {
      PartitionState fresh = Eligibility.fresh(replicas.get(i), image::isActive, minIsr);
      events.add(ImageEvents.partition(topic.id(), before + i, fresh));
    }
    return refusal;
  }

  private static Verdict replicas(
      Situation situation,
      ClusterImage image,
      Topic topic,
      Wanted wanted,
      List<List<Integer>> replicas) {
    int factor = topic.replicationFactor();
    int before = topic.partitions().size();
    var limits = new ReplicaLimits(situation.configs(), image).of(topic.name(), wanted.count());
    List<List<Integer>> assigned = wanted.assignments();
    if (assigned != null) {
      if (assigned.size() != wanted.count() - before) {
        return Verdict.of(
            INVALID_REPLICA_ASSIGNMENT,
            "%d new partitions, but replicas are assigned to %d.",
            wanted.count() - before,
            assigned.size());
      }
      replicas.addAll(assigned);
      return PartitionRules.assignment(image, limits, assigned, factor);
    }
    Verdict brokers = PartitionRules.factor(image, factor);
    if (brokers.refused()) {
      return brokers;
    }
    return ReplicaPlacement.place(
        situation, image, limits, before, wanted.count(), factor, replicas);
  }
}
