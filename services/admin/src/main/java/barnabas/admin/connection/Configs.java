package barnabas.admin.connection;

import barnabas.client.ConfigAdmin;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResourceResult;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Reads and changes configs, with a suggestion for a mistyped topic.
public final class Configs {
  /// Higher source codes are static configuration and defaults.
  private static final byte LAST_DYNAMIC = 3;

  private static final byte LOGGER = 6;
  private static final byte SUBSCRIPTION = 7;
  private static final byte GROUP_CONFIG = 8;
  private static final ErrorCode ABSENT = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

  private Configs() {}

  /// Sorted by name.
  public static List<DescribeConfigsResourceResult> describe(
      BlockingAdmin admin, ConfigAdmin.Resource resource) {
    DescribeConfigsResult described =
        admin.askUnless(
            absence(resource),
            DescribeConfigsResult.DEFAULT.withErrorCode(ABSENT.code()),
            (one, reply) -> one.configs().describe(resource, reply));
    requirePresent(admin, resource, described.errorCode());
    return described.configs().stream()
        .sorted(Comparator.comparing(DescribeConfigsResourceResult::name))
        .toList();
  }

  /// @param changes null deletes a value
  public static void alter(
      BlockingAdmin admin,
      ConfigAdmin.Resource resource,
      SortedMap<String, @Nullable String> changes) {
    AlterConfigsResourceResponse altered =
        admin.changeOrValidate(
            BlockingAdmin.unless(
                absence(resource),
                AlterConfigsResourceResponse.DEFAULT.withErrorCode(ABSENT.code()),
                (one, reply) -> one.configs().alter(resource, changes, reply)));
    requirePresent(admin, resource, altered.errorCode());
  }

  public static boolean changed(DescribeConfigsResourceResult one) {
    byte source = one.configSource();
    return source >= 1 && source <= LAST_DYNAMIC
        || source == GROUP_CONFIG
        || source == LOGGER
        || source == SUBSCRIPTION;
  }

  public static boolean isOfGroup(DescribeConfigsResourceResult one) {
    return one.configSource() == GROUP_CONFIG;
  }

  public static String source(byte code) {
    return switch (code) {
      case 1 -> "this topic";
      case 2 -> "this broker, changed";
      case 3 -> "all brokers, changed";
      case 4 -> "this broker's settings";
      case 5 -> "default";
      case LOGGER -> "this process";
      case SUBSCRIPTION -> "this subscription";
      case GROUP_CONFIG -> "this group";
      default -> "source " + code;
    };
  }

  private static List<ErrorCode> absence(ConfigAdmin.Resource resource) {
    return resource.kind() == ConfigAdmin.Kind.TOPIC ? List.of(ABSENT) : List.of();
  }

  private static void requirePresent(
      BlockingAdmin admin, ConfigAdmin.Resource resource, short error) {
    if (error == ABSENT.code()) {
      throw MissingTopics.missing(admin.topicsToSuggest(), resource.name());
    }
  }
}
