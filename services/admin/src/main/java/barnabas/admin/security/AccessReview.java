package barnabas.admin.security;

import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Evaluates permissions with the broker's own authorization logic. Has no side effects.
///
/// @param groups those that the reviewed principal is taken to be in
public record AccessReview(AccessPolicy policy, Acls acls, List<String> groups) {
  /// @param host an address; a subnet stands for its first address, `*` for one that no ACL names
  public Access decide(String principal, String host, Operation operation, Resource resource) {
    String address = host.replaceFirst("/.*", "");
    if (operation == Operation.CREATE && resource.type() == ResourceType.TOPIC) {
      // CREATE on the cluster allows creating any topic (KIP-277).
      Access toAny = policy.decide(acls, identity(principal), address, operation, Resource.CLUSTER);
      if (toAny.allowed()) {
        return toAny;
      }
    }
    return policy.decide(acls, identity(principal), address, operation, resource);
  }

  /// The hosts for which a principal's permissions on a resource may differ, `*` first.
  public SortedSet<String> hosts(String principal, Resource resource) {
    return hosts(principal, concerning(resource));
  }

  /// The operations allowed to each principal. `User:*` stands for all unlisted principals. A
  /// principal without permissions is listed only as an exception to a wider entry.
  public List<Grant> grants(Resource resource, Collection<Operation> operations) {
    List<Acl> concerning = concerning(resource);
    var principals = new TreeSet<>(policy.superUsers());
    principals.removeIf(each -> !each.startsWith("User:"));
    principals.add(Acl.EVERYONE);
    concerning.forEach(acl -> principals.add(acl.principal()));
    List<Grant> all = new ArrayList<>();
    var allowed = new TreeSet<String>();
    for (String principal : principals) {
      for (String host : hosts(principal, concerning)) {
        List<Operation> may =
            operations.stream()
                .filter(one -> decide(principal, host, one, resource).allowed())
                .toList();
        all.add(new Grant(principal, host, may));
        if (!may.isEmpty()) {
          allowed.add(principal);
        }
      }
    }
    all.removeIf(grant -> !allowed.contains(grant.principal()) && !allowed.contains(Acl.EVERYONE));
    return all;
  }

  private List<Acl> concerning(Resource resource) {
    boolean topic = resource.type() == ResourceType.TOPIC;
    return acls.all().stream()
        .filter(
            acl ->
                acl.pattern().covers(resource) || topic && acl.pattern().covers(Resource.CLUSTER))
        .toList();
  }

  private UserIdentity identity(String principal) {
    return new UserIdentity(Principal.parse(principal), groups);
  }

  private SortedSet<String> hosts(String principal, List<Acl> concerning) {
    List<String> principals = AccessPolicy.principals(identity(principal));
    var hosts = new TreeSet<>(List.of(Acl.ANY_HOST));
    for (Acl acl : concerning) {
      if (principals.contains(acl.principal())) {
        hosts.add(acl.host());
      }
    }
    return hosts;
  }

  /// The operations allowed to a principal from a host.
  public record Grant(String principal, String host, List<Operation> operations) {}
}
