package barnabas.broker.api.standby;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeStandbyRequest;
import barnabas.wire.DescribeStandbyResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// DescribeStandby, key 1710, version 0: tells whether the cluster is a primary or a standby (not
/// in Apache Kafka).
record DescribeStandbyHandler(Shard shard) implements Handler {

  @Override
  public void handle(RequestContext context) {
    var _ = DescribeStandbyRequest.read(context.body(), context.version());
    if (!context.refusedWithout(Operation.DESCRIBE, Resource.CLUSTER)) {
      context.answer(DescribeStandbyResponse.DEFAULT.withState(shard.settings().standby().text()));
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return new DescribeStandbyResponse(0, error.code(), message, "");
  }
}
