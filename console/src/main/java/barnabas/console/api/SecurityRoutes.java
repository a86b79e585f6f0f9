package barnabas.console.api;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.security.AccessReview;
import barnabas.admin.security.ClusterAcls;
import barnabas.admin.security.ClusterUsers;
import barnabas.auth.Principal;
import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.client.QuotaAdmin;
import barnabas.client.UserAdmin;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.IpAddress;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.PatternType;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.wire.AlterClientQuotasResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The routes for users, ACLs and quotas.
final class SecurityRoutes {
  record Users(List<UserRow> users) {}

  record UserRow(String name, List<String> mechanisms) {}

  record Password(String password) {}

  /// @param confirm the user's name
  /// @param keepAcls whether its ACLs stay for a later user of that name
  record UserRemoval(@Nullable String confirm, @Nullable Boolean keepAcls) {}

  record AclList(List<AclRow> acls) {}

  /// @param name `kafka-cluster` for the cluster, and `*` as a literal for all
  /// @param principal such as `User:alice`
  /// @param host an address, a subnet or `*`
  record AclRow(
      Permission permission,
      String principal,
      String host,
      Operation operation,
      ResourceType resourceType,
      PatternType patternType,
      String name) {
    static AclRow of(Acl acl) {
      ResourcePattern on = acl.pattern();
      return new AclRow(
          acl.permission(),
          acl.principal(),
          acl.host(),
          acl.operation(),
          on.type(),
          on.patternType(),
          on.name());
    }

    Acl acl() {
      return new Acl(
          new ResourcePattern(resourceType, name, patternType),
          principal,
          host,
          operation,
          permission);
    }
  }

  /// @param principal the sender unless given
  /// @param host unless given, the sender's own address, or for another principal each that its
  ///   ACLs name
  record AccessQuestion(
      @Nullable String principal,
      @Nullable String host,
      ResourceType resourceType,
      @Nullable String name) {}

  record Decisions(List<Decision> decisions) {}

  /// @param acl the one that has decided, if any
  record Decision(
      Operation operation, String host, boolean allowed, String reason, @Nullable AclRow acl) {}

  record Quotas(List<Quota> quotas) {}

  /// @param entity by `user`, `client-id` or `ip`; null stands for the default
  /// @param values such as `producer_byte_rate`; null removes one
  record Quota(Map<String, @Nullable String> entity, Map<String, @Nullable Double> values) {}

  private SecurityRoutes() {}

  static void addTo(Routes routes) {
    routes.reads("GET users", "Lists the SCRAM users.", Users.class, SecurityRoutes::users);
    routes.changes(
        "PUT users/{user}",
        "Adds a user, or changes a password.",
        Password.class,
        SecurityRoutes::setPassword);
    routes.changes(
        "DELETE users/{user}",
        "Removes a user with its ALLOW ACLs.",
        UserRemoval.class,
        SecurityRoutes::removeUser);
    routes.reads(
        "GET acls",
        "Lists the ACLs.",
        AclList.class,
        call -> new AclList(new ClusterAcls(call.admin()).all().stream().map(AclRow::of).toList()));
    routes.changes(
        "POST acls",
        "Adds ACLs.",
        AclList.class,
        (call, list) -> new ClusterAcls(call.admin()).add(acls(list)));
    routes.changes(
        "POST acls/remove",
        "Removes exactly these ACLs.",
        AclList.class,
        (call, list) -> new ClusterAcls(call.admin()).remove(acls(list)));
    routes.reads(
        "GET acls/check",
        "Explains what a principal may do with a resource.",
        AccessQuestion.class,
        Decisions.class,
        SecurityRoutes::check);
    routes.reads("GET quotas", "Lists the quotas.", Quotas.class, SecurityRoutes::quotas);
    routes.changes(
        "PATCH quotas",
        "Sets or removes quotas of one entity.",
        Quota.class,
        SecurityRoutes::setQuota);
  }

  private static Users users(Call call) {
    Map<String, List<String>> mechanisms = new TreeMap<>();
    for (UserAdmin.Credential one : ClusterUsers.credentials(call.admin())) {
      mechanisms.computeIfAbsent(one.user(), _ -> new ArrayList<>()).add(one.scram().mechanism());
    }
    return new Users(
        mechanisms.entrySet().stream()
            .map(each -> new UserRow(each.getKey(), each.getValue()))
            .toList());
  }

  private static void setPassword(Call call, Password given) {
    ClusterUsers.requireValidName(call.path("user"));
    if (given.password.isEmpty()) {
      throw ApiError.invalid("The password is empty.");
    }
    call.user().require(Operation.ALTER, Resource.CLUSTER);
    ClusterUsers.set(
        call.admin(), call.path("user"), Secret.of(given.password), Scram.ITERATIONS_DEFAULT);
  }

  private static void removeUser(Call call, UserRemoval removal) {
    String name = call.confirmed("user", removal.confirm);
    if (Principal.user(name).toString().equals(call.user().caller().principal())) {
      throw new ApiError(409, "You are " + name + ", and would lock yourself out.");
    }
    ClusterUsers.remove(call.admin(), name, Boolean.TRUE.equals(removal.keepAcls));
  }

  private static List<Acl> acls(AclList list) {
    return list.acls.stream().map(AclRow::acl).toList();
  }

  /// Reasons quote ACLs and `super.users`. A user who may not read those learns only its own
  /// permissions, as from the authorized operations of Kafka's protocol.
  private static Decisions check(Call call, AccessQuestion question) {
    User user = call.user();
    String own = user.caller().principal();
    String principal = question.principal == null ? own : question.principal.strip();
    principal = principal.contains(":") ? principal : Principal.user(principal).toString();
    Resource resource =
        question.resourceType == ResourceType.CLUSTER
            ? Resource.CLUSTER
            : new Resource(question.resourceType, requireNonNullElse(question.name, ""));
    boolean aboutSelf = principal.equals(own) && question.host == null;
    if (!aboutSelf) {
      user.require(Operation.DESCRIBE, Resource.CLUSTER);
      user.require(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
    }
    if (question.host != null && IpAddress.canonical(question.host) == null) {
      throw ApiError.invalid("'" + question.host + "' is not an IP address.");
    }
    AccessPolicy policy = AccessPolicy.of(user.clients().configs().fixed());
    if (policy == null) {
      throw new ApiError(409, "This cluster has no ACLs, so everything is allowed.");
    }
    List<String> groups = principal.equals(own) ? user.caller().identity().groups() : List.of();
    var review = new AccessReview(policy, user.image().acls(), groups);
    Set<String> hosts =
        aboutSelf
            ? Set.of(user.caller().from().host())
            : question.host == null ? review.hosts(principal, resource) : Set.of(question.host);
    boolean seesAcls = user.may(Operation.DESCRIBE, Resource.CLUSTER);
    List<Decision> decisions = new ArrayList<>();
    for (String host : hosts) {
      for (Operation operation : resource.type().operations()) {
        Access access = review.decide(principal, host, operation, resource);
        String reason =
            seesAcls ? access.explanation() : "the reason needs DESCRIBE on the cluster";
        decisions.add(
            new Decision(
                operation,
                host,
                access.allowed(),
                reason,
                seesAcls && access.acl() != null ? AclRow.of(access.acl()) : null));
      }
    }
    return new Decisions(decisions);
  }

  private static Quotas quotas(Call call) {
    List<QuotaAdmin.Quotas> all =
        call.admin().ask((one, reply) -> one.quotas().describe(new TreeMap<>(), reply));
    return new Quotas(
        all.stream().map(one -> new Quota(one.entity(), new TreeMap<>(one.values()))).toList());
  }

  private static void setQuota(Call call, Quota quota) {
    call.admin()
        .<AlterClientQuotasResponse.EntryData>change(
            (one, reply) ->
                one.quotas()
                    .alter(new TreeMap<>(quota.entity), new TreeMap<>(quota.values), reply));
  }
}
