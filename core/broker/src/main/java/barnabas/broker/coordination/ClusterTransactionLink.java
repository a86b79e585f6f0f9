package barnabas.broker.coordination;

import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.MarkerWritten;
import barnabas.broker.peer.TransactionVerified;
import barnabas.broker.peer.VerifyTransaction;
import barnabas.broker.peer.WriteMarker;
import barnabas.broker.shard.BrokerCalls;
import barnabas.broker.shard.CatchUp;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.transaction.MarkerDestination;
import barnabas.coordinator.transaction.PartitionName;
import barnabas.coordinator.transaction.TransactionCoordinator;
import barnabas.coordinator.transaction.TransactionLink;
import barnabas.coordinator.transaction.Verification;
import barnabas.link.Service;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.replica.model.Marker;
import barnabas.replica.model.Verified;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.function.Consumer;

/// Carries transaction markers and verifications between the coordinators and partitions of all
/// brokers. Owned by its loop.
///
/// A message takes effect only once the receiver has all metadata that the sender had. So a
/// coordinator knows each partition of its transactions, and a partition that has received a marker
/// never asks a coordinator that was replaced before that marker (ADR 13).
final class ClusterTransactionLink implements TransactionLink {
  private static final long TIMEOUT_MS = 10_000;

  private final Shard shard;
  private final int brokerId;
  private final LocalTransactionLink local;
  private final CatchUp catchUp;
  private final BrokerCalls calls;

  ClusterTransactionLink(LocalTransactionLink local, ControllerClient controller) {
    this.shard = local.shard();
    this.brokerId = shard.links().nodeId();
    this.local = local;
    this.catchUp = new CatchUp(shard, controller);
    this.calls = new BrokerCalls(shard, Service.TRANSACTIONS, TIMEOUT_MS);
    BrokerCalls.serve(shard, Service.TRANSACTIONS, this::called);
  }

  @Override
  public void verify(Verification verification, Consumer<Verified> answer) {
    PartitionState partition = local.coordinators().stateOf(verification.transactionalId());
    if (partition == null || partition.leader() == brokerId) {
      local.verify(verification, answer);
      return;
    }
    calls.call(
        partition.leader(),
        message(verification),
        TransactionVerified.class,
        given -> answer.accept(verified(given)),
        () -> answer.accept(TransactionCoordinator.refused(ErrorCode.NOT_COORDINATOR)));
  }

  @Override
  public void mark(MarkerDestination destination, Marker marker, Consumer<ErrorCode> answer) {
    if (destination.leaderId() == brokerId) {
      local.mark(destination, marker, answer);
      return;
    }
    calls.call(
        destination.leaderId(),
        message(destination, marker),
        MarkerWritten.class,
        given -> answer.accept(ErrorCode.of(given.errorCode())),
        () -> answer.accept(ErrorCode.LEADER_NOT_AVAILABLE));
  }

  private void called(BrokerMessage message, Consumer<BrokerMessage> answer) {
    if (message instanceof WriteMarker asked) {
      take(asked, error -> answer.accept(new MarkerWritten(error.code())));
    } else if (message instanceof VerifyTransaction asked) {
      take(asked, verified -> answer.accept(message(verified)));
    } else {
      throw BrokerCalls.misplaced(message);
    }
  }

  private void take(WriteMarker asked, Consumer<ErrorCode> answer) {
    if (asked.producerId() < 0 || asked.producerEpoch() < 0 || asked.leaderEpoch() < 0) {
      throw BrokerCalls.misplaced(asked);
    }
    PartitionId partition = new PartitionId(asked.topicId(), asked.partition());
    catchUp.reach(
        asked.imageIndex(),
        reached -> {
          if (reached && shard.image().partition(partition) != null) {
            local.mark(
                new MarkerDestination(partition, brokerId, asked.leaderEpoch()),
                marker(asked),
                answer);
          } else {
            answer.accept(ErrorCode.UNKNOWN_LEADER_EPOCH);
          }
        });
  }

  private void take(VerifyTransaction asked, Consumer<Verified> answer) {
    if (asked.partitions().stream().anyMatch(each -> each.index() < 0)) {
      throw BrokerCalls.misplaced(asked);
    }
    catchUp.reach(
        asked.imageIndex(),
        reached -> {
          if (reached) {
            local.verify(verification(asked), answer);
          } else {
            answer.accept(TransactionCoordinator.refused(ErrorCode.NOT_COORDINATOR));
          }
        });
  }

  private WriteMarker message(MarkerDestination destination, Marker marker) {
    return new WriteMarker(
        shard.imageIndex(),
        destination.partition().topicId(),
        destination.partition().index(),
        destination.leaderEpoch(),
        marker.producerId(),
        marker.producerEpoch(),
        marker.committed(),
        marker.coordinatorEpoch(),
        marker.raisesEpoch(),
        marker.decidedAt(),
        marker.decidedMs());
  }

  private VerifyTransaction message(Verification verification) {
    assert verification.kind() != Verification.Kind.ADD
        : "a broker must not send a client's request to add partitions";
    return new VerifyTransaction(
        shard.imageIndex(),
        verification.transactionalId(),
        verification.producer().id(),
        verification.producer().epoch(),
        verification.kind() == Verification.Kind.JOIN,
        verification.partitions().stream()
            .map(each -> new VerifyTransaction.Member(each.topic(), each.index()))
            .toList());
  }

  private static TransactionVerified message(Verified verified) {
    Refusal refusal = verified.refusal();
    ErrorCode error = refusal == null ? ErrorCode.NONE : refusal.code();
    return new TransactionVerified(error.code(), verified.at());
  }

  private static Marker marker(WriteMarker message) {
    return new Marker(
        message.producerId(),
        message.producerEpoch(),
        message.committed(),
        message.coordinatorEpoch(),
        message.raisesEpoch(),
        message.decidedAt(),
        message.decidedMs());
  }

  private static Verification verification(VerifyTransaction message) {
    return new Verification(
        message.transactionalId(),
        new ProducerIdentity(message.producerId(), message.producerEpoch()),
        message.joins() ? Verification.Kind.JOIN : Verification.Kind.VERIFY,
        message.partitions().stream()
            .map(each -> new PartitionName(each.topic(), each.index()))
            .toList());
  }

  private static Verified verified(TransactionVerified message) {
    ErrorCode error = ErrorCode.of(message.errorCode());
    return error == ErrorCode.NONE
        ? new Verified(null, message.at())
        : TransactionCoordinator.refused(error);
  }
}
