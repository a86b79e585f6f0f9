package barnabas.broker.api.group;

import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.READ;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.Login;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.Session;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.Features;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.List;

/// ConsumerGroupHeartbeat, key 68, versions 0 to 1: joins, keeps and leaves a group of the consumer
/// protocol (KIP-848).
///
/// - 1 adds regular expressions, and members generate their own ids (KIP-1082).
///
/// Needs `group.version` 1, the default.
record ConsumerGroupHeartbeatHandler(ApiContext apis, GroupCalls groups) implements Handler {

  @Override
  public void handle(RequestContext context) {
    short version = context.version();
    ConsumerGroupHeartbeatRequest request =
        ConsumerGroupHeartbeatRequest.read(context.body(), version);
    if (Features.level(apis.shard().image(), Features.GROUP_VERSION) == 0) {
      context.fail(
          ErrorCode.UNSUPPORTED_VERSION,
          "The consumer group protocol is disabled: the cluster's group.version is 0.");
      return;
    }
    if (context.refusedWithout(READ, Resource.group(request.groupId()))) {
      return;
    }
    List<String> topics = request.subscribedTopicNames();
    for (String topic : topics == null ? List.<String>of() : topics) {
      if (context.refusedWithout(DESCRIBE, Resource.topic(topic))) {
        return;
      }
    }
    Session session = context.session();
    String principal =
        context.authorizer().enforcesAcls() ? Login.identity(context.session()).encode() : "";
    ClientIdentity client = new ClientIdentity(context.clientId(), session.clientHost(), principal);
    groups.<ConsumerGroupHeartbeatResponse>ask(
        context,
        request.groupId(),
        (coordinator, answer) -> coordinator.consumerHeartbeat(request, version, client, answer),
        error -> ConsumerGroupHeartbeatResponse.DEFAULT.withErrorCode(error.code()),
        context::answer);
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ConsumerGroupHeartbeatResponse.DEFAULT
        .withErrorCode(error.code())
        .withErrorMessage(message);
  }
}
