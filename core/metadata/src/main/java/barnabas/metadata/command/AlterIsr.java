package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A leader's request to change the ISRs of its partitions. The response has an error code for each
/// change, in order.
///
/// An accepted change always raises the partition epoch, so a request with an unchanged ISR fences
/// all earlier requests. It is not repeatable: the rejection of a retry would not prove that the
/// first attempt has no effect.
public record AlterIsr(int brokerId, long brokerEpoch, List<Change> changes)
    implements Command<List<ErrorCode>> {
  public AlterIsr {
    changes = List.copyOf(changes);
  }

  /// The new ISR of a partition, and the state that the leader decided on.
  public record Change(PartitionId id, int leaderEpoch, int partitionEpoch, List<Member> isr) {
    public Change {
      isr = List.copyOf(isr);
    }
  }

  /// A replica, and the process that the leader saw catch up (KIP-903).
  public record Member(int brokerId, long brokerEpoch) {}

  @Override
  public Decision<List<ErrorCode>> decide(Situation situation) {
    if (!situation.image().isRegistered(brokerId, brokerEpoch)) {
      return Decision.nothing(refused(Verdict.staleBroker(brokerId, brokerEpoch)));
    }
    Elections elections = new Elections(situation, List.of());
    List<ErrorCode> codes = new ArrayList<>();
    for (Change change : changes) {
      List<Integer> isr = change.isr().stream().map(Member::brokerId).toList();
      ErrorCode code = check(situation.image(), elections.partition(change.id()), change, isr);
      if (code == ErrorCode.NONE) {
        elections.change(change.id(), replicas -> replicas.alterIsr(isr));
      }
      codes.add(code);
    }
    return elections.decision(List.copyOf(codes), "broker " + brokerId + " changed the ISR");
  }

  @Override
  public List<ErrorCode> refused(Verdict refusal) {
    return Collections.nCopies(changes.size(), refusal.code());
  }

  @Override
  public boolean urgent() {
    return true;
  }

  private ErrorCode check(
      ClusterImage image, @Nullable PartitionState partition, Change change, List<Integer> isr) {
    if (partition == null) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    }
    if (partition.leader() != brokerId || partition.leaderEpoch() != change.leaderEpoch()) {
      return ErrorCode.FENCED_LEADER_EPOCH;
    }
    if (isOutdated(change, partition)) {
      return ErrorCode.INVALID_UPDATE_VERSION;
    }
    if (!isr.contains(brokerId)
        || !partition.replicas().containsAll(isr)
        || new TreeSet<>(isr).size() < isr.size()) {
      return ErrorCode.INVALID_REQUEST;
    }
    for (Member member : change.isr()) {
      // A member that restarts or is fenced leaves the ISR, which raises the partition epoch.
      boolean joins = !partition.isr().contains(member.brokerId());
      if (joins && (!image.isActive(member.brokerId()) || hasRestarted(image, member))) {
        return ErrorCode.INELIGIBLE_REPLICA;
      }
    }
    return ErrorCode.NONE;
  }

  private static boolean isOutdated(Change change, PartitionState partition) {
    return change.partitionEpoch() != partition.partitionEpoch();
  }

  private static boolean hasRestarted(ClusterImage image, Member member) {
    return !image.isRegistered(member.brokerId(), member.brokerEpoch());
  }
}
