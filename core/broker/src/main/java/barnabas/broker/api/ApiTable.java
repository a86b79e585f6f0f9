package barnabas.broker.api;

import barnabas.broker.api.access.AccessApis;
import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.cluster.ClusterApis;
import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.Handlers;
import barnabas.broker.api.config.ConfigApis;
import barnabas.broker.api.group.GroupApis;
import barnabas.broker.api.records.RecordApis;
import barnabas.broker.api.share.ShareApis;
import barnabas.broker.api.standby.StandbyApis;
import barnabas.broker.api.standby.StandbyGate;
import barnabas.broker.api.telemetry.TelemetryApis;
import barnabas.broker.api.topic.TopicApis;
import barnabas.broker.api.transaction.TransactionApis;
import barnabas.broker.session.DecodedRequests;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.RequestDispatcher;
import barnabas.broker.shard.BugReporter;
import barnabas.broker.shard.CatchUp;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.metadata.Metadata;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.world.HeapBudget;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Dispatches each request to the handler of its API, and turns a handler's exception into an error
/// response. Each API package registers its own handlers. Owned by its loop.
public final class ApiTable implements RequestDispatcher {
  private static final String MESSAGE =
      "The server hit an unexpected error while processing the request.";

  /// Without an active controller, a controller then responds with the metadata that it has.
  private static final int CATCH_UP_MS_MAX = 1_000;

  /// The strings of one request may have this part of the heap. Responses often repeat them.
  private static final int TEXT_DIVISOR = 32;

  private final Handlers handlers = new Handlers();
  private final ApiVersionsHandler versions;
  private final BugReporter bugs;
  private final ConfigCatalogue catalogue;
  private final ControllerClient controller;

  /// Null on a controller listener.
  private final @Nullable CatchUp catchUp;

  /// Null on a controller listener, which takes only small requests.
  private final @Nullable Shard shard;

  /// The APIs of a broker listener.
  public ApiTable(ApiContext apis) {
    this(
        apis.admin(),
        apis.shard()::imageIndex,
        apis.shard().bugs(),
        apis.shard(),
        new CatchUp(apis.shard(), apis.controller()));
    CatchUp brokerCatchUp = Objects.requireNonNull(catchUp);
    RecordApis.registerOnBroker(handlers, apis, brokerCatchUp);
    TopicApis.registerOnBroker(handlers, apis, brokerCatchUp);
    GroupApis.registerOnBroker(handlers, apis);
    ShareApis.registerOnBroker(handlers, apis);
    TransactionApis.registerOnBroker(handlers, apis);
    ClusterApis.registerOnBroker(handlers, apis, brokerCatchUp);
    TelemetryApis.registerOnBroker(handlers, apis);
    StandbyApis.registerOnBroker(handlers, apis);
  }

  /// The APIs of a controller listener, on the quorum's loop (KIP-919).
  public ApiTable(AdminContext apis, Metadata metadata, BugReporter bugs) {
    this(apis, metadata::index, bugs, null, null);
    ClusterApis.registerOnController(handlers, apis);
  }

  /// The APIs that are the same on broker and controller listeners.
  private ApiTable(
      AdminContext apis,
      LongSupplier imageIndex,
      BugReporter bugs,
      @Nullable Shard shard,
      @Nullable CatchUp catchUp) {
    this.shard = shard;
    this.bugs = bugs;
    this.catchUp = catchUp;
    catalogue = apis.configs().catalogue();
    controller = apis.controller();
    versions = new ApiVersionsHandler(apis.configs(), apis.images(), imageIndex, handlers.keys());
    handlers.add(ApiKey.API_VERSIONS, versions);
    AccessApis.registerOnBoth(handlers, apis, catchUp);
    ConfigApis.registerOnBoth(handlers, apis);
    ClusterApis.registerOnBoth(handlers, apis);
  }

  @Override
  public void handle(RequestContext context) {
    Handler handler = handlers.of(context.key());
    if (handler == null || !context.key().serves(context.version())) {
      refuse(context);
    } else if (handlers.needsCatchUp(context.key()) && catchUp != null && catchUp.isNeeded()) {
      catchUp.beforeDescribing(() -> context.step(() -> serve(handler, context)));
    } else if (handlers.needsCatchUp(context.key()) && catchUp == null) {
      controller.submit(context, new ReadIndex(), CATCH_UP_MS_MAX, _ -> serve(handler, context));
    } else {
      serve(handler, context);
    }
  }

  private void serve(Handler handler, RequestContext context) {
    DecodedRequests memory = shard == null ? null : shard.decodedRequests(context.key());
    if (memory == null || memory.admits(context)) {
      start(handler, context, memory);
    } else {
      memory.await(context, () -> start(handler, context, memory));
    }
  }

  private void start(Handler handler, RequestContext context, @Nullable DecodedRequests memory) {
    if (shard != null) {
      HeapBudget heap = shard.heap();
      context
          .body()
          .limit(heap.bytesOfOne(HeapBudget.Share.ONE_REQUEST), heap.heapBytes() / TEXT_DIVISOR);
    }
    try {
      AdminAudit.watch(context, catalogue);
      if (shard != null && StandbyGate.refuses(context, shard.settings().standby())) {
        return;
      }
      handler.handle(context);
      if (memory != null) {
        memory.count(context);
      }
    } catch (MalformedMessageException malformed) {
      context.refuse(String.valueOf(malformed.getMessage()));
    } catch (RuntimeException bug) {
      failed(context, bug);
    }
  }

  /// Sends an error before closing, so that the client does not retry forever.
  @Override
  public void failed(RequestContext context, RuntimeException bug) {
    bugs.report("serving " + context.describe(), bug);
    ResponseMessage answer =
        context.isAnswered() ? null : errorAnswer(context, ErrorCode.UNKNOWN_SERVER_ERROR, MESSAGE);
    if (answer == null) {
      context.close("internal error");
    } else {
      context.answerLast(answer);
    }
  }

  @Override
  public void refuse(RequestContext context, ErrorCode error, String message) {
    ResponseMessage answer = errorAnswer(context, error, message);
    if (answer == null) {
      context.close(message);
    } else {
      context.answer(answer);
    }
  }

  private @Nullable ResponseMessage errorAnswer(
      RequestContext context, ErrorCode error, String message) {
    Handler handler = handlers.of(context.key());
    Reader body = context.bodyAgain();
    if (handler == null || body == null) {
      return null;
    }
    try {
      return handler.failure(body, context.version(), error, message);
    } catch (RuntimeException bug) {
      bugs.report("answering with an error " + context.describe(), bug);
      return null;
    }
  }

  private void refuse(RequestContext context) {
    if (context.key() == ApiKey.API_VERSIONS) {
      versions.refuseVersion(context);
    } else {
      context.refuse("this API version is not supported");
    }
  }
}
