package barnabas.broker.api.config;

import static barnabas.metadata.acl.Operation.DESCRIBE_CONFIGS;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.BrokerLoggers;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.Permissions;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.InternalTopicRules;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import barnabas.wire.DescribeConfigsRequest;
import barnabas.wire.DescribeConfigsRequest.DescribeConfigsResource;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// DescribeConfigs, key 32, versions 0 to 4: describes configurations of topics, brokers, groups
/// and subscriptions to client metrics.
///
/// - 1 returns each value's source and synonyms, instead of whether it is the default (KIP-226).
/// - 3 returns types and, if asked, documentation (KIP-569).
/// - 4 is flexible.
///
/// Apache Kafka 4 starts at version 1. Older sarama clients use version 0 without asking which
/// versions there are. A broker answers only for itself, and for the defaults of all brokers (empty
/// name).
record DescribeConfigsHandler(AdminContext parts) implements Handler {
  private static final String TOO_MUCH =
      "One response holds at most %d MiB of configs: ask for fewer resources at a time, or name the configs that you need."
          .formatted(DescribedConfigs.BYTES_MAX >> 20);

  private static final String TOO_MUCH_FOR_CONTROLLER =
      "A controller's response holds at most %d KiB of configs: ask for fewer resources at a time, or ask a broker (--bootstrap-server)."
          .formatted(DescribedConfigs.CONTROLLER_BYTES_MAX >> 10);

  /// The work for a resource, in the entries of [LargeRequests].
  private static final int RESOURCE_ENTRIES = 20;

  /// A topic's `min.insync.replicas` depends on all its partitions.
  private static final int PARTITIONS_PER_ENTRY = 10;

  @Override
  public void handle(RequestContext context) {
    var frozen = new DescribeConfigsHandler(parts.frozen());
    LargeRequests.compute(
        context,
        LargeRequests.entriesOfBody(context),
        _ -> DescribeConfigsRequest.read(context.body(), context.version()),
        request ->
            LargeRequests.compute(
                context,
                frozen.entries(request),
                client -> frozen.describe(client, request),
                described -> answer(context, described)));
  }

  private void answer(RequestContext context, Described described) {
    if (described.full()) {
      context.noteRefusal(tooMuch());
    }
    var response = DescribeConfigsResponse.DEFAULT.withResults(described.results());
    long entries = (long) RESOURCE_ENTRIES * described.results().size();
    LargeRequests.answer(context, entries, _ -> response);
  }

  /// It stops counting once the request is known to be large.
  private long entries(DescribeConfigsRequest request) {
    long entries = 0;
    for (DescribeConfigsResource resource : request.resources()) {
      Topic topic = parts.image().topic(resource.resourceName());
      entries +=
          RESOURCE_ENTRIES + (topic == null ? 0 : topic.partitions().size() / PARTITIONS_PER_ENTRY);
      if (entries > LargeRequests.SMALL_ENTRIES_MAX) {
        break;
      }
    }
    return entries;
  }

  private Described describe(Permissions client, DescribeConfigsRequest request) {
    DescribedConfigs answers =
        new DescribedConfigs(
            request,
            parts.onController()
                ? DescribedConfigs.CONTROLLER_BYTES_MAX
                : DescribedConfigs.BYTES_MAX);
    List<DescribeConfigsResult> results = new ArrayList<>();
    boolean full = false;
    for (DescribeConfigsResource resource : request.resources()) {
      full = answers.isFull();
      results.add(
          full
              ? refused(resource, ErrorCode.INVALID_REQUEST, tooMuch())
              : described(client, resource, answers));
    }
    return new Described(results, full);
  }

  private String tooMuch() {
    return parts.onController() ? TOO_MUCH_FOR_CONTROLLER : TOO_MUCH;
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeConfigsResponse.DEFAULT.withResults(
        DescribeConfigsRequest.read(body, version).resources().stream()
            .map(resource -> refused(resource, error, message))
            .toList());
  }

  private DescribeConfigsResult described(
      Permissions client, DescribeConfigsResource resource, DescribedConfigs answers) {
    Resource configured =
        Authorizations.configured(resource.resourceType(), resource.resourceName());
    if (!client.allows(DESCRIBE_CONFIGS, configured)) {
      return refused(resource, configured.denied(), Resource.DENIED);
    }
    if (resource.resourceType() == BrokerLoggers.TYPE) {
      return loggers(resource);
    }
    ConfigResource.Kind kind = ConfigResource.Kind.of(resource.resourceType());
    if (kind == null) {
      return refused(
          resource,
          ErrorCode.INVALID_REQUEST,
          "There are no resources of type " + resource.resourceType() + ".");
    }
    return switch (kind) {
      case TOPIC -> topic(resource, answers);
      case BROKER -> broker(resource, answers);
      case GROUP -> group(resource, answers);
      case CLIENT_METRICS -> subscription(resource, answers);
    };
  }

  private DescribeConfigsResult loggers(DescribeConfigsResource resource) {
    Verdict unknown = parts.loggers().unknown(resource.resourceName());
    return unknown != null
        ? refused(resource, unknown.code(), String.valueOf(unknown.message()))
        : DescribedConfigs.answered(
            resource, parts.loggers().described(resource.configurationKeys()));
  }

  private DescribeConfigsResult topic(DescribeConfigsResource resource, DescribedConfigs answers) {
    ClusterImage image = parts.image();
    String name = resource.resourceName();
    String fault = TopicNames.fault(name);
    if (fault != null) {
      return refused(resource, ErrorCode.INVALID_TOPIC_EXCEPTION, fault);
    }
    Topic topic = image.topic(name);
    if (topic == null) {
      return refused(
          resource, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This server does not host this topic.");
    }
    Map<String, String> own = InternalTopicRules.configs(image, name);
    int replicas = topic.settledReplicas();
    Object alike = topic.internal() ? resource : Map.entry(replicas, own);
    return answers.answered(
        resource, alike, () -> parts.configs().describeTopic(image, name, replicas, own));
  }

  private DescribeConfigsResult broker(DescribeConfigsResource resource, DescribedConfigs answers) {
    ClusterImage image = parts.image();
    String name = resource.resourceName();
    if (name.isEmpty()) {
      return answers.answered(resource, resource, () -> parts.configs().describeAllBrokers(image));
    }
    if (!name.equals(Integer.toString(parts.nodeId()))) {
      return refused(
          resource,
          ErrorCode.INVALID_REQUEST,
          "This is broker %d; send the request to the broker whose configs it names."
              .formatted(parts.nodeId()));
    }
    return answers.answered(
        resource, resource, () -> parts.configs().describeBroker(image, parts.nodeId()));
  }

  /// A group has configs before it has members.
  private DescribeConfigsResult group(DescribeConfigsResource resource, DescribedConfigs answers) {
    ClusterImage image = parts.image();
    String id = resource.resourceName();
    return id.isEmpty()
        ? refused(resource, ErrorCode.INVALID_REQUEST, "Group name must not be empty")
        : answers.answered(
            resource,
            resource,
            () -> parts.configs().describeGroup(image, image.configs(ConfigResource.group(id))));
  }

  private DescribeConfigsResult subscription(
      DescribeConfigsResource resource, DescribedConfigs answers) {
    ClusterImage image = parts.image();
    Map<String, String> own = image.configs(ConfigResource.clientMetrics(resource.resourceName()));
    return resource.resourceName().isEmpty()
        ? refused(
            resource,
            ErrorCode.INVALID_REQUEST,
            "Client metrics subscription name must not be empty")
        : answers.answered(
            resource, resource, () -> parts.configs().describeSubscription(image, own));
  }

  private static DescribeConfigsResult refused(
      DescribeConfigsResource resource, ErrorCode error, String text) {
    return DescribeConfigsResult.DEFAULT
        .withErrorCode(error.code())
        .withErrorMessage(text)
        .withResourceType(resource.resourceType())
        .withResourceName(resource.resourceName());
  }

  /// @param full whether resources were refused for the size of the response
  private record Described(List<DescribeConfigsResult> results, boolean full) {}
}
