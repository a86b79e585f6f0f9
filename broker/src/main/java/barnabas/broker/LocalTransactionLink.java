package barnabas.broker;

import barnabas.coordinator.transaction.PartitionName;
import barnabas.coordinator.transaction.TransactionCoordinator;
import barnabas.coordinator.transaction.TransactionLink;
import barnabas.coordinator.transaction.Verification;
import barnabas.metadata.Topic;
import barnabas.replica.Marker;
import barnabas.replica.Partition;
import barnabas.replica.Verified;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The link to the partitions and coordinators of this broker. Owned by the sending loop.
final class LocalTransactionLink implements TransactionLink {
  private final Shard shard;
  private final TopicCoordinators<TransactionCoordinator> coordinators;

  /// Markers that wait for the end of the start: until then, the image may be an old one.
  private final List<Runnable> early = new ArrayList<>();

  private boolean upToDate;

  LocalTransactionLink(Shard shard, TopicCoordinators<TransactionCoordinator> coordinators) {
    this.shard = shard;
    this.coordinators = coordinators;
  }

  /// From now on, a partition that the image lacks is deleted.
  void upToDate() {
    upToDate = true;
    early.forEach(Runnable::run);
    early.clear();
  }

  @Override
  public void verify(Verification verification, Consumer<Verified> answer) {
    coordinators.ask(
        verification.transactionalId(),
        (coordinator, verified) -> coordinator.verify(verification, verified),
        TransactionCoordinator::refused,
        answer);
  }

  @Override
  public void mark(PartitionName name, Marker marker, Consumer<ErrorCode> answer) {
    if (!upToDate) {
      early.add(() -> mark(name, marker, answer));
      return;
    }
    Topic topic = shard.image().topic(name.topic());
    if (topic == null || name.index() >= topic.partitions().size()) {
      answer.accept(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return;
    }
    Shard owner = shard.owner(topic.id(), name.index());
    Consumer<ErrorCode> back = error -> owner.tell(shard, () -> answer.accept(error));
    shard.tell(
        owner,
        () -> {
          Partition partition = owner.partition(topic, name.index());
          if (partition == null) {
            back.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
          } else {
            partition.appendMarker(marker, back);
          }
        });
  }
}
