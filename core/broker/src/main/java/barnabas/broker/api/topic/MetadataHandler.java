package barnabas.broker.api.topic;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.BrokerView;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.CatchUp;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataRequest.MetadataRequestTopic;
import barnabas.wire.MetadataResponse;
import barnabas.wire.MetadataResponse.MetadataResponseBroker;
import barnabas.wire.MetadataResponse.MetadataResponsePartition;
import barnabas.wire.MetadataResponse.MetadataResponseTopic;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
/// topic, the answer waits until the topic is ready.
record MetadataHandler(ApiContext apis, CatchUp catchUp) implements Handler {
  private static final int CREATE_TIMEOUT_MS = 30_000;
  private static final short LISTENER_ERROR_SINCE = 6;
  private static final short FIRST_BY_ID_ALONE = 12;

  @Override
  public void handle(RequestContext context) {
    MetadataRequest request = MetadataRequest.read(context.body(), context.version());
    if (context.version() < FIRST_BY_ID_ALONE && namesById(request)) {
      context.fail(ErrorCode.INVALID_REQUEST, "This version needs the names of topics.");
      return;
    }
    List<MetadataRequestTopic> asked = distinct(request.topics());
    if (asked == null || (context.version() == 0 && asked.isEmpty())) {
      answer(context, response(context, request, all(context, request)));
      return;
    }
    boolean create = request.allowAutoTopicCreation() && apis.settings().autoCreateTopics();
    List<CreateTopics.Wanted> wanted = new ArrayList<>();
    Map<String, ErrorCode> refusals = new HashMap<>();
    for (String name : create ? missing(asked) : Set.<String>of()) {
      if (context.may(DESCRIBE, Resource.topic(name)) && Authorizations.mayCreate(context, name)) {
        wanted.add(CreateTopics.Wanted.withDefaults(name));
      } else {
        refusals.put(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      }
    }
    if (wanted.isEmpty()) {
      answer(context, response(context, request, named(context, asked, request, refusals)));
      return;
    }
    apis.controller()
        .submit(
            context,
            new CreateTopics(wanted, false),
            CREATE_TIMEOUT_MS,
            answer -> {
              AdminAudit.createdOnDemand(context, answer);
              refusals.putAll(refusals(answer));
              answer(context, response(context, request, named(context, asked, request, refusals)));
            });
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

  private static boolean namesById(MetadataRequest request) {
    List<MetadataRequestTopic> asked = request.topics();
    return asked != null
        && asked.stream().anyMatch(topic -> topic.name() == null || !topic.topicId().isZero());
  }

  /// The topics asked for, each once.
  private static @Nullable List<MetadataRequestTopic> distinct(
      @Nullable List<MetadataRequestTopic> asked) {
    return asked == null ? null : List.copyOf(new LinkedHashSet<>(asked));
  }

  private Set<String> missing(List<MetadataRequestTopic> asked) {
    Set<String> missing = new LinkedHashSet<>();
    for (MetadataRequestTopic topic : asked) {
      String name = topic.name();
      if (name != null
          && topic.topicId().isZero()
          && TopicNames.fault(name) == null
          && !name.equals(TopicNames.CLUSTER_METADATA)
          && apis.shard().image().topic(name) == null) {
        missing.add(name);
      }
    }
    return missing;
  }

  private static Map<String, ErrorCode> refusals(CreateTopics.Answer answer) {
    Map<String, ErrorCode> refusals = new HashMap<>();
    for (CreateTopics.Made made : answer.topics()) {
      if (made.refusal().refused()) {
        refusals.put(made.name(), made.refusal().code());
      }
    }
    return refusals;
  }

  private List<MetadataResponseTopic> all(RequestContext context, MetadataRequest request) {
    List<MetadataResponseTopic> topics = new ArrayList<>();
    for (Topic topic : apis.shard().image().topics().values()) {
      if (context.may(DESCRIBE, Resource.topic(topic.name()))) {
        topics.add(described(context, topic, request));
      }
    }
    return topics;
  }

  private List<MetadataResponseTopic> named(
      RequestContext context,
      List<MetadataRequestTopic> asked,
      MetadataRequest request,
      Map<String, ErrorCode> refusals) {
    ClusterImage image = apis.shard().image();
    List<MetadataResponseTopic> topics = new ArrayList<>(asked.size());
    for (MetadataRequestTopic topic : asked) {
      boolean byId = !topic.topicId().isZero();
      String name = topic.name();
      Topic known = byId ? image.topic(topic.topicId()) : name == null ? null : image.topic(name);
      String meant = known != null ? known.name() : byId ? null : name;
      boolean denied = meant != null && !context.allows(DESCRIBE, Resource.topic(meant));
      if (known != null && !denied) {
        topics.add(described(context, known, request));
      } else {
        ErrorCode error =
            denied ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : unknown(byId, name, refusals);
        topics.add(
            MetadataResponseTopic.DEFAULT
                .withErrorCode(error.code())
                .withName(byId ? null : name == null ? "" : name)
                .withTopicId(topic.topicId())
                .withTopicAuthorizedOperations(
                    meant == null || error == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                        ? Authorizations.NOT_ASKED
                        : operations(context, request, meant)));
      }
    }
    return topics;
  }

  private static ErrorCode unknown(
      boolean byId, @Nullable String name, Map<String, ErrorCode> refusals) {
    if (byId) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    }
    if (name == null || TopicNames.fault(name) != null) {
      return ErrorCode.INVALID_TOPIC_EXCEPTION;
    }
    ErrorCode refusal = refusals.getOrDefault(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return switch (refusal) {
      case TOPIC_ALREADY_EXISTS -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      case NOT_CONTROLLER, REQUEST_TIMED_OUT -> ErrorCode.LEADER_NOT_AVAILABLE;
      default -> refusal;
    };
  }

  private MetadataResponseTopic described(
      RequestContext context, Topic topic, MetadataRequest request) {
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions().size());
    BrokerView brokers = view(context);
    int index = 0;
    for (PartitionState partition : topic.partitions()) {
      ErrorCode error = brokers.leaderError(partition);
      if (error == ErrorCode.LISTENER_NOT_FOUND && context.version() < LISTENER_ERROR_SINCE) {
        error = ErrorCode.LEADER_NOT_AVAILABLE;
      }
      partitions.add(
          new MetadataResponsePartition(
              error.code(),
              index++,
              error == ErrorCode.NONE ? partition.leader() : PartitionState.NO_LEADER,
              partition.leaderEpoch(),
              partition.replicas(),
              partition.isr(),
              brokers.offlineReplicas(partition)));
    }
    return new MetadataResponseTopic(
        (short) 0,
        topic.name(),
        topic.id(),
        topic.internal(),
        partitions,
        operations(context, request, topic.name()));
  }

  private static int operations(RequestContext context, MetadataRequest request, String topic) {
    return request.includeTopicAuthorizedOperations()
        ? Authorizations.onTopic(context, topic)
        : Authorizations.NOT_ASKED;
  }

  /// Clients get metadata from whichever broker they are connected to. So an isolated broker omits
  /// itself for a client that it has just redirected, or that client would return forever.
  private BrokerView view(RequestContext context) {
    BrokerView view = BrokerView.of(apis.shard(), context);
    return context.session().redirects().isTurnedAway() && catchUp.isOverdue()
        ? view.hiding(apis.brokerId())
        : view;
  }

  /// librdkafka turns to another broker only when it has lost its connection.
  private void answer(RequestContext context, MetadataResponse response) {
    if (view(context).hiddenId() == apis.brokerId()) {
      context.answerLast(response);
    } else {
      context.session().redirects().turnedAway(false);
      context.answer(response);
    }
  }

  private MetadataResponse response(
      RequestContext context, MetadataRequest request, List<MetadataResponseTopic> topics) {
    BrokerView view = view(context);
    List<MetadataResponseBroker> brokers = new ArrayList<>();
    for (BrokerView.Entry broker : view.usable(apis.brokerId())) {
      brokers.add(
          new MetadataResponseBroker(broker.id(), broker.host(), broker.port(), broker.rack()));
    }
    return MetadataResponse.DEFAULT
        .withBrokers(brokers)
        .withClusterId(view.image().clusterId())
        .withControllerId(view.controllerId(catchUp.controllerId(), apis.brokerId()))
        .withTopics(topics)
        .withClusterAuthorizedOperations(
            request.includeClusterAuthorizedOperations()
                ? Authorizations.onCluster(context)
                : Authorizations.NOT_ASKED);
  }
}
