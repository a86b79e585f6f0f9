package barnabas.metadata.acl;

import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.metadata.acl.Access.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A node's authorizer settings, and the rules that evaluate ACLs with them.
///
/// @param superUsers principals that may do everything, such as `User:admin`
/// @param allowsWithoutAcls whether every principal may use a resource that has no ACL
public record AccessPolicy(Set<String> superUsers, boolean allowsWithoutAcls) {
  /// ACLs are enforced if this key has a value.
  public static final String AUTHORIZER_KEY = "authorizer.class.name";

  public static final String SUPER_USERS_KEY = "super.users";
  public static final String ALLOW_EVERYONE_KEY = "allow.everyone.if.no.acl.found";

  /// A standby's topic with records of all topics, and with the hashes of passwords.
  public static final String STAGING_TOPIC = "_barnabas_standby";

  public AccessPolicy {
    superUsers = Collections.unmodifiableSortedSet(new TreeSet<>(superUsers));
  }

  /// The policy of a node with these settings, or null if it has no authorizer.
  public static @Nullable AccessPolicy of(Map<String, String> settings) {
    if (settings.getOrDefault(AUTHORIZER_KEY, "").isBlank()) {
      return null;
    }
    return new AccessPolicy(
        superUsers(settings),
        Boolean.parseBoolean(settings.getOrDefault(ALLOW_EVERYONE_KEY, "").strip()));
  }

  /// The principals in `super.users`.
  public static Set<String> superUsers(Map<String, String> settings) {
    Set<String> superUsers = new TreeSet<>();
    // Not commas, which the subjects of certificates contain.
    for (String principal : settings.getOrDefault(SUPER_USERS_KEY, "").split(";", -1)) {
      if (!principal.isBlank()) {
        superUsers.add(principal.strip());
      }
    }
    return superUsers;
  }

  /// Whether `super.users` names this user. Groups do not count there.
  public boolean isSuperUser(Principal principal) {
    return principal.type().equals(Principal.USER) && superUsers.contains(principal.toString());
  }

  /// The principals whose ACLs apply to a user.
  public static List<String> principals(UserIdentity user) {
    List<String> all = new ArrayList<>(user.principals());
    all.add(Acl.EVERYONE);
    return all;
  }

  /// Whether a user may do this. A denial for the user or any of its groups wins.
  ///
  /// @param host the IP address of the client
  public Access decide(
      Acls acls, UserIdentity user, String host, Operation operation, Resource resource) {
    if (isSuperUser(user.principal())) {
      return new Access(Reason.SUPER_USER, null);
    }
    List<Acl> applying = applying(acls, user, host, operation, resource);
    Acl denial = denial(applying);
    if (denial != null) {
      return new Access(Reason.DENIED_BY_ACL, denial);
    }
    if (operation == Operation.READ
        && resource.type() == ResourceType.TOPIC
        && resource.name().equals(STAGING_TOPIC)
        && !decide(acls, user, host, Operation.ALTER, Resource.CLUSTER).allowed()) {
      return new Access(Reason.NEEDS_CLUSTER_ALTER, null);
    }
    if (!applying.isEmpty()) {
      return new Access(Reason.ALLOWED_BY_ACL, applying.getFirst());
    }
    return new Access(
        allowsWithoutAcls && !acls.cover(resource) ? Reason.NO_ACL_FOUND : Reason.NOT_ALLOWED,
        null);
  }

  /// Whether a principal may do this with at least one resource of a type, which need not exist
  /// (KIP-679).
  public Access decideForAny(
      Acls acls, UserIdentity user, String host, Operation operation, ResourceType type) {
    // Only the wildcard covers the empty name.
    Access toAll = decide(acls, user, host, operation, new Resource(type, ""));
    if (toAll.reason() != Reason.NOT_ALLOWED) {
      return toAll;
    }
    for (String named : principals(user)) {
      for (Acl acl : acls.naming(named).sorted()) {
        ResourcePattern pattern = acl.pattern();
        if (pattern.type() == type && !acl.denies() && acl.appliesTo(operation, host)) {
          List<Acl> wider =
              applying(acls, user, host, operation, new Resource(type, pattern.name()));
          wider.removeIf(other -> !other.pattern().includes(pattern));
          if (denial(wider) == null) {
            return new Access(Reason.ALLOWED_BY_ACL, acl);
          }
        }
      }
    }
    return toAll;
  }

  private static List<Acl> applying(
      Acls acls, UserIdentity user, String host, Operation operation, Resource resource) {
    List<Acl> applying = new ArrayList<>();
    for (String named : principals(user)) {
      applying.addAll(acls.naming(named).covering(resource));
    }
    if (user.groups().contains(UserIdentity.LAST_GROUPS)) {
      for (String group : acls.lastGroups().of(user.principal().toString())) {
        acls.naming(UserIdentity.GROUP + group).covering(resource).stream()
            .filter(Acl::denies)
            .forEach(applying::add);
      }
    }
    applying.removeIf(acl -> !acl.appliesTo(operation, host));
    return applying;
  }

  private static @Nullable Acl denial(List<Acl> acls) {
    for (Acl acl : acls) {
      if (acl.denies()) {
        return acl;
      }
    }
    return null;
  }
}
