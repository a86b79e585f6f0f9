package barnabas.coordinator.classic;

import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.GroupIds;
import barnabas.wire.ErrorCode;
import barnabas.wire.HeartbeatRequest;
import barnabas.wire.HeartbeatResponse;
import java.util.function.Consumer;

/// Handles Heartbeat: extends the member's session, and notifies it of a rebalance. Owned by the
/// coordinator's loop.
public final class Heartbeat {
  private final CoordinatorContext context;
  private final ClassicGroups groups;

  public Heartbeat(CoordinatorContext context, ClassicGroups groups) {
    this.context = context;
    this.groups = groups;
  }

  public void heartbeat(HeartbeatRequest request, Consumer<HeartbeatResponse> answer) {
    if (!GroupIds.isValid(request.groupId())) {
      context.answer(answer, response(ErrorCode.INVALID_GROUP_ID), Heartbeat::response);
      return;
    }
    LiveGroup group = groups.group(request.groupId());
    ErrorCode refusal =
        groups.refusal(
            group, request.memberId(), request.groupInstanceId(), request.generationId());
    if (group == null || refusal != ErrorCode.NONE) {
      context.answer(answer, response(refusal), Heartbeat::response);
      return;
    }
    group.knownMember(request.memberId()).touch();
    ErrorCode code = group.isRebalancing() ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
    groups.answer(group, answer, response(code), Heartbeat::response);
  }

  public static HeartbeatResponse response(ErrorCode code) {
    return HeartbeatResponse.DEFAULT.withErrorCode(code.code());
  }
}
