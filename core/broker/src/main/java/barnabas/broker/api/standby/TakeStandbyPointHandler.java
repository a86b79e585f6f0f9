package barnabas.broker.api.standby;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.broker.standby.PointAnswers;
import barnabas.broker.standby.PointQueries;
import barnabas.broker.standby.PointTaker;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.command.SetStandbyState;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.TakeStandbyPointRequest;
import barnabas.wire.TakeStandbyPointResponse;

/// TakeStandbyPoint, key 1712, version 0: finds end offsets of all partitions at which no
/// transaction is torn and no group is ahead of its records (not in Apache Kafka).
record TakeStandbyPointHandler(Shard shard, ControllerClient controller, PointQueries queries)
    implements Handler {

  @Override
  public void handle(RequestContext context) {
    var _ = TakeStandbyPointRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.CLUSTER_ACTION, Resource.CLUSTER)) {
      return;
    }
    Verdict level = Features.check(shard.image(), Features.STANDBY_LEVEL, "A standby cluster");
    if (level.refused()) {
      context.fail(level.code(), String.valueOf(level.message()));
    } else if (shard.settings().standby().id().isEmpty()
        && shard.image().brokers().get(shard.links().nodeId()) instanceof Broker self) {
      // The first point gives the cluster its id. If another broker is faster, its id counts.
      StandbyState none = StandbyState.NONE;
      StandbyState first = none.next(none.role(), self.incarnationId().toString(), none.source());
      controller.submit(
          context,
          new SetStandbyState(first.text(), 0, 0, false),
          PointQueries.TIMEOUT_MS,
          _ -> take(context));
    } else {
      take(context);
    }
  }

  private void take(RequestContext context) {
    new PointTaker(shard, queries, answers -> context.step(() -> confirm(context, answers)))
        .start();
  }

  private void confirm(RequestContext context, PointAnswers answers) {
    controller.submit(
        context,
        new ReadIndex(),
        PointQueries.TIMEOUT_MS,
        verdict -> {
          if (verdict.refused()) {
            context.fail(verdict.code(), String.valueOf(verdict.message()));
            return;
          }
          ClusterImage image = shard.image();
          long index = shard.imageIndex();
          LargeRequests.answer(context, answers.starts().size(), _ -> answers.point(image, index));
        });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return TakeStandbyPointResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
