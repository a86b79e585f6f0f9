package barnabas.metadata.command;

import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.metadata.schema.TopicCreated;
import barnabas.quorum.Identity;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;

/// Creates a topic of another cluster with its id, so that its leaders continue from that cluster's
/// manifests (ADR 38). In a take-over, those manifests are under this cluster's own prefix. Epochs
/// and producer ids skip ahead, as in a recovery of the quorum.
///
/// @param leaderEpoch the highest that the other cluster is known to have used in the topic
/// @param nextProducerId likewise
/// @param partitions by index
public record AdoptTopic(
    List<String> predecessors,
    Uuid topicId,
    CreateTopics.Wanted topic,
    int leaderEpoch,
    long nextProducerId,
    List<Remote> partitions)
    implements Command.WithVerdict {
  static final int EPOCH_MAX = 2_000_000_000;

  /// @param manifestNumber 0 if the partition has no manifest
  public record Remote(long manifestNumber, long startOffset) {}

  @Override
  public Decision<Verdict> decide(Situation situation) {
    ClusterImage image = situation.image();
    Verdict refusal = check(image);
    if (refusal.refused() || image.topic(topicId) != null) {
      return Decision.nothing(refusal);
    }
    Decision<CreateTopics.Answer> created =
        new CreateTopics(List.of(topic), false).decide(situation);
    if (created.events().isEmpty()) {
      return Decision.nothing(created.answer().topics().getFirst().refusal());
    }
    List<Event> events =
        new ArrayList<>(
            Predecessors.of(image).equals(predecessors)
                ? List.of()
                : Predecessors.events(predecessors));
    created.events().forEach(event -> events.add(adopted(event)));
    for (int index = 0; index < partitions.size(); index++) {
      Remote remote = partitions.get(index);
      if (remote.manifestNumber > 0 || remote.startOffset > 0) {
        events.add(
            RemotePointer.NONE
                .event(new PartitionId(topicId, index))
                .withNumber(remote.manifestNumber)
                .withSweptNumber(remote.manifestNumber)
                .withStartOffset(remote.startOffset));
      }
    }
    events.add(
        new ProducerIdsTaken(
            Math.max(image.nextProducerId(), RecoveredImage.skipProducerIds(nextProducerId)),
            -1,
            -1));
    return new Decision<>(events, Verdict.NONE);
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  @Override
  public long items() {
    return partitions.size();
  }

  private Verdict check(ClusterImage image) {
    if (!isValid()
        || (image.topic(topicId) instanceof Topic known && !known.name().equals(topic.name()))) {
      return Verdict.of(ErrorCode.INVALID_REQUEST, "The topic's description is invalid.");
    } else if (predecessors.contains(image.clusterId())) {
      return Verdict.of(ErrorCode.INVALID_REQUEST, "The new cluster needs another cluster.id.");
    } else if (image.remoteLogs().deletedTopics().contains(topicId)
        || !(Predecessors.of(image).isEmpty() || Predecessors.of(image).equals(predecessors))) {
      return Verdict.of(
          ErrorCode.INVALID_REQUEST, "This cluster was rebuilt before; start a new one.");
    }
    return Features.check(image, Features.TIERING_LEVEL, "A rebuild");
  }

  private boolean isValid() {
    return topicId.isUsable()
        && InternalTopic.named(topic.name()) == null
        && predecessors.stream().allMatch(Identity::legalClusterId)
        && leaderEpoch >= 0
        && leaderEpoch <= EPOCH_MAX
        && nextProducerId >= 0
        && nextProducerId <= Long.MAX_VALUE / 2
        && partitions.stream().allMatch(each -> each.manifestNumber >= 0 && each.startOffset >= 0);
  }

  private Event adopted(Event event) {
    if (event instanceof PartitionSet partition) {
      return partition.withTopicId(topicId).withLeaderEpoch(RecoveredImage.skipEpochs(leaderEpoch));
    }
    return event instanceof TopicCreated created ? created.withTopicId(topicId) : event;
  }
}
