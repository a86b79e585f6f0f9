package barnabas.copy.backup;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.Topology;
import barnabas.client.UserAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.state.ClusterSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.image.Configs;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Restores users, ACLs, quotas, and the configs of groups and of all brokers.
public record SettingsRestore(
    Endpoint target,
    ClusterSettings settings,
    List<Manifest.Credential> credentials,
    SortedMap<String, String> clusterConfigs,
    Report report) {
  private static final String SQL_NODE = "sql.node";

  /// The configs that start Connect and SQL, which must find their topics complete.
  public static final Set<String> SERVICE_KEYS = Set.of("connect.plugins", SQL_NODE);

  /// A backup of an earlier release may have configs that no broker would accept.
  public SettingsRestore {
    ConfigCatalogue catalogue = ConfigCatalogue.load();
    clusterConfigs = new TreeMap<>(clusterConfigs);
    clusterConfigs.entrySet().removeIf(each -> catalogue.ignores(each.getKey(), each.getValue()));
  }

  /// Users and configs that the target has stay as they are.
  public void restore() {
    setConfigs(key -> !SERVICE_KEYS.contains(key));
    List<UserAdmin.Credential> present = target.ask((one, reply) -> new UserAdmin(one).list(reply));
    Set<String> users =
        present.stream().map(UserAdmin.Credential::user).collect(Collectors.toSet());
    target.importCredentials(
        credentials.stream()
            .filter(each -> !users.contains(each.user()))
            .map(Manifest.Credential::imported)
            .toList());
    settings.withoutKeysOf(ClusterSettings.of(target, report::note)).addTo(target, this::refused);
  }

  /// A cluster without an authorizer gets the records by `--without-acls`. One with an authorizer
  /// must not open them without their ACLs.
  private void refused(String message, ErrorCode code) {
    if (code != ErrorCode.SECURITY_DISABLED) {
      throw new ToolFailure(code, message + "; the topics stay closed until a restore succeeds");
    }
    report.note(message);
  }

  public void setConfigs(Predicate<String> keys) {
    ConfigAdmin.Resource all = ConfigAdmin.Resource.allBrokers();
    DescribeConfigsResponse.DescribeConfigsResult present =
        target.ask((one, reply) -> one.configs().describe(all, reply));
    SortedMap<String, @Nullable String> changes = new TreeMap<>(clusterConfigs);
    changes
        .keySet()
        .removeIf(
            key ->
                !keys.test(key) || key.endsWith(".throttled.rate") || Configs.isClusterState(key));
    present.configs().forEach(config -> changes.remove(config.name()));
    if (changes.get(SQL_NODE) instanceof String node) {
      SortedMap<Integer, Topology.Broker> brokers = target.describe().brokers();
      if (!brokers.containsKey(Integer.valueOf(node.strip()))) {
        changes.put(SQL_NODE, String.valueOf(brokers.firstKey()));
      }
    }
    if (!changes.isEmpty()) {
      target.<AlterConfigsResourceResponse>ask(
          (one, reply) -> one.configs().alter(all, changes, reply));
    }
  }
}
