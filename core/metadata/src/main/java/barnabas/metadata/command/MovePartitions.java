package barnabas.metadata.command;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.metadata.image.TopicRules;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Starts, retargets and cancels partition reassignments, each independently. The response does not
/// wait for them to finish.
///
/// @param factorMayChange whether the replication factor may change (KIP-860)
/// @param reason for the controller's log; may be empty
public record MovePartitions(List<Wanted> partitions, boolean factorMayChange, String reason)
    implements Command<MovePartitions.Answer> {

  /// Partitions in one request, which is one entry of the log.
  static final int PARTITIONS_MAX = 30_000;

  public MovePartitions {
    partitions = List.copyOf(partitions);
  }

  /// The request for one partition.
  ///
  /// @param target the preferred leader first; null cancels the partition's reassignment
  public record Wanted(String topic, int index, @Nullable List<Integer> target) {}

  /// The result of the request, and of each partition in request order.
  public record Answer(Verdict refusal, List<Verdict> partitions) {}

  /// Whether it may be sent: the controller of an earlier release would not know it.
  public Verdict check(ClusterImage image) {
    return partitions.size() > PARTITIONS_MAX
        ? Verdict.of(
            ErrorCode.POLICY_VIOLATION,
            "At most %d partitions may be moved by one request.",
            PARTITIONS_MAX)
        : Features.check(image, Features.MOVES_LEVEL, "Moving replicas");
  }

  @Override
  public Decision<Answer> decide(Situation situation) {
    Verdict refusal = check(situation.image());
    if (refusal.refused()) {
      return Decision.nothing(refused(refusal));
    }
    Elections elections = new Elections(situation, List.of());
    List<Verdict> verdicts = new ArrayList<>();
    var limits = new ReplicaLimits(situation.configs(), situation.image());
    for (Wanted wanted : partitions) {
      verdicts.add(move(situation, elections, limits, wanted));
    }
    return elections.decision(
        new Answer(Verdict.NONE, List.copyOf(verdicts)),
        reason.isBlank() ? "a reassignment was requested" : ConfigRange.shortened(reason));
  }

  @Override
  public Answer refused(Verdict refusal) {
    return new Answer(refusal, Collections.nCopies(partitions.size(), refusal));
  }

  private Verdict move(
      Situation situation, Elections elections, ReplicaLimits limits, Wanted wanted) {
    ClusterImage image = situation.image();
    Topic topic = image.topic(wanted.topic());
    PartitionId id = topic == null ? null : new PartitionId(topic.id(), wanted.index());
    PartitionState partition = id == null ? null : elections.partition(id);
    if (topic == null || id == null || partition == null) {
      return Verdict.of(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "There is no partition %s-%d.",
          ConfigRange.shortened(wanted.topic()),
          wanted.index());
    }
    List<Integer> target = wanted.target();
    Verdict verdict = target == null ? mayCancel(partition) : mayMove(image, partition, target);
    if (!verdict.refused() && target != null && target.size() != partition.target().size()) {
      verdict =
          new TopicRules(situation.configs(), image)
              .reassignment(topic.name(), partition.target().size(), target.size());
    }
    if (!verdict.refused() && target != null) {
      verdict =
          limits
              .of(topic.name(), topic.partitions().size())
              .add(target.stream().filter(each -> !partition.replicas().contains(each)).toList());
    }
    if (!verdict.refused()) {
      elections.change(id, each -> each.moveTo(target == null ? partition.original() : target));
    }
    return verdict;
  }

  private static Verdict mayCancel(PartitionState partition) {
    return partition.move() == null
        ? Verdict.of(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, "The partition is not being moved.")
        : Verdict.NONE;
  }

  private Verdict mayMove(ClusterImage image, PartitionState partition, List<Integer> target) {
    Verdict verdict = PartitionRules.replicas(image, target, partition.replicas());
    if (verdict.refused() || factorMayChange || target.size() == partition.target().size()) {
      return verdict;
    }
    return Verdict.of(
        ErrorCode.INVALID_REPLICATION_FACTOR,
        "The replication factor would change from %d to %d, which the request forbids.",
        partition.target().size(),
        target.size());
  }
}
