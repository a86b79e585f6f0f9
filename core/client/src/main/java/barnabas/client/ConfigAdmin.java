package barnabas.client;

import barnabas.wire.DescribeConfigsRequest;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Looks at configurations and changes them. Owned by the admin's loop.
public final class ConfigAdmin {

  private static final byte SET = 0;
  private static final byte DELETE = 1;
  private static final byte APPEND = 2;
  private static final byte SUBTRACT = 3;

  private final Admin admin;

  ConfigAdmin(Admin admin) {
    this.admin = admin;
  }

  /// All of a resource's configuration with where each value comes from.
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

  /// A topic whose configuration is withheld must not pass for one that is gone.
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
  /// @param changes new values by their keys; null takes a value back
  public void alter(
      Resource resource,
      SortedMap<String, @Nullable String> changes,
      Reply<AlterConfigsResourceResponse> outcome) {
    ask(resource, alteration(resource, changes), altered(), outcome);
  }

  /// The same through any broker, so also for one that is down. The values can't be checked against
  /// that broker's static configuration, and Apache Kafka refuses this.
  public void alterAnywhere(
      Resource resource,
      SortedMap<String, @Nullable String> changes,
      Reply<AlterConfigsResourceResponse> outcome) {
    admin.anywhere(alteration(resource, changes), altered(), outcome);
  }

  /// Adds an element to the end of a list unless it is there, or takes it out. The controller does
  /// it, so what others add meanwhile is not lost.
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
    ask(resource, alteration(resource, List.of(change)), altered(), outcome);
  }

  private Call<IncrementalAlterConfigsResponse> alteration(
      Resource resource, SortedMap<String, @Nullable String> changes) {
    List<IncrementalAlterConfigsRequest.AlterableConfig> given = new ArrayList<>();
    changes.forEach(
        (key, value) ->
            given.add(
                IncrementalAlterConfigsRequest.AlterableConfig.DEFAULT
                    .withName(key)
                    .withConfigOperation(value == null ? DELETE : SET)
                    .withValue(value)));
    return alteration(resource, given);
  }

  private Call<IncrementalAlterConfigsResponse> alteration(
      Resource resource, List<IncrementalAlterConfigsRequest.AlterableConfig> given) {
    IncrementalAlterConfigsRequest request =
        IncrementalAlterConfigsRequest.DEFAULT.withResources(
            List.of(
                IncrementalAlterConfigsRequest.AlterConfigsResource.DEFAULT
                    .withResourceType(resource.kind().code)
                    .withResourceName(resource.name())
                    .withConfigs(given)));
    return admin.call(request, IncrementalAlterConfigsResponse.class);
  }

  private static Admin.Part<IncrementalAlterConfigsResponse, AlterConfigsResourceResponse>
      altered() {
    return new Admin.Part<>(
        IncrementalAlterConfigsResponse::responses,
        AlterConfigsResourceResponse::errorCode,
        AlterConfigsResourceResponse::errorMessage);
  }

  /// A broker knows only its own configuration and loggers; everything else any broker knows.
  private <R extends ResponseMessage, P> void ask(
      Resource resource, Call<R> call, Admin.Part<R, P> part, Reply<P> outcome) {
    boolean ofOneBroker = resource.kind() == Kind.BROKER || resource.kind() == Kind.LOGGERS;
    if (ofOneBroker && !resource.name().isEmpty()) {
      admin.at(Integer.parseInt(resource.name()), call, part, outcome);
    } else {
      admin.anywhere(call, part, outcome);
    }
  }

  /// What has a configuration.
  public enum Kind {
    TOPIC(2),
    BROKER(4),
    /// The levels of what a broker's process logs, forgotten when it ends.
    LOGGERS(8),
    GROUP(32);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }
  }

  /// One thing that has a configuration.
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

    /// What applies to all brokers that have no value of their own.
    public static Resource allBrokers() {
      return new Resource(Kind.BROKER, "");
    }
  }
}
