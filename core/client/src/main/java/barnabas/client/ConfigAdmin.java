package barnabas.client;

import barnabas.wire.DescribeConfigsRequest;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.IncrementalAlterConfigsRequest.AlterConfigsResource;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import barnabas.wire.ListConfigResourcesRequest;
import barnabas.wire.ListConfigResourcesResponse;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Describes and alters configurations. Owned by the admin's loop.
public final class ConfigAdmin {

  private static final byte SET = 0;
  private static final byte DELETE = 1;
  private static final byte APPEND = 2;
  private static final byte SUBTRACT = 3;

  private final Admin admin;

  ConfigAdmin(Admin admin) {
    this.admin = admin;
  }

  /// Describes a resource's configuration, with the source of each value.
  public void describe(
      Resource resource, Reply<DescribeConfigsResponse.DescribeConfigsResult> outcome) {
    DescribeConfigsRequest request =
        DescribeConfigsRequest.DEFAULT
            .withIncludeSynonyms(true)
            .withIncludeDocumentation(true)
            .withResources(
                List.of(
                    DescribeConfigsRequest.DescribeConfigsResource.DEFAULT
                        .withResourceType(resource.kind().code)
                        .withResourceName(resource.name())
                        .withConfigurationKeys(null)));
    ask(
        resource,
        admin.call(request, DescribeConfigsResponse.class),
        new Admin.Part<>(
            DescribeConfigsResponse::results,
            DescribeConfigsResponse.DescribeConfigsResult::errorCode,
            DescribeConfigsResponse.DescribeConfigsResult::errorMessage),
        outcome);
  }

  /// The configs of topics or groups, in one request. Each result has its own error code.
  public void describeAll(
      Kind kind,
      Collection<String> names,
      Reply<List<DescribeConfigsResponse.DescribeConfigsResult>> outcome) {
    var ofKind =
        DescribeConfigsRequest.DescribeConfigsResource.DEFAULT
            .withResourceType(kind.code)
            .withConfigurationKeys(null);
    var request =
        DescribeConfigsRequest.DEFAULT.withResources(
            names.stream().map(ofKind::withResourceName).toList());
    admin.<DescribeConfigsResponse, DescribeConfigsResponse>anywhere(
        admin.call(request, DescribeConfigsResponse.class),
        new Admin.Part<>(List::of, _ -> ErrorCode.NONE.code(), _ -> null),
        outcome.after(response -> outcome.answered(response.results())));
  }

  /// The names of the resources of one kind (KIP-1142). Groups are listed if they have configs.
  public void list(Kind kind, Reply<List<String>> outcome) {
    var request = new ListConfigResourcesRequest(List.of(kind.code));
    admin.<ListConfigResourcesResponse, ListConfigResourcesResponse>anywhere(
        admin.call(request, ListConfigResourcesResponse.class).from(1),
        Admin.Part.whole(),
        outcome.after(
            response ->
                outcome.answered(
                    response.configResources().stream()
                        .map(ListConfigResourcesResponse.ConfigResource::resourceName)
                        .toList())));
  }

  /// One key's value in those of these topics that exist, in one request.
  public void ofTopics(
      Collection<String> topics, String key, Reply<SortedMap<String, String>> outcome) {
    var ofTopic =
        DescribeConfigsRequest.DescribeConfigsResource.DEFAULT
            .withResourceType(Kind.TOPIC.code)
            .withConfigurationKeys(List.of(key));
    var request =
        DescribeConfigsRequest.DEFAULT.withResources(
            topics.stream().map(ofTopic::withResourceName).toList());
    admin.<DescribeConfigsResponse, DescribeConfigsResponse>anywhere(
        admin.call(request, DescribeConfigsResponse.class),
        new Admin.Part<>(
            List::of, ConfigAdmin::missingRight, _ -> key + " of a topic can't be read"),
        outcome.after(response -> outcome.answered(values(response, key))));
  }

  /// A topic whose configuration may not be read must not be mistaken for a deleted one.
  private static int missingRight(DescribeConfigsResponse response) {
    short code = ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
    return response.results().stream().anyMatch(one -> one.errorCode() == code)
        ? code
        : ErrorCode.NONE.code();
  }

  private static SortedMap<String, String> values(DescribeConfigsResponse response, String key) {
    SortedMap<String, String> byResource = new TreeMap<>();
    for (var resource : response.results()) {
      for (var config : resource.configs()) {
        String value = config.value();
        if (config.name().equals(key) && value != null) {
          byResource.put(resource.resourceName(), value);
        }
      }
    }
    return byResource;
  }

  /// Changes some of a resource's configuration.
  ///
  /// @param changes new values by their keys; null deletes a value
  public void alter(
      Resource resource,
      SortedMap<String, @Nullable String> changes,
      Reply<AlterConfigsResourceResponse> outcome) {
    ask(resource, alteration(resource, changes), altered(), outcome);
  }

  /// Alters a configuration through any broker, so it also works for a broker that is down. The
  /// values cannot be checked against that broker's static configuration, and Apache Kafka rejects
  /// this.
  public void alterAnywhere(
      Resource resource,
      SortedMap<String, @Nullable String> changes,
      Reply<AlterConfigsResourceResponse> outcome) {
    admin.anywhere(alteration(resource, changes), altered(), outcome);
  }

  /// Appends an element to a list if it is absent, or removes it. The controller applies the
  /// change, so concurrent additions are not lost.
  public void alterList(
      Resource resource,
      String key,
      String element,
      boolean add,
      Reply<AlterConfigsResourceResponse> outcome) {
    var change =
        IncrementalAlterConfigsRequest.AlterableConfig.DEFAULT
            .withName(key)
            .withConfigOperation(add ? APPEND : SUBTRACT)
            .withValue(element);
    var all = new AlterConfigsResource(resource.kind().code, resource.name(), List.of(change));
    ask(resource, alteration(List.of(all)), altered(), outcome);
  }

  /// Changes the configs of several topics in one request, each topic's atomically.
  public void alterTopics(
      Map<String, SortedMap<String, @Nullable String>> byTopic,
      Reply<AlterConfigsResourceResponse> outcome) {
    List<AlterConfigsResource> all = new ArrayList<>();
    byTopic.forEach((topic, changes) -> all.add(change(Resource.topic(topic), changes)));
    admin.anywhere(alteration(all), altered(), outcome);
  }

  private Call<IncrementalAlterConfigsResponse> alteration(
      Resource resource, SortedMap<String, @Nullable String> changes) {
    return alteration(List.of(change(resource, changes)));
  }

  private Call<IncrementalAlterConfigsResponse> alteration(List<AlterConfigsResource> changes) {
    return admin.call(
        IncrementalAlterConfigsRequest.DEFAULT.withResources(changes),
        IncrementalAlterConfigsResponse.class);
  }

  private static AlterConfigsResource change(
      Resource resource, SortedMap<String, @Nullable String> changes) {
    List<IncrementalAlterConfigsRequest.AlterableConfig> given = new ArrayList<>();
    changes.forEach(
        (key, value) ->
            given.add(
                IncrementalAlterConfigsRequest.AlterableConfig.DEFAULT
                    .withName(key)
                    .withConfigOperation(value == null ? DELETE : SET)
                    .withValue(value)));
    return new AlterConfigsResource(resource.kind().code, resource.name(), given);
  }

  private static Admin.Part<IncrementalAlterConfigsResponse, AlterConfigsResourceResponse>
      altered() {
    return new Admin.Part<>(
        IncrementalAlterConfigsResponse::responses,
        AlterConfigsResourceResponse::errorCode,
        AlterConfigsResourceResponse::errorMessage);
  }

  /// A broker knows only its own configuration and loggers; any broker knows everything else.
  private <R extends ResponseMessage, P> void ask(
      Resource resource, Call<R> call, Admin.Part<R, P> part, Reply<P> outcome) {
    boolean ofOneBroker = resource.kind() == Kind.BROKER || resource.kind() == Kind.LOGGERS;
    if (ofOneBroker && !resource.name().isEmpty()) {
      admin.at(Integer.parseInt(resource.name()), call, part, outcome);
    } else {
      admin.anywhere(call, part, outcome);
    }
  }

  /// The type of a config resource.
  public enum Kind {
    TOPIC(2),
    BROKER(4),
    /// A broker's log levels, which are lost when its process ends.
    LOGGERS(8),
    GROUP(32),
    /// A subscription to the metrics of clients (KIP-714).
    CLIENT_METRICS(16);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }
  }

  /// A config resource: its type and name.
  public record Resource(Kind kind, String name) {

    public static Resource topic(String name) {
      return new Resource(Kind.TOPIC, name);
    }

    public static Resource broker(int id) {
      return new Resource(Kind.BROKER, Integer.toString(id));
    }

    public static Resource loggers(int brokerId) {
      return new Resource(Kind.LOGGERS, Integer.toString(brokerId));
    }

    public static Resource group(String id) {
      return new Resource(Kind.GROUP, id);
    }

    public static Resource clientMetrics(String subscription) {
      return new Resource(Kind.CLIENT_METRICS, subscription);
    }

    /// The cluster-wide defaults for brokers.
    public static Resource allBrokers() {
      return new Resource(Kind.BROKER, "");
    }
  }
}
