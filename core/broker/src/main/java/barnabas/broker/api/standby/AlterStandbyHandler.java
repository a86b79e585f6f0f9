package barnabas.broker.api.standby;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.SetStandbyState;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.AlterStandbyRequest;
import barnabas.wire.AlterStandbyResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// AlterStandby, key 1711, version 0: changes the cluster's role, and fences the command that has
/// acted for the cluster so far (not in Apache Kafka).
record AlterStandbyHandler(Shard shard, ControllerClient controller) implements Handler {

  private static final int TIMEOUT_MS = 5_000;

  @Override
  public void handle(RequestContext context) {
    var request = AlterStandbyRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.ALTER, Resource.CLUSTER)) {
      return;
    }
    // A controller of an earlier release does not know the command.
    Verdict refusal = Features.check(shard.image(), Features.STANDBY_LEVEL, "A standby cluster");
    if (refusal.refused()) {
      answer(context, refusal);
      return;
    }
    try {
      String state = StandbyState.parse(request.state()).text();
      controller.submit(
          context,
          new SetStandbyState(
              state, shard.loop().wallMs(), request.sourceLeaderEpoch(), request.validateOnly()),
          TIMEOUT_MS,
          verdict -> answer(context, verdict));
    } catch (IllegalArgumentException e) {
      context.fail(ErrorCode.INVALID_REQUEST, "The state is malformed: " + e.getMessage());
    }
  }

  private static void answer(RequestContext context, Verdict verdict) {
    context.answer(
        new AlterStandbyResponse(
            0, verdict.code().code(), verdict.message(), context.session().principal().toString()));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return new AlterStandbyResponse(0, error.code(), message, "");
  }
}
