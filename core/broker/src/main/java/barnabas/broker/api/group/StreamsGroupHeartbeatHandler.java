package barnabas.broker.api.group;

import static barnabas.coordinator.streams.StreamsStatus.MISSING_INTERNAL_TOPICS;
import static barnabas.metadata.acl.Operation.DESCRIBE;
import static barnabas.metadata.acl.Operation.READ;

import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.membership.ClientIdentity;
import barnabas.coordinator.streams.StreamsHeartbeats;
import barnabas.coordinator.streams.TopologyRules;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.wire.ResponseMessage;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.TopicInfo;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import barnabas.wire.StreamsGroupHeartbeatResponse;
import barnabas.wire.StreamsGroupHeartbeatResponse.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/// StreamsGroupHeartbeat, key 88, versions 0 to 1: joins, keeps and leaves a streams group, and
/// creates its internal topics (KIP-1071).
///
/// - 1 may ask for the topology's description (KIP-1331), and reports missing client tags.
///
/// Needs `streams.version` 1, the default.
record StreamsGroupHeartbeatHandler(ApiContext apis, GroupCalls groups) implements Handler {
  static final String DISABLED =
      "Streams groups are disabled: the cluster's streams.version is 0. If its upgrade is complete, run: barnabas cluster finalize";

  /// Well below a session timeout, since the response waits for the creation.
  private static final int CREATE_TIMEOUT_MS = 2_000;

  @Override
  public void handle(RequestContext context) {
    short version = context.version();
    var request = StreamsGroupHeartbeatRequest.read(context.body(), version);
    if (Features.level(apis.shard().image(), Features.STREAMS_VERSION) == 0) {
      context.fail(ErrorCode.UNSUPPORTED_VERSION, DISABLED);
      return;
    }
    if (context.refusedWithout(READ, Resource.group(request.groupId()))) {
      return;
    }
    if (request.topology() instanceof Topology topology) {
      if (TopologyRules.sizeRefusal(topology) instanceof Refusal refusal) {
        context.answer(
            StreamsHeartbeats.refused(refusal.code()).withErrorMessage(refusal.reason()));
        return;
      }
      for (String topic : TopologyRules.topics(topology)) {
        if (context.refusedWithout(DESCRIBE, Resource.topic(topic))) {
          return;
        }
      }
    }
    var client = new ClientIdentity(context.clientId(), context.session().clientHost());
    groups.<StreamsGroupHeartbeatResponse>ask(
        context,
        request.groupId(),
        (coordinator, answer) -> coordinator.streams().heartbeat(request, version, client, answer),
        StreamsHeartbeats::refused,
        response -> respond(context, request.groupId(), response));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return StreamsHeartbeats.refused(error).withErrorMessage(message);
  }

  private void respond(
      RequestContext context, String groupId, StreamsGroupHeartbeatResponse response) {
    List<Status> statuses = response.status();
    if (statuses == null || statuses.stream().noneMatch(MISSING_INTERNAL_TOPICS::matches)) {
      context.answer(response);
      return;
    }
    Consumer<List<String>> done =
        failures ->
            context.answer(
                response.withStatus(
                    statuses.stream().map(status -> explained(status, failures)).toList()));
    apis.groups()
        .<List<TopicInfo>>ask(
            groupId,
            (coordinator, answer) -> answer.accept(coordinator.streams().missingTopics(groupId)),
            _ -> List.of(),
            missing -> context.step(() -> create(context, missing, done)));
  }

  /// Creates topics with the member's permissions and quota.
  ///
  /// @param done receives the reason for each topic that was not created
  private void create(
      RequestContext context, List<TopicInfo> missing, Consumer<List<String>> done) {
    List<String> failures = new ArrayList<>();
    List<CreateTopics.Wanted> wanted = new ArrayList<>();
    for (TopicInfo topic : missing) {
      CreateTopics.Wanted one = wanted(topic);
      if (one.configs().stream().anyMatch(each -> each.key().equals(TopicSettings.IMPORT_SOURCE))) {
        failures.add(topic.name() + " (only an import sets " + TopicSettings.IMPORT_SOURCE + ")");
      } else if (Authorizations.mayCreate(context, topic.name())) {
        wanted.add(one);
      } else {
        failures.add(topic.name() + " (the member may not CREATE it)");
      }
    }
    if (wanted.isEmpty()) {
      done.accept(failures);
      return;
    }
    long partitions = wanted.stream().mapToLong(CreateTopics.Wanted::partitions).sum();
    context.mutates(
        Math.clamp(partitions, 0, Integer.MAX_VALUE),
        true,
        refused -> {
          if (refused) {
            done.accept(List.of("the member has exceeded its controller mutation quota"));
          } else if (apis.shard().lacksHeapForPartitions()) {
            done.accept(List.of(Shard.NO_HEAP_FOR_PARTITIONS));
          } else {
            submit(context, wanted, failures, done);
          }
        });
  }

  private void submit(
      RequestContext context,
      List<CreateTopics.Wanted> wanted,
      List<String> failures,
      Consumer<List<String>> done) {
    apis.controller()
        .submit(
            context,
            new CreateTopics(wanted, false),
            CREATE_TIMEOUT_MS,
            answer -> {
              AdminAudit.createdOnDemand(context, answer);
              for (CreateTopics.Made made : answer.topics()) {
                ErrorCode code = made.refusal().code();
                if (code == ErrorCode.INVALID_TOPIC_EXCEPTION) {
                  // The controller's message may name a topic that the member must not see.
                  failures.add(made.name() + " (this name is not available)");
                } else if (code != ErrorCode.NONE && code != ErrorCode.TOPIC_ALREADY_EXISTS) {
                  failures.add(made.name() + " (" + made.refusal().message() + ")");
                }
              }
              done.accept(failures);
            });
  }

  private static CreateTopics.Wanted wanted(TopicInfo topic) {
    return new CreateTopics.Wanted(
        topic.name(),
        topic.partitions(),
        topic.replicationFactor() == 0 ? -1 : topic.replicationFactor(),
        new TreeMap<>(),
        topic.topicConfigs().stream()
            .map(config -> new CreateTopics.Config(config.key(), config.value()))
            .toList());
  }

  private static Status explained(Status status, List<String> failures) {
    return failures.isEmpty() || !MISSING_INTERNAL_TOPICS.matches(status)
        ? status
        : MISSING_INTERNAL_TOPICS.with(
            status.statusDetail() + "; Creation failed: " + String.join(", ", failures) + ".");
  }
}
