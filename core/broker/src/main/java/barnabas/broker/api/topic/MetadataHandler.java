package barnabas.broker.api.topic;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.BrokerView;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.Permissions;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.CatchUp;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataRequest.MetadataRequestTopic;
import barnabas.wire.MetadataResponse;
import barnabas.wire.MetadataResponse.MetadataResponseBroker;
import barnabas.wire.MetadataResponse.MetadataResponseTopic;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// Metadata, key 3, versions 0 to 13: lists brokers, topics and partition leaders.
///
/// - 1 lets the topics be null, which means all (an empty list does in version 0), and returns the
///   controller, racks and which topics are internal.
/// - 2 returns the cluster's id.
/// - 4 says whether unknown topics may be created.
/// - 5 returns offline replicas.
/// - 6 may return LISTENER_NOT_FOUND; before, that is LEADER_NOT_AVAILABLE.
/// - 7 returns leader epochs (KIP-320).
/// - 8 asks for and returns authorized operations.
/// - 9 is flexible.
/// - 10 adds topic ids (KIP-516).
/// - 11 no longer asks for the cluster's authorized operations.
/// - 12 may ask by id alone.
/// - 13 has a top-level error (KIP-1102).
///
/// The addresses are the advertised ones of the listener that was asked. If the request creates a
/// topic, the answer waits until the topic is ready. A topic that a rule or a limit refuses is
/// unknown, so a producer waits for it.
record MetadataHandler(ApiContext apis, CatchUp catchUp) implements Handler {
  private static final int CREATE_TIMEOUT_MS = 30_000;
  private static final short FIRST_BY_ID_ALONE = 12;

  /// The work for a topic and its permissions, in the entries of [LargeRequests].
  private static final int TOPIC_ENTRIES = 4;

  @Override
  public void handle(RequestContext context) {
    ClusterImage image = apis.shard().image();
    boolean creates = apis.settings().autoCreateTopics();
    LargeRequests.compute(
        context,
        LargeRequests.entriesOfBody(context),
        client ->
            plan(
                MetadataRequest.read(context.body(), context.version()),
                context.version(),
                image,
                creates,
                client),
        plan -> serve(context, plan));
  }

  private void serve(RequestContext context, Plan plan) {
    if (!plan.valid()) {
      context.fail(ErrorCode.INVALID_REQUEST, "This version needs the names of topics.");
    } else if (plan.wanted().isEmpty()) {
      answer(context, plan, plan.entries());
    } else if (apis.shard().lacksHeapForPartitions()) {
      logRefusal(context, plan.wanted().getFirst().name(), "the heap is short");
      answer(context, plan, plan.entries());
    } else {
      apis.controller()
          .submit(
              context,
              new CreateTopics(plan.wanted(), false),
              CREATE_TIMEOUT_MS,
              answer -> {
                AdminAudit.createdOnDemand(context, answer);
                long entries = plan.entries();
                for (CreateTopics.Made made : answer.topics()) {
                  if (made.refusal().refused()) {
                    plan.refusals().put(made.name(), made.refusal().code());
                    if (made.refusal().code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                      logRefusal(context, made.name(), String.valueOf(made.refusal().message()));
                    }
                  } else {
                    entries += made.partitions();
                  }
                }
                answer(context, plan, entries);
              });
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    List<MetadataRequestTopic> topics = MetadataRequest.read(body, version).topics();
    return MetadataResponse.DEFAULT
        .withErrorCode(error.code())
        .withTopics(
            topics == null
                ? List.of()
                : topics.stream()
                    .map(
                        topic ->
                            MetadataResponseTopic.DEFAULT
                                .withErrorCode(error.code())
                                .withName(topic.name() == null ? "" : topic.name())
                                .withTopicId(topic.topicId()))
                    .toList());
  }

  /// The response has no place for the reason.
  private static void logRefusal(RequestContext context, String topic, String reason) {
    context.noteRefusal("topic " + topic + " is not created automatically: " + reason);
  }

  /// Callable on any thread.
  private static Plan plan(
      MetadataRequest request,
      short version,
      ClusterImage image,
      boolean creates,
      Permissions client) {
    List<MetadataRequestTopic> named = request.topics();
    if (named == null || (version == 0 && named.isEmpty())) {
      long entries = image.partitionCount() + (long) TOPIC_ENTRIES * image.topics().size();
      return new Plan(request.withTopics(null), true, entries, List.of(), Map.of());
    }
    if (version < FIRST_BY_ID_ALONE && namesById(named)) {
      return new Plan(request, false, 0, List.of(), Map.of());
    }
    List<MetadataRequestTopic> asked = List.copyOf(new LinkedHashSet<>(named));
    long entries = 0;
    List<CreateTopics.Wanted> wanted = new ArrayList<>();
    Map<String, ErrorCode> refusals = new HashMap<>();
    for (MetadataRequestTopic topic : asked) {
      Topic known = MetadataTopics.find(image, topic);
      entries += TOPIC_ENTRIES + (known == null ? 0 : known.partitions().size());
      String name = topic.topicId().isZero() ? topic.name() : null;
      if (known != null || name == null || !creates || !isCreatable(request, name)) {
        continue;
      }
      if (client.may(DESCRIBE, Resource.topic(name)) && Authorizations.mayCreate(client, name)) {
        wanted.add(CreateTopics.Wanted.withDefaults(name));
      } else {
        refusals.put(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      }
    }
    return new Plan(request.withTopics(asked), true, entries, wanted, refusals);
  }

  private static boolean namesById(List<MetadataRequestTopic> asked) {
    return asked.stream().anyMatch(topic -> topic.name() == null || !topic.topicId().isZero());
  }

  private static boolean isCreatable(MetadataRequest request, String name) {
    return request.allowAutoTopicCreation()
        && TopicNames.fault(name) == null
        && !name.equals(TopicNames.CLUSTER_METADATA);
  }

  /// Clients get metadata from whichever broker they are connected to. So an isolated broker omits
  /// itself for a client that it has just redirected, or that client would return forever.
  private BrokerView view(RequestContext context) {
    BrokerView view = BrokerView.of(apis.shard(), context);
    return context.session().redirects().isTurnedAway() && catchUp.isOverdue()
        ? view.hiding(apis.brokerId())
        : view;
  }

  private void answer(RequestContext context, Plan plan, long entries) {
    BrokerView view = view(context);
    if (view.hiddenId() == apis.brokerId()) {
      // librdkafka turns to another broker only when it has lost its connection.
      context.closeAfterAnswer();
    } else {
      context.session().redirects().turnedAway(false);
    }
    MetadataRequest request = plan.request();
    MetadataResponse cluster = withoutTopics(context, request, view);
    var topics =
        new MetadataTopics(view, context.version(), request.includeTopicAuthorizedOperations());
    List<MetadataRequestTopic> asked = request.topics();
    LargeRequests.answer(
        context,
        entries,
        client ->
            cluster.withTopics(
                asked == null ? topics.all(client) : topics.named(client, asked, plan.refusals())));
  }

  private MetadataResponse withoutTopics(
      RequestContext context, MetadataRequest request, BrokerView view) {
    List<MetadataResponseBroker> brokers = new ArrayList<>();
    for (BrokerView.Entry broker : view.usable(apis.brokerId())) {
      brokers.add(
          new MetadataResponseBroker(broker.id(), broker.host(), broker.port(), broker.rack()));
    }
    return MetadataResponse.DEFAULT
        .withBrokers(brokers)
        .withClusterId(view.image().clusterId())
        .withControllerId(view.controllerId(catchUp.controllerId(), apis.brokerId()))
        .withClusterAuthorizedOperations(
            request.includeClusterAuthorizedOperations()
                ? Authorizations.onCluster(context)
                : Authorizations.NOT_ASKED);
  }

  /// A decoded request, and what it takes to answer it.
  ///
  /// @param request with each topic once; with null for all
  /// @param valid whether its version can name topics in that way
  /// @param entries the work of the response
  /// @param wanted the topics to create first
  /// @param refusals why topics are not created, by name
  private record Plan(
      MetadataRequest request,
      boolean valid,
      long entries,
      List<CreateTopics.Wanted> wanted,
      Map<String, ErrorCode> refusals) {}
}
