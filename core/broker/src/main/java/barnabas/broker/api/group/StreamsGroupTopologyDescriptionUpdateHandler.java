package barnabas.broker.api.group;

import static barnabas.metadata.acl.Operation.READ;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.streams.StreamsDescriptions;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateRequest;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateResponse;

/// StreamsGroupTopologyDescriptionUpdate, key 93, version 0: stores the description of a streams
/// group's topology (KIP-1331).
///
/// The description is stored with the group; Apache Kafka needs a plugin for it.
record StreamsGroupTopologyDescriptionUpdateHandler(ApiContext apis, GroupCalls groups)
    implements Handler {

  @Override
  public void handle(RequestContext context) {
    var request =
        StreamsGroupTopologyDescriptionUpdateRequest.read(context.body(), context.version());
    if (Features.level(apis.shard().image(), Features.STREAMS_VERSION) == 0) {
      context.fail(ErrorCode.UNSUPPORTED_VERSION, StreamsGroupHeartbeatHandler.DISABLED);
    } else if (!context.refusedWithout(READ, Resource.group(request.groupId()))) {
      groups.<StreamsGroupTopologyDescriptionUpdateResponse>ask(
          context,
          request.groupId(),
          (coordinator, answer) -> coordinator.streamsDescriptions().update(request, answer),
          StreamsDescriptions::updated,
          context::answer);
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return StreamsDescriptions.updated(error).withErrorMessage(message);
  }
}
