package barnabas.copy.state;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.AclAdmin;
import barnabas.client.ConfigAdmin;
import barnabas.client.QuotaAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.wire.AlterClientQuotasResponse;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.CreateAclsResponse.AclCreationResult;
import barnabas.wire.DeleteAclsResponse.DeleteAclsFilterResult;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// A cluster's ACLs, quotas and configs of groups. A backup stores the components by their names.
public record ClusterSettings(
    List<Acl> acls, List<Quota> quotas, SortedMap<String, SortedMap<String, String>> groupConfigs) {

  public static final ClusterSettings NONE =
      new ClusterSettings(List.of(), List.of(), new TreeMap<>());

  private static final byte SET_FOR_GROUP = 8;
  private static final byte CLUSTER = 4;
  private static final int ITEMS_PER_REQUEST = 500;

  /// An ACL in the codes of Kafka's protocol.
  public record Acl(
      byte resourceType,
      String resourceName,
      byte patternType,
      String principal,
      String host,
      byte operation,
      byte permissionType) {

    private static Acl of(AclCreation acl) {
      return new Acl(
          acl.resourceType(),
          acl.resourceName(),
          acl.resourcePatternType(),
          acl.principal(),
          acl.host(),
          acl.operation(),
          acl.permissionType());
    }

    private AclCreation creation() {
      return new AclCreation(
          resourceType, resourceName, patternType, principal, host, operation, permissionType);
    }
  }

  /// One quota of a client.
  ///
  /// @param entity its components by type; null stands for the default
  public record Quota(SortedMap<String, @Nullable String> entity, String key, double value) {}

  /// Receives the changes that a cluster has refused.
  public interface Refusals {
    void refused(String message, ErrorCode code);
  }

  /// @param denied gets a message for each kind that the user may not read
  public static ClusterSettings of(Endpoint cluster, Consumer<String> denied) {
    return new ClusterSettings(
        unlessAbsent("ACLs", List.of(), () -> aclsOf(cluster), denied),
        unlessAbsent("quotas", List.of(), () -> quotasOf(cluster), denied),
        unlessAbsent("configs of groups", new TreeMap<>(), () -> groupConfigsOf(cluster), denied));
  }

  /// As [#of], without quotas and configs.
  public static ClusterSettings aclsOnly(Endpoint cluster, Consumer<String> denied) {
    return new ClusterSettings(
        unlessAbsent("ACLs", List.of(), () -> aclsOf(cluster), denied), List.of(), new TreeMap<>());
  }

  /// Those that `other` lacks.
  public ClusterSettings without(ClusterSettings other) {
    Set<Acl> otherAcls = new HashSet<>(other.acls);
    Set<Quota> otherQuotas = new HashSet<>(other.quotas);
    SortedMap<String, SortedMap<String, String>> configs = new TreeMap<>();
    groupConfigs.forEach(
        (group, own) -> {
          SortedMap<String, String> left = new TreeMap<>(own);
          left.entrySet()
              .removeAll(other.groupConfigs.getOrDefault(group, new TreeMap<>()).entrySet());
          if (!left.isEmpty()) {
            configs.put(group, left);
          }
        });
    return new ClusterSettings(
        acls.stream().filter(each -> !otherAcls.contains(each)).toList(),
        quotas.stream().filter(each -> !otherQuotas.contains(each)).toList(),
        configs);
  }

  /// The same without the quotas and configs for which `other` has any value.
  public ClusterSettings withoutKeysOf(ClusterSettings other) {
    Set<List<?>> keys = new HashSet<>();
    other.quotas.forEach(each -> keys.add(List.of(each.entity(), each.key())));
    SortedMap<String, SortedMap<String, String>> configs = new TreeMap<>();
    groupConfigs.forEach(
        (group, own) -> {
          SortedMap<String, String> left = new TreeMap<>(own);
          left.keySet().removeAll(other.groupConfigs.getOrDefault(group, new TreeMap<>()).keySet());
          configs.put(group, left);
        });
    return new ClusterSettings(
        acls,
        quotas.stream().filter(each -> !keys.contains(List.of(each.entity(), each.key()))).toList(),
        configs);
  }

  /// Such as `2 ACLs, 1 quota and the configs of 0 groups`.
  public String summary() {
    return "%s, %s and the configs of %s"
        .formatted(
            Counts.of(acls.size(), "ACL"),
            Counts.of(quotas.size(), "quota"),
            Counts.of(groupConfigs.size(), "group"));
  }

  /// Sets them in a cluster. The ACLs of the cluster itself come last, since they may end the
  /// permissions of this command.
  public void addTo(Endpoint target, Refusals refusals) {
    groupConfigs.forEach(
        (group, configs) ->
            configs.forEach((key, value) -> setGroupConfig(target, refusals, group, key, value)));
    quotas.forEach(quota -> setQuota(target, refusals, quota, quota.value()));
    List<AclCreation> all =
        acls.stream()
            .sorted(Comparator.comparing(acl -> acl.resourceType() == CLUSTER))
            .map(Acl::creation)
            .toList();
    for (List<AclCreation> part : parts(all)) {
      change(
          "ACLs",
          refusals,
          () ->
              target.<AclCreationResult>ask((one, reply) -> new AclAdmin(one).create(part, reply)));
    }
  }

  /// Removes them from a cluster.
  public void removeFrom(Endpoint target, Refusals refusals) {
    groupConfigs.forEach(
        (group, configs) ->
            configs.keySet().forEach(key -> setGroupConfig(target, refusals, group, key, null)));
    quotas.forEach(quota -> setQuota(target, refusals, quota, null));
    for (List<AclCreation> part : parts(acls.stream().map(Acl::creation).toList())) {
      change(
          "the deletion of ACLs",
          refusals,
          () ->
              target.<DeleteAclsFilterResult>ask(
                  (one, reply) -> new AclAdmin(one).delete(part, reply)));
    }
  }

  private static void setGroupConfig(
      Endpoint target, Refusals refusals, String group, String key, @Nullable String value) {
    SortedMap<String, @Nullable String> change = new TreeMap<>();
    change.put(key, value);
    change(
        "the config " + key + " of group " + group,
        refusals,
        () ->
            target.<AlterConfigsResourceResponse>ask(
                (one, reply) ->
                    one.configs().alter(ConfigAdmin.Resource.group(group), change, reply)));
  }

  private static void setQuota(
      Endpoint target, Refusals refusals, Quota quota, @Nullable Double value) {
    SortedMap<String, @Nullable Double> change = new TreeMap<>();
    change.put(quota.key(), value);
    change(
        "the quota " + quota.key() + " of " + quota.entity(),
        refusals,
        () ->
            target.<AlterClientQuotasResponse.EntryData>ask(
                (one, reply) -> one.quotas().alter(quota.entity(), change, reply)));
  }

  private static void change(String what, Refusals refusals, Runnable request) {
    try {
      request.run();
    } catch (ToolFailure refused) {
      if (Endpoint.isTemporary(refused) || refused.code() == ErrorCode.PRODUCER_FENCED) {
        throw refused;
      }
      refusals.refused("not copied: " + what + "; " + refused.getMessage(), refused.code());
    }
  }

  private static <T> T unlessAbsent(
      String what, T none, Supplier<T> read, Consumer<String> denied) {
    try {
      return read.get();
    } catch (ToolFailure refused) {
      switch (refused.code()) {
        case SECURITY_DISABLED, UNSUPPORTED_VERSION -> {}
        case CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED ->
            denied.accept(what + " can't be read: " + refused.getMessage());
        default -> throw refused;
      }
      return none;
    }
  }

  private static List<Acl> aclsOf(Endpoint cluster) {
    List<AclCreation> all = cluster.ask((one, reply) -> new AclAdmin(one).list(reply));
    return all.stream().map(Acl::of).toList();
  }

  private static List<Quota> quotasOf(Endpoint cluster) {
    List<QuotaAdmin.Quotas> all =
        cluster.ask((one, reply) -> one.quotas().describe(new TreeMap<>(), reply));
    List<Quota> quotas = new ArrayList<>();
    for (QuotaAdmin.Quotas each : all) {
      each.values().forEach((key, value) -> quotas.add(new Quota(each.entity(), key, value)));
    }
    return quotas;
  }

  private static SortedMap<String, SortedMap<String, String>> groupConfigsOf(Endpoint cluster) {
    List<String> groups =
        cluster.ask((one, reply) -> one.configs().list(ConfigAdmin.Kind.GROUP, reply));
    SortedMap<String, SortedMap<String, String>> all = new TreeMap<>();
    for (List<String> part : parts(groups)) {
      List<DescribeConfigsResponse.DescribeConfigsResult> results =
          cluster.ask(
              (one, reply) -> one.configs().describeAll(ConfigAdmin.Kind.GROUP, part, reply));
      for (var group : results) {
        ErrorCode code = ErrorCode.of(group.errorCode());
        if (code != ErrorCode.NONE) {
          throw new ToolFailure(code, code + " for group " + group.resourceName());
        }
        for (var config : group.configs()) {
          if (config.configSource() == SET_FOR_GROUP && config.value() instanceof String value) {
            all.computeIfAbsent(group.resourceName(), _ -> new TreeMap<>())
                .put(config.name(), value);
          }
        }
      }
    }
    return all;
  }

  private static <T> List<List<T>> parts(List<T> all) {
    return all.stream().gather(Gatherers.windowFixed(ITEMS_PER_REQUEST)).toList();
  }
}
