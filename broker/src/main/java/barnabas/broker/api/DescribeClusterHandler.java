package barnabas.broker.api;

import barnabas.broker.CatchUp;
import barnabas.broker.session.RequestContext;
import barnabas.wire.DescribeClusterRequest;
import barnabas.wire.DescribeClusterResponse;
import barnabas.wire.DescribeClusterResponse.DescribeClusterBroker;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;

/// DescribeCluster, key 60, versions 0 to 2: describes the cluster and its brokers.
///
/// - 1 says whether brokers or controllers are asked (KIP-919).
/// - 2 can ask for fenced brokers and answers which are (KIP-1073).
///
/// Requests for controllers are refused on a broker's listener.
final class DescribeClusterHandler implements Handler {
  private static final byte BROKERS = 1;
  private static final byte CONTROLLERS = 2;

  private final ApiParts parts;
  private final CatchUp catchUp;

  DescribeClusterHandler(ApiParts parts, CatchUp catchUp) {
    this.parts = parts;
    this.catchUp = catchUp;
  }

  @Override
  public void handle(RequestContext context) {
    DescribeClusterRequest request = DescribeClusterRequest.read(context.body(), context.version());
    switch (request.endpointType()) {
      case BROKERS -> context.answer(described(context, request));
      case CONTROLLERS ->
          context.answer(
              refused(
                  ErrorCode.MISMATCHED_ENDPOINT_TYPE,
                  "This listener is a broker's, not a controller's."));
      default ->
          context.answer(
              refused(
                  ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
                  "There are no endpoints of type " + request.endpointType() + "."));
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return refused(error, message);
  }

  private DescribeClusterResponse described(
      RequestContext context, DescribeClusterRequest request) {
    BrokerView view = BrokerView.of(parts.shard(), context);
    List<DescribeClusterBroker> brokers = new ArrayList<>();
    for (BrokerView.Entry broker :
        request.includeFencedBrokers() ? view.registered() : view.usable(parts.brokerId())) {
      brokers.add(
          new DescribeClusterBroker(
              broker.id(),
              broker.host(),
              broker.port(),
              broker.rack(),
              broker.fenced(),
              List.of()));
    }
    return DescribeClusterResponse.DEFAULT
        .withEndpointType(BROKERS)
        .withClusterId(view.image().clusterId())
        .withControllerId(view.controllerId(catchUp.controllerId(), parts.brokerId()))
        .withBrokers(brokers)
        .withClusterAuthorizedOperations(
            request.includeClusterAuthorizedOperations()
                ? Operations.onCluster(context)
                : Operations.NOT_ASKED);
  }

  private static DescribeClusterResponse refused(ErrorCode error, String words) {
    return DescribeClusterResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(words);
  }
}
