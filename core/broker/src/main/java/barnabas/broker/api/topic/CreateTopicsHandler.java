package barnabas.broker.api.topic;

import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.Handler;
import barnabas.broker.measure.Slices;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.Permissions;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.TopicRules;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.CreateTopicsRequest.CreatableReplicaAssignment;
import barnabas.wire.CreateTopicsRequest.CreatableTopic;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// CreateTopics, key 19, versions 0 to 7: creates topics.
///
/// - 1 can validate only, and returns error messages.
/// - 2 returns the throttle time.
/// - 3 may return quota errors.
/// - 4 lets the number of partitions and replicas be -1, the broker's default (KIP-464).
/// - 5 is flexible and returns the topic's configs (KIP-525).
/// - 6 may return THROTTLING_QUOTA_EXCEEDED (KIP-599).
/// - 7 returns the topic's id (KIP-516).
///
/// Apache Kafka 4 starts at version 2. Older Go clients use versions 0 and 1 without asking which
/// versions there are.
record CreateTopicsHandler(ApiContext apis) implements Handler {
  private static final int REFUSABLE_SINCE = 6;

  /// The work for a topic's configs, in the entries of [LargeRequests].
  private static final int TOPIC_ENTRIES = 20;

  @Override
  public void handle(RequestContext context) {
    var rules = new TopicRules(apis.configs(), apis.shard().image());
    boolean lacksHeap = apis.shard().lacksHeapForPartitions();
    int usualPartitions = apis.settings().partitionsOfTopic();
    LargeRequests.compute(
        context,
        LargeRequests.entriesOfBody(context),
        client ->
            check(
                client,
                rules,
                usualPartitions,
                lacksHeap,
                CreateTopicsRequest.read(context.body(), context.version())),
        checked -> submit(context, checked));
  }

  /// A request after this node's checks.
  ///
  /// @param partitions those that count against the client's quota
  private record Checked(
      CreateTopics command, List<CreatableTopicResult> refused, int partitions, int timeoutMs) {}

  /// Touches nothing that the loop owns.
  private static Checked check(
      Permissions client,
      TopicRules rules,
      int usualPartitions,
      boolean lacksHeap,
      CreateTopicsRequest request) {
    ClusterImage image = rules.image();
    List<CreateTopics.Wanted> wanted = new ArrayList<>();
    List<CreatableTopicResult> refused = new ArrayList<>();
    for (CreatableTopic topic : request.topics()) {
      if (!Authorizations.mayCreate(client, topic.name())
          || (topic.configs().stream().anyMatch(each -> ConfigKey.isOfTable(each.name()))
              && !client.allows(Operation.READ, Resource.topic(topic.name())))) {
        refused.add(refused(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED, Resource.DENIED));
      } else if (collidesWithHidden(client, image, topic.name())) {
        refused.add(
            refused(topic, ErrorCode.INVALID_TOPIC_EXCEPTION, "This name is not available."));
      } else if (lacksHeap && image.topic(topic.name()) == null) {
        refused.add(refused(topic, ErrorCode.POLICY_VIOLATION, Shard.NO_HEAP_FOR_PARTITIONS));
      } else if (isImport(topic)
          && rules.areSet()
          && !client.may(Operation.CLUSTER_ACTION, Resource.CLUSTER)) {
        refused.add(
            refused(
                topic,
                ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
                "An import is exempt from topic rules, and needs CLUSTER_ACTION."));
      } else if (hasRepeatedPartition(topic)) {
        refused.add(
            refused(
                topic,
                ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                "A partition is assigned more than once."));
      } else {
        wanted.add(wanted(topic));
      }
    }
    return new Checked(
        new CreateTopics(wanted, request.validateOnly()),
        refused,
        request.validateOnly() ? 0 : partitions(wanted, usualPartitions),
        request.timeoutMs());
  }

  private void submit(RequestContext context, Checked checked) {
    AdminAudit.watch(
        context,
        apis.configs().catalogue(),
        CreateTopicsRequest.DEFAULT.withValidateOnly(checked.command().validateOnly()));
    MutationQuota.admit(
        context,
        checked.partitions(),
        REFUSABLE_SINCE,
        () ->
            apis.controller()
                .submitIfAny(
                    context,
                    checked.command().topics(),
                    checked.command(),
                    checked.timeoutMs(),
                    answer -> auditAndAnswer(context, checked.refused(), answer.topics())));
  }

  /// The outcome is audited first: no response is built for a client that has disconnected.
  private void auditAndAnswer(
      RequestContext context, List<CreatableTopicResult> refused, List<CreateTopics.Made> made) {
    Consumer<ResponseMessage> audit = context.takeAnswerAudit();
    Slices.visit(
        apis.shard(),
        Stream.concat(refused.stream(), made.stream().map(CreatedTopics::outcome)).iterator(),
        outcome -> audit.accept(CreateTopicsResponse.DEFAULT.withTopics(List.of(outcome))),
        () -> context.step(() -> answer(context, refused, made)));
  }

  private void answer(
      RequestContext context, List<CreatableTopicResult> refused, List<CreateTopics.Made> made) {
    var created =
        new CreatedTopics(
            apis.configs(), apis.shard().image(), LargeRequests.responseBytesMax(context) / 2);
    LargeRequests.answer(
        context,
        (long) TOPIC_ENTRIES * (refused.size() + made.size()),
        client -> {
          List<CreatableTopicResult> results = new ArrayList<>(refused);
          made.forEach(each -> results.add(created.result(client, each)));
          return CreateTopicsResponse.DEFAULT.withTopics(results);
        });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return CreateTopicsResponse.DEFAULT.withTopics(
        CreateTopicsRequest.read(body, version).topics().stream()
            .map(topic -> refused(topic, error, message))
            .toList());
  }

  /// The controller's refusal would name the other topic.
  private static boolean collidesWithHidden(Permissions client, ClusterImage image, String name) {
    String other = image.collidingTopic(name);
    return other != null && !client.may(Operation.DESCRIBE, Resource.topic(other));
  }

  private static int partitions(List<CreateTopics.Wanted> wanted, int usual) {
    long count = 0;
    for (CreateTopics.Wanted topic : wanted) {
      int assigned = topic.assignments().size();
      count += assigned > 0 ? assigned : topic.partitions() < 0 ? usual : topic.partitions();
    }
    return (int) Math.min(count, Integer.MAX_VALUE);
  }

  private static boolean isImport(CreatableTopic topic) {
    return topic.configs().stream()
        .anyMatch(each -> each.name().equals(TopicSettings.IMPORT_SOURCE));
  }

  private static boolean hasRepeatedPartition(CreatableTopic topic) {
    Set<Integer> seen = new HashSet<>();
    for (CreatableReplicaAssignment assignment : topic.assignments()) {
      if (!seen.add(assignment.partitionIndex())) {
        return true;
      }
    }
    return false;
  }

  private static CreateTopics.Wanted wanted(CreatableTopic topic) {
    SortedMap<Integer, List<Integer>> assignments = new TreeMap<>();
    for (CreatableReplicaAssignment assignment : topic.assignments()) {
      assignments.put(assignment.partitionIndex(), assignment.brokerIds());
    }
    return new CreateTopics.Wanted(
        topic.name(),
        topic.numPartitions(),
        topic.replicationFactor(),
        assignments,
        topic.configs().stream()
            .map(config -> new CreateTopics.Config(config.name(), config.value()))
            .toList());
  }

  private static CreatableTopicResult refused(
      CreatableTopic topic, ErrorCode error, String message) {
    return CreatableTopicResult.DEFAULT
        .withName(topic.name())
        .withErrorCode(error.code())
        .withErrorMessage(message);
  }
}
