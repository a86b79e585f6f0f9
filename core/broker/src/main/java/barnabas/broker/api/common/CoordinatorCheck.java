package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.CatchUp;
import barnabas.coordinator.GroupCoordinator;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.ResponseMessage;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Confirms that a group coordinator is still the leader, so that a replaced one does not answer
/// from stale state. Owned by the calling loop.
///
/// The quorum confirms the leadership. While there is no quorum, the partition's replicas do.
public final class CoordinatorCheck {
  private static final long LEASE_NANOS = GroupCoordinator.LEASE_MS * 1_000_000L;

  /// These make a member give up its partitions, or a producer its transaction.
  private static final Set<ErrorCode> EXPELLING =
      EnumSet.of(
          ErrorCode.UNKNOWN_MEMBER_ID,
          ErrorCode.ILLEGAL_GENERATION,
          ErrorCode.FENCED_INSTANCE_ID,
          ErrorCode.FENCED_MEMBER_EPOCH,
          ErrorCode.STALE_MEMBER_EPOCH,
          ErrorCode.UNRELEASED_INSTANCE_ID,
          ErrorCode.GROUP_ID_NOT_FOUND);

  private final ApiContext apis;
  private final CatchUp catchUp;

  /// When the last confirmation began, for each partition of `__consumer_offsets`.
  private final Map<PartitionId, Long> confirmedNanos = new HashMap<>();

  public CoordinatorCheck(ApiContext apis) {
    this.apis = apis;
    this.catchUp = new CatchUp(apis.shard(), apis.controller());
  }

  /// Passes a coordinator's answer on, after a confirmation if it needs one.
  ///
  /// @param refused makes the answer in its place if none can be had
  public <A> void pass(
      RequestContext context,
      String groupId,
      A given,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    if (mayBeDeposed(groupId) && (expels(given) || isDue(context.key(), groupId))) {
      confirm(
          context,
          groupId,
          doubt -> answer.accept(doubt == ErrorCode.NONE ? given : refused.apply(doubt)));
    } else {
      answer.accept(given);
    }
  }

  /// @param then receives NONE if no other broker was the coordinator at the time of this call
  public void confirm(RequestContext context, String groupId, Consumer<ErrorCode> then) {
    PartitionId partition = apis.groups().partitionOf(groupId);
    if (partition == null || !mayBeDeposed(groupId)) {
      then.accept(ErrorCode.NONE);
      return;
    }
    long beganNanos = apis.shard().loop().nanos();
    Consumer<ErrorCode> done =
        doubt -> {
          if (doubt == ErrorCode.NONE) {
            confirmedNanos.put(partition, beganNanos);
          }
          context.step(() -> then.accept(doubt));
        };
    catchUp.then(
        upToDate -> {
          if (upToDate) {
            done.accept(isElected(groupId) ? ErrorCode.NONE : ErrorCode.NOT_COORDINATOR);
          } else {
            apis.groups().ask(groupId, GroupCoordinator::confirm, error -> error, done);
          }
        });
  }

  private boolean mayBeDeposed(String groupId) {
    PartitionState partition = apis.groups().stateOf(groupId);
    return partition != null && partition.replicas().size() > 1;
  }

  private boolean isElected(String groupId) {
    PartitionState partition = apis.groups().stateOf(groupId);
    return partition != null && partition.leader() == apis.brokerId();
  }

  private static boolean expels(Object answer) {
    Set<ErrorCode> errors = EnumSet.noneOf(ErrorCode.class);
    if (answer instanceof ResponseMessage response) {
      response.errors(code -> errors.add(ErrorCode.of(code)));
    }
    return !Collections.disjoint(errors, EXPELLING);
  }

  /// Members that only send heartbeats would else read on beside their successors.
  private boolean isDue(ApiKey key, String groupId) {
    if (key != ApiKey.HEARTBEAT
        && key != ApiKey.CONSUMER_GROUP_HEARTBEAT
        && key != ApiKey.STREAMS_GROUP_HEARTBEAT) {
      return false;
    }
    Long lastNanos = confirmedNanos.get(apis.groups().partitionOf(groupId));
    return lastNanos == null || apis.shard().loop().nanos() - lastNanos > LEASE_NANOS;
  }
}
