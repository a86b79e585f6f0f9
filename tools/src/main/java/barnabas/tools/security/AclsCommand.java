package barnabas.tools.security;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.security.AccessReview;
import barnabas.admin.security.ClusterAcls;
import barnabas.admin.security.ClusterUsers;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.IpAddress;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.acl.Subjects;
import barnabas.metadata.config.NameSuggestion;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Lists, changes and explains ACLs.
@Command(
    name = "acls",
    addMethodSubcommands = false,
    description = "Shows, changes and explains ACLs.",
    footer = {
      "  ./barnabas acls add --user alice --role producer --topic orders",
      "  ./barnabas acls check --user alice --operation read --topic orders",
      "  ./barnabas acls who --topic orders"
    })
public record AclsCommand(Terminal terminal) {

  @Command(
      description = "Shows all ACLs, or those that apply to a user or to resources.",
      footer = {
        "  ./barnabas acls list",
        "  ./barnabas acls list --user alice --topic orders --json"
      })
  void list(
      @Mixin ConnectionOptions here,
      @Option(
              names = "--user",
              paramLabel = "NAME",
              description = "Those for this user or for all.")
          @Nullable String user,
      @Mixin ResourceOptions resources,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    Set<ResourcePattern> patterns = resources.patterns();
    try (var admin = here.admin()) {
      SortedSet<Acl> acls = new ClusterAcls(admin).all();
      if (user != null) {
        List<String> principals = List.of(OperationOptions.principal(user), Acl.EVERYONE);
        acls.removeIf(acl -> !principals.contains(acl.principal()));
      }
      if (!patterns.isEmpty()) {
        acls.removeIf(acl -> patterns.stream().noneMatch(one -> overlap(one, acl.pattern())));
      }
      table(acls).print(terminal.out(), json, "no ACLs");
    }
  }

  @Command(
      description = "Adds ACLs, and shows those that are new.",
      footer = {
        "  ./barnabas acls add --user alice --role consumer --topic orders --group billing",
        "  ./barnabas acls add --user shop --role owner --topic-prefix shop- --dry-run",
        "  ./barnabas acls add --user '*' --deny --operation delete --topic orders"
      })
  void add(@Mixin ConnectionOptions here, @Mixin AclChange change) {
    SortedSet<Acl> acls = change.acls();
    acls.stream()
        .map(Acl::principal)
        .distinct()
        .map(Subjects::misspelling)
        .filter(Objects::nonNull)
        .forEach(warning -> terminal.message("warning: " + warning));
    try (var admin = here.admin()) {
      var cluster = new ClusterAcls(admin);
      SortedSet<Acl> before = cluster.all();
      if (!change.dryRun) {
        // Add all of them: the broker that listed them may not have seen a recent removal.
        cluster.add(acls);
      }
      warnOfUnknownUsers(admin, acls, before);
      if (!change.deny && change.rights.roles.stream().anyMatch("consumer"::equalsIgnoreCase)) {
        warnOfMissingGroups(acls, before);
      }
      acls.removeAll(before);
      report(change, acls, "added", "these ACLs already exist");
    }
  }

  @Command(
      description =
          "Removes the ACLs that match all given options: allow rules, or deny rules with --deny.",
      footer = {
        "  ./barnabas acls remove --user alice --role producer --topic orders",
        "  ./barnabas acls remove --user alice --dry-run"
      })
  void remove(@Mixin ConnectionOptions here, @Mixin AclChange change) {
    Predicate<Acl> selection = change.selection();
    try (var admin = here.admin()) {
      var cluster = new ClusterAcls(admin);
      List<Acl> acls = cluster.all().stream().filter(selection).toList();
      if (!change.dryRun) {
        cluster.remove(acls);
      }
      report(change, acls, "removed", "no ACL matches; nothing is removed");
    }
  }

  @Command(
      description = {
        "Shows a user's permissions on resources, with the reasons.",
        "The exit code is 1 if something that --role or --operation names is refused."
      },
      footer = {
        "  ./barnabas acls check --user alice --topic orders",
        "  ./barnabas acls check --user alice --role consumer --topic orders --group billing"
      })
  int check(
      @Mixin ConnectionOptions here,
      @Option(
              names = "--user",
              paramLabel = "NAME",
              required = true,
              description = "The user to check, or Group:NAME.")
          String user,
      @Option(
              names = "--member-of",
              paramLabel = "NAME",
              description = "A group in the user's token. May be repeated.")
          @Nullable List<String> groups,
      @Option(
              names = "--host",
              paramLabel = "ADDRESS",
              description =
                  "From this IP address (default: each that its ACLs name, and any other).")
          @Nullable String host,
      @Mixin ResourceOptions resources,
      @Mixin OperationOptions rights,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    if (host != null && IpAddress.canonical(host) == null) {
      throw ToolFailure.usage("--host: '" + host + "' is not an IP address");
    }
    String principal = OperationOptions.principal(user);
    Set<ResourcePattern> patterns = resources.single();
    AccessReview review = review(here, groups == null ? List.of() : groups);
    var table = new Table("RESOURCE", "NAME", "OPERATION", "HOST", "ALLOWED", "REASON");
    boolean allowed = true;
    for (ResourcePattern pattern : patterns) {
      Resource resource = ResourceOptions.named(pattern);
      for (String from : host == null ? review.hosts(principal, resource) : Set.of(host)) {
        for (Operation operation : rights.asked(resource.type())) {
          Access access = review.decide(principal, from, operation, resource);
          table.add(
              resource.type(),
              resource.name(),
              operation,
              from,
              access.allowed(),
              access.explanation());
          allowed &= access.allowed();
        }
      }
    }
    table.print(terminal.out(), json);
    return allowed || rights.isEmpty() ? 0 : ToolFailure.REFUSED;
  }

  @Command(
      description = "Shows which users have which permissions on resources, including super users.",
      footer = {
        "  ./barnabas acls who --topic orders",
        "  ./barnabas acls who --cluster --operation alter"
      })
  void who(
      @Mixin ConnectionOptions here,
      @Mixin ResourceOptions resources,
      @Mixin OperationOptions rights,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    Set<ResourcePattern> patterns = resources.single();
    AccessReview review = review(here, List.of());
    var table = new Table("RESOURCE", "NAME", "PRINCIPAL", "HOST", "OPERATIONS");
    for (ResourcePattern one : patterns) {
      for (var grant : review.grants(ResourceOptions.named(one), rights.asked(one.type()))) {
        table.add(one.type(), one.name(), grant.principal(), grant.host(), grant.operations());
      }
    }
    table.print(terminal.out(), json, "nobody");
  }

  /// Only a warning, since users of certificates and tokens are listed nowhere.
  private void warnOfUnknownUsers(BlockingAdmin admin, Set<Acl> acls, Set<Acl> before) {
    List<String> users;
    try {
      users = ClusterUsers.credentials(admin).stream().map(one -> one.user()).toList();
    } catch (ToolFailure _) {
      return;
    }
    acls.stream()
        .map(Acl::principal)
        .distinct()
        .filter(principal -> principal.matches("User:(?!ANONYMOUS$)[^=*]+"))
        .filter(principal -> before.stream().noneMatch(acl -> acl.principal().equals(principal)))
        .map(principal -> principal.substring(Subjects.USER.length()))
        .filter(user -> !users.isEmpty() && !users.contains(user))
        .forEach(
            user ->
                terminal.message(
                    "warning: there is no user "
                        + user
                        + " with a SCRAM password"
                        + NameSuggestion.question(users, user)));
  }

  private void warnOfMissingGroups(Set<Acl> acls, Set<Acl> before) {
    List<String> withGroup =
        Stream.concat(acls.stream(), before.stream())
            .filter(acl -> acl.pattern().type() == ResourceType.GROUP)
            .map(Acl::principal)
            .toList();
    acls.stream()
        .map(Acl::principal)
        .distinct()
        .filter(principal -> !withGroup.contains(principal) && !withGroup.contains(Acl.EVERYONE))
        .forEach(
            principal ->
                terminal.message(
                    "warning: "
                        + principal
                        + " has no ACL for a group, which most consumers need; give --group or --group-prefix"));
  }

  private AccessReview review(ConnectionOptions here, List<String> groups) {
    try (var admin = here.admin()) {
      var cluster = new ClusterAcls(admin);
      Acls acls = Acls.of(cluster.all());
      AccessPolicy policy = cluster.policy();
      if (policy == null) {
        terminal.message(
            "acls: the broker does not expose its super.users and allow.everyone.if.no.acl.found;"
                + " the result is based on the ACLs alone");
        policy = new AccessPolicy(Set.of(), false);
      }
      return new AccessReview(
          policy, acls, groups.stream().map(each -> each.replaceFirst("^Group:", "")).toList());
    }
  }

  private void report(AclChange change, Collection<Acl> acls, String done, String ifNone) {
    table(acls).print(terminal.out(), change.json, ifNone);
    if (!acls.isEmpty() && !change.json) {
      String count = Counts.of(acls.size(), "ACL") + " ";
      terminal.println(count + (change.dryRun ? "would be " : "") + done);
    }
  }

  private static boolean overlap(ResourcePattern one, ResourcePattern other) {
    return one.covers(ResourceOptions.named(other)) || other.covers(ResourceOptions.named(one));
  }

  private static Table table(Collection<Acl> acls) {
    var table =
        new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "PATTERN", "NAME", "HOST");
    for (Acl acl : acls) {
      ResourcePattern on = acl.pattern();
      table.add(
          acl.principal(),
          acl.permission(),
          acl.operation(),
          on.type(),
          on.patternType(),
          on.name(),
          acl.host());
    }
    return table;
  }
}
