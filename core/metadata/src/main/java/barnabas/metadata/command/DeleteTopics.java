package barnabas.metadata.command;

import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.metadata.schema.TopicDeleted;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Deletes topics by name or by id, atomically for each topic.
public record DeleteTopics(List<Wanted> topics) implements Command<DeleteTopics.Answer> {

  public DeleteTopics {
    topics = List.copyOf(topics);
  }

  /// The request for one topic.
  ///
  /// @param name null when it is given by its id
  /// @param topicId zero when it is given by its name
  public record Wanted(@Nullable String name, Uuid topicId) {}

  /// The result for each topic, in request order; a topic that was named twice appears once.
  public record Answer(List<Deleted> topics) {}

  /// The result for one topic.
  ///
  /// @param name null when it was given by an unknown id
  public record Deleted(@Nullable String name, Uuid topicId, Verdict refusal) {}

  @Override
  public Answer refused(Verdict refusal) {
    return new Answer(
        topics.stream().map(w -> new Deleted(w.name(), w.topicId(), refusal)).toList());
  }

  @Override
  public Decision<Answer> decide(Situation situation) {
    ClusterImage image = situation.image();
    boolean enabled =
        Boolean.parseBoolean(situation.configs().broker(image, "delete.topic.enable"));
    if (!enabled) {
      return Decision.nothing(
          refused(
              Verdict.of(ErrorCode.TOPIC_DELETION_DISABLED, "delete.topic.enable is false here.")));
    }
    SortedMap<Uuid, Integer> timesNamed = new TreeMap<>();
    for (Wanted wanted : topics) {
      Topic topic = find(image, wanted);
      if (topic != null) {
        timesNamed.merge(topic.id(), 1, Integer::sum);
      }
    }
    boolean deletesAll =
        timesNamed.size() == image.topics().size()
            && timesNamed.values().stream().allMatch(times -> times == 1)
            && topics.stream().allMatch(wanted -> wanted.name() == null);
    List<Event> events = new ArrayList<>();
    Set<Deleted> answers = new LinkedHashSet<>();
    for (Wanted wanted : topics) {
      Topic topic = find(image, wanted);
      Verdict refusal = refusal(wanted, topic, timesNamed, deletesAll);
      answers.add(
          topic == null
              ? new Deleted(wanted.name(), wanted.topicId(), refusal)
              : new Deleted(topic.name(), topic.id(), refusal));
      if (topic != null && !refusal.refused()) {
        events.add(new TopicDeleted(topic.id()));
        if (TierConfigs.isEnabled(image, topic.name())
            || image.remoteLogs().pointers().containsKey(topic.id())) {
          events.add(
              new RemoteTopicDeleted(topic.id(), false, image.remoteLogs().tiers().ownedMs()));
        }
      }
    }
    return new Decision<>(events, new Answer(List.copyOf(answers)));
  }

  private static @Nullable Topic find(ClusterImage image, Wanted wanted) {
    if (wanted.name() == null) {
      return image.topic(wanted.topicId());
    }
    return wanted.topicId().isZero() ? image.topic(wanted.name()) : null;
  }

  /// @param deletesAll whether every topic goes, by its id, so that no transaction can stay open
  private static Verdict refusal(
      Wanted wanted,
      @Nullable Topic topic,
      SortedMap<Uuid, Integer> timesNamed,
      boolean deletesAll) {
    boolean byId = !wanted.topicId().isZero();
    if (byId && wanted.name() != null) {
      return Verdict.of(ErrorCode.INVALID_REQUEST, "Give a topic's name or its id, not both.");
    }
    if (!byId && wanted.name() == null) {
      return Verdict.of(
          ErrorCode.INVALID_REQUEST, "Neither a topic's name nor its id was specified.");
    }
    if (topic == null) {
      return byId
          ? Verdict.of(ErrorCode.UNKNOWN_TOPIC_ID, "This server does not host this topic ID.")
          : Verdict.of(
              ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic.");
    }
    String whyUndeletable = InternalTopic.protectionOf(topic.name()).whyUndeletable();
    if (whyUndeletable != null && !deletesAll) {
      return new Verdict(ErrorCode.POLICY_VIOLATION, whyUndeletable);
    }
    return timesNamed.getOrDefault(topic.id(), 0) == 1
        ? Verdict.NONE
        : Verdict.of(ErrorCode.INVALID_REQUEST, "The topic is in the request more than once.");
  }
}
