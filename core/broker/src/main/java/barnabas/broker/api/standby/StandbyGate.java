package barnabas.broker.api.standby;

import static java.util.Objects.requireNonNull;

import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.AlterConfigsRequest;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.RequestMessage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks each request that changes something against the cluster's [StandbyState].
///
/// A standby command names its epoch in its client id. So one rule fences all its changes, whether
/// of records, offsets, topics or users, once another command has taken over. The rule guards
/// against accidents; ACLs decide who may make a change at all.
public final class StandbyGate {

  private StandbyGate() {}

  /// @return whether the request was refused
  public static boolean refuses(RequestContext context, StandbyState state) {
    ApiKey key = context.key();
    if (key != ApiKey.IMPORT_RECORDS
        && key != ApiKey.IMPORT_COMMITS
        && key != ApiKey.OFFSET_COMMIT
        && !AdminAudit.covers(key)) {
      return false;
    }
    int epoch = StandbyState.epochOf(context.clientId());
    if (epoch > state.epoch()) {
      context.fail(ErrorCode.REQUEST_TIMED_OUT, "The broker's metadata is not up to date yet.");
    } else if (epoch >= 0 && epoch < state.epoch()) {
      context.fail(
          ErrorCode.PRODUCER_FENCED, "Another standby command has taken over this cluster.");
    } else if (epoch < 0 && !state.isPrimary() && changesLogs(key)) {
      context.fail(
          ErrorCode.POLICY_VIOLATION, StandbyState.refusal("changes of its topics and records"));
    } else if (epoch < 0 && !state.isPrimary() && changesCopiedConfigs(context)) {
      context.fail(
          ErrorCode.POLICY_VIOLATION,
          StandbyState.refusal("changes of the configs of topics and groups"));
    } else if (epoch < 0 && state.hasBeenStandby() && changesPendingPartitions(context)) {
      context.fail(
          ErrorCode.POLICY_VIOLATION,
          "Only the standby commands change %s.".formatted(StandbyState.PENDING_PARTITIONS));
    } else if (epoch < 0 && state.role() == StandbyState.Role.CLOSED && changesCopiedState(key)) {
      context.fail(ErrorCode.POLICY_VIOLATION, StandbyState.refusal("changes during a switch"));
    } else {
      return false;
    }
    return true;
  }

  /// A promotion would keep such a change, and a shorter retention would then delete records.
  /// Reassignments need the throttles, which are not copied.
  private static boolean changesCopiedConfigs(RequestContext context) {
    return switch (configChange(context)) {
      case AlterConfigsRequest replacing ->
          replacing.resources().stream().anyMatch(each -> isCopied(each.resourceType()));
      case IncrementalAlterConfigsRequest request ->
          request.resources().stream()
              .filter(each -> isCopied(each.resourceType()))
              .flatMap(each -> each.configs().stream())
              .anyMatch(each -> !Configs.namesThrottledReplicas(each.name()));
      case null, default -> false;
    };
  }

  /// Another client would open a partition that lacks records of the last point.
  private static boolean changesPendingPartitions(RequestContext context) {
    Stream<String> keys =
        switch (configChange(context)) {
          case AlterConfigsRequest replacing ->
              replacing.resources().stream()
                  .flatMap(each -> each.configs().stream())
                  .map(each -> each.name());
          case IncrementalAlterConfigsRequest request ->
              request.resources().stream()
                  .flatMap(each -> each.configs().stream())
                  .map(each -> each.name());
          case null, default -> Stream.empty();
        };
    return keys.anyMatch(StandbyState.PENDING_PARTITIONS::equals);
  }

  /// The decoded request, if it changes configs.
  private static @Nullable RequestMessage configChange(RequestContext context) {
    ApiKey key = context.key();
    return key == ApiKey.ALTER_CONFIGS || key == ApiKey.INCREMENTAL_ALTER_CONFIGS
        ? key.readLeadingRequest(requireNonNull(context.bodyAgain()), context.version())
        : null;
  }

  private static boolean isCopied(byte resourceType) {
    return resourceType == ConfigResource.Kind.TOPIC.code()
        || resourceType == ConfigResource.Kind.GROUP.code();
  }

  /// After the last point of a switch, such a change would be acknowledged and then undone.
  private static boolean changesCopiedState(ApiKey key) {
    return key == ApiKey.OFFSET_COMMIT
        || key == ApiKey.CREATE_ACLS
        || key == ApiKey.DELETE_ACLS
        || key == ApiKey.ALTER_USER_SCRAM_CREDENTIALS
        || key == ApiKey.ALTER_CLIENT_QUOTAS;
  }

  /// The partitions refuse producers, and the controller refuses new topics.
  private static boolean changesLogs(ApiKey key) {
    return key == ApiKey.DELETE_TOPICS
        || key == ApiKey.DELETE_RECORDS
        || key == ApiKey.CREATE_PARTITIONS
        || key == ApiKey.IMPORT_RECORDS
        || key == ApiKey.IMPORT_COMMITS
        || key == ApiKey.ADOPT_TOPIC;
  }
}
