package barnabas.admin.security;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.client.AclAdmin;
import barnabas.client.ConfigAdmin;
import barnabas.client.Topology;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.CreateAclsResponse.AclCreationResult;
import barnabas.wire.DeleteAclsResponse.DeleteAclsFilterResult;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Reads and changes a running cluster's ACLs, and reads its authorizer settings.
public record ClusterAcls(BlockingAdmin admin) {

  private static final int ACLS_PER_REQUEST = 500;

  public SortedSet<Acl> all() {
    var all = new TreeSet<Acl>();
    admin
        .<List<AclCreation>>ask((one, reply) -> new AclAdmin(one).list(reply))
        .forEach(fields -> all.add(acl(fields)));
    return all;
  }

  public void add(Collection<Acl> acls) {
    for (List<AclCreation> some : requests(acls)) {
      admin.<AclCreationResult>change((one, reply) -> new AclAdmin(one).create(some, reply));
    }
  }

  public void remove(Collection<Acl> acls) {
    for (List<AclCreation> some : requests(acls)) {
      admin.<DeleteAclsFilterResult>change((one, reply) -> new AclAdmin(one).delete(some, reply));
    }
  }

  /// The first broker's policy. Null if the broker does not expose it, as with Apache Kafka.
  public @Nullable AccessPolicy policy() {
    Topology topology = admin.ask((one, reply) -> one.describe(List.of(), reply));
    if (topology.brokers().isEmpty()) {
      return null;
    }
    var broker = ConfigAdmin.Resource.broker(topology.brokers().firstKey());
    var described =
        admin.askUnless(
            List.of(ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
            DescribeConfigsResponse.DescribeConfigsResult.DEFAULT,
            (one, reply) -> one.configs().describe(broker, reply));
    var settings = new TreeMap<String, String>();
    for (var config : described.configs()) {
      if (!config.isSensitive()) {
        settings.put(config.name(), Objects.requireNonNullElse(config.value(), ""));
      }
    }
    return settings.containsKey(AccessPolicy.SUPER_USERS_KEY) ? AccessPolicy.of(settings) : null;
  }

  private static List<List<AclCreation>> requests(Collection<Acl> acls) {
    return acls.stream()
        .map(ClusterAcls::fields)
        .gather(Gatherers.windowFixed(ACLS_PER_REQUEST))
        .toList();
  }

  private static AclCreation fields(Acl acl) {
    ResourcePattern pattern = acl.pattern();
    return new AclCreation(
        pattern.type().code(),
        pattern.name(),
        pattern.patternType().code(),
        acl.principal(),
        acl.host(),
        acl.operation().code(),
        acl.permission().code());
  }

  private static Acl acl(AclCreation fields) {
    try {
      return Acl.of(
          fields.resourceType(),
          fields.resourceName(),
          fields.resourcePatternType(),
          fields.principal(),
          fields.host(),
          fields.operation(),
          fields.permissionType());
    } catch (IllegalArgumentException e) {
      throw new ToolFailure(
          "the cluster has an ACL that this release can't read: " + e.getMessage());
    }
  }
}
