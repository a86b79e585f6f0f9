package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicSelection;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import barnabas.wire.SqlNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies the configs that start Connect and SQL, so that a promotion starts the services that the
/// source runs. A service whose topics are not selected is left alone.
record FollowedServices(Endpoint source, Endpoint standby) {
  private static final String PLUGINS = "connect.plugins";
  private static final String SQL_NODE = "sql.node";
  private static final String REPLICATES_CHECKPOINTS = "sql.checkpoint.replication.enable";
  private static final String OF_CONNECT = "barnabas-connect-";

  /// @throws ToolFailure if a service could not resume from the copy
  void check(TopicSelection selection) {
    var _ = selectsConnect(selection);
    if (selectsSql(selection)) {
      requireCheckpoints(configs(source, ConfigAdmin.Resource.allBrokers()).get(SQL_NODE));
    }
  }

  /// @throws ToolFailure if a change is refused, or as [#check] does
  void copy(TopicSelection selection) {
    Map<String, String> wanted = configs(source, ConfigAdmin.Resource.allBrokers());
    Map<String, String> present = configs(standby, ConfigAdmin.Resource.allBrokers());
    if (selectsConnect(selection)) {
      change(PLUGINS, present.get(PLUGINS), wanted.get(PLUGINS));
    }
    if (selectsSql(selection)) {
      requireCheckpoints(wanted.get(SQL_NODE));
      String node = present.get(SQL_NODE);
      change(SQL_NODE, node, wanted.containsKey(SQL_NODE) ? sqlNode(node) : null);
    }
  }

  /// The standby has other brokers than the source, and keeps the one that it has chosen.
  private String sqlNode(@Nullable String chosen) {
    return chosen != null ? chosen : String.valueOf(standby.describe().brokers().firstKey());
  }

  private void change(String key, @Nullable String present, @Nullable String wanted) {
    if (!Objects.equals(present, wanted)) {
      SortedMap<String, @Nullable String> change = new TreeMap<>();
      change.put(key, wanted);
      standby.<AlterConfigsResourceResponse>ask(
          (one, reply) -> one.configs().alter(ConfigAdmin.Resource.allBrokers(), change, reply));
    }
  }

  private void requireCheckpoints(@Nullable String sqlNode) {
    if (sqlNode == null) {
      return;
    }
    var broker = ConfigAdmin.Resource.broker(source.describe().brokers().firstKey());
    if ("false".equalsIgnoreCase(configs(source, broker).get(REPLICATES_CHECKPOINTS))) {
      throw new ToolFailure(
          "SQL's queries could not resume, because the primary has %s=false; remove that setting, or give --exclude '%s*'"
              .formatted(REPLICATES_CHECKPOINTS, SqlNames.CATALOG));
    }
  }

  private static boolean selectsConnect(TopicSelection selection) {
    return selectsAll(
        selection, OF_CONNECT, List.of(OF_CONNECT + "configs", OF_CONNECT + "offsets"));
  }

  private static boolean selectsSql(TopicSelection selection) {
    return selectsAll(
        selection,
        SqlNames.CATALOG,
        List.of(SqlNames.CATALOG, SqlNames.PROGRESS, SqlNames.CHECKPOINTS_PREFIX + "ID"));
  }

  /// A connector or a query without its positions would begin again, and double its results.
  private static boolean selectsAll(TopicSelection selection, String prefix, List<String> topics) {
    boolean hasAll = topics.stream().allMatch(selection::has);
    if (!hasAll && selection.has(topics.getFirst())) {
      throw new ToolFailure(
          "%s without the service's other topics would repeat results after a promotion; select all or none of '%s*'"
              .formatted(topics.getFirst(), prefix));
    }
    return hasAll;
  }

  private static Map<String, String> configs(Endpoint cluster, ConfigAdmin.Resource resource) {
    DescribeConfigsResult described =
        cluster.ask((one, reply) -> one.configs().describe(resource, reply));
    Map<String, String> values = new TreeMap<>();
    for (var config : described.configs()) {
      if (config.value() instanceof String value && !value.isBlank()) {
        values.put(config.name(), value.strip());
      }
    }
    return values;
  }
}
