package barnabas.tools.security;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.PatternType;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.ResourcePattern;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.config.TopicNames;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that say which ACLs are added or removed.
final class AclChange {

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "A user, a certificate's subject, Group:NAME, or '*' for all. May be repeated.")
  List<String> users = new ArrayList<>();

  @Mixin ResourceOptions resources = new ResourceOptions();
  @Mixin OperationOptions rights = new OperationOptions();

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Only from this IP address or subnet. May be repeated.")
  List<String> hosts = new ArrayList<>();

  @Option(names = "--deny", description = "ACLs that deny, instead of those that allow.")
  boolean deny;

  @Option(names = "--dry-run", description = "Show the ACLs, and change nothing.")
  boolean dryRun;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  /// An ACL for each user, resource, operation and host.
  SortedSet<Acl> acls() {
    if (users.isEmpty()) {
      throw ToolFailure.usage("give --user");
    }
    var acls = new TreeSet<Acl>();
    for (ResourcePattern pattern : resources.required()) {
      for (Operation operation : rights.fitting(pattern.type())) {
        for (String host : hosts.isEmpty() ? List.of(Acl.ANY_HOST) : hosts) {
          principals()
              .forEach(
                  principal ->
                      acls.add(new Acl(pattern, principal, host, operation, permission())));
        }
      }
    }
    acls.forEach(AclChange::requireEffective);
    return acls;
  }

  /// Selects ACLs; an omitted option matches anything. But the permission type must always match,
  /// since removing a denial grants something.
  Predicate<Acl> selection() {
    Set<ResourcePattern> patterns = resources.patterns();
    List<String> principals = principals();
    if (principals.isEmpty() && patterns.isEmpty()) {
      throw ToolFailure.usage("give --user, or a resource such as --topic");
    }
    Map<ResourceType, Set<Operation>> operations = new EnumMap<>(ResourceType.class);
    List.of(ResourceType.values()).forEach(type -> operations.put(type, rights.on(type)));
    return acl ->
        acl.permission() == permission()
            && (principals.isEmpty() || principals.contains(acl.principal()))
            && (patterns.isEmpty() || patterns.contains(acl.pattern()))
            && (hosts.isEmpty() || hosts.contains(acl.host()))
            && (rights.isEmpty()
                || operations
                    .getOrDefault(acl.pattern().type(), Set.of())
                    .contains(acl.operation()));
  }

  private List<String> principals() {
    return users.stream().map(OperationOptions::principal).toList();
  }

  private Permission permission() {
    return deny ? Permission.DENY : Permission.ALLOW;
  }

  /// Brokers accept ACLs that can never match. Such a deny rule is a hidden security hole.
  private static void requireEffective(Acl acl) {
    ResourcePattern pattern = acl.pattern();
    if (pattern.name().contains("*")
        && !pattern.equals(ResourcePattern.literal(pattern.type(), ResourcePattern.WILDCARD))) {
      throw ToolFailure.usage(
          "'"
              + pattern.name()
              + "': * works only as a whole name; for a prefix give --topic-prefix or the like, without *");
    }
    requireTopicName(pattern);
    if (!acl.hasUsableHost()) {
      throw ToolFailure.usage("--host: '" + acl.host() + "' is not an IP address or subnet");
    }
    String fault = acl.fault();
    if (fault != null) {
      throw ToolFailure.usage(fault);
    }
  }

  private static void requireTopicName(ResourcePattern pattern) {
    String name = pattern.name();
    if (pattern.type() != ResourceType.TOPIC || name.equals(ResourcePattern.WILDCARD)) {
      return;
    }
    // Dots alone are not a valid name, but are a valid prefix.
    boolean dots = pattern.patternType() == PatternType.PREFIXED && name.matches("\\.+");
    String fault = dots ? null : TopicNames.fault(name);
    if (fault != null) {
      throw ToolFailure.usage("'" + name + "': " + fault + " For several, repeat the option");
    }
  }
}
