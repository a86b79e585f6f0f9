package barnabas.broker.api.share;

import barnabas.broker.api.common.Handler;
import barnabas.broker.api.group.GroupCalls;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.share.ShareMembers;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.ShareGroupHeartbeatRequest;
import barnabas.wire.ShareGroupHeartbeatResponse;
import java.util.List;

/// ShareGroupHeartbeat, key 76, version 1: joins, keeps and leaves a share group (KIP-932).
///
/// A member is assigned all partitions of a topic with up to 16, and at least 16 of a larger one.
record ShareGroupHeartbeatHandler(GroupCalls groups) implements Handler {
  @Override
  public void handle(RequestContext context) {
    var request = ShareGroupHeartbeatRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.READ, Resource.group(request.groupId()))) {
      return;
    }
    List<String> topics = request.subscribedTopicNames();
    for (String topic : topics == null ? List.<String>of() : topics) {
      if (context.refusedWithout(Operation.DESCRIBE, Resource.topic(topic))) {
        return;
      }
    }
    var client = new ClientIdentity(context.clientId(), context.session().clientHost());
    groups.<ShareGroupHeartbeatResponse>ask(
        context,
        request.groupId(),
        (coordinator, answer) -> coordinator.shareMembers().heartbeat(request, client, answer),
        ShareMembers::refused,
        context::answer);
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ShareMembers.refused(error).withErrorMessage(message);
  }
}
