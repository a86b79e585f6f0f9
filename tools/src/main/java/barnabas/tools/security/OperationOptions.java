package barnabas.tools.security;

import static barnabas.auth.UserIdentity.GROUP;
import static barnabas.metadata.acl.Subjects.USER;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/// Options that select ACL operations, individually or by role.
final class OperationOptions {

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      split = ",",
      description = "producer, consumer, viewer (no records) or owner (everything).")
  List<String> roles = new ArrayList<>();

  @Option(
      names = "--operation",
      paramLabel = "OPERATION",
      split = ",",
      description = "By Kafka's name, such as read, write, describe-configs or all.")
  List<String> operations = new ArrayList<>();

  /// The principal for a name, with or without the `User:` prefix. An unprefixed name that looks
  /// like a list or a misspelled prefix is rejected, since its ACLs would match no user.
  /// `Group:NAME` is a group of users.
  static String principal(String user) {
    if (user.regionMatches(true, 0, GROUP, 0, GROUP.length())) {
      if (!user.startsWith(GROUP) || user.equals(GROUP) || user.equals(GROUP + "*")) {
        throw ToolFailure.usage(
            "--user: give one group, such as Group:sales, or '*' for all users."
                + " For a user of this name, write User: before it");
      }
      return user;
    }
    boolean list = user.contains(",") && !user.contains("=");
    if (!user.startsWith(USER) && (list || user.regionMatches(true, 0, USER, 0, USER.length()))) {
      throw ToolFailure.usage(
          "--user: give one name, such as alice; if '%s' is one, write %s before it"
              .formatted(user, USER));
    }
    String principal = user.startsWith(USER) ? user : USER + user;
    if (principal.equals(USER)) {
      throw ToolFailure.usage("--user: the name is empty");
    }
    return principal;
  }

  boolean isEmpty() {
    return roles.isEmpty() && operations.isEmpty();
  }

  /// The operations that are named for a resource of a type.
  SortedSet<Operation> on(ResourceType type) {
    var named = new TreeSet<Operation>();
    roles.forEach(role -> named.addAll(choice("--role", role, AclRole.values()).operations(type)));
    operations.forEach(one -> named.add(choice("--operation", one, Operation.values())));
    return named;
  }

  /// The same, but fails if there are none or if one does not apply to the type.
  SortedSet<Operation> fitting(ResourceType type) {
    SortedSet<Operation> named = on(type);
    if (named.isEmpty()) {
      throw ToolFailure.usage(
          isEmpty()
              ? "give --role or --operation"
              : "--role " + String.join(",", roles) + " does not apply to a " + type);
    }
    for (Operation one : named) {
      if (one != Operation.ALL && !type.operations().contains(one)) {
        throw ToolFailure.usage(
            "a " + type + " has no operation " + one + "; it has " + type.operations());
      }
    }
    return named;
  }

  /// The operations to check: those named, or all by default.
  Collection<Operation> asked(ResourceType type) {
    return isEmpty() || fitting(type).contains(Operation.ALL) ? type.operations() : fitting(type);
  }

  /// Accepts `DescribeConfigs`, `describe-configs` and `DESCRIBE_CONFIGS` alike.
  private static <E extends Enum<E>> E choice(String option, String word, E[] choices) {
    for (E choice : choices) {
      if (choice.name().replace("_", "").equalsIgnoreCase(word.replaceAll("[-_ ]", ""))) {
        return choice;
      }
    }
    throw ToolFailure.usage(option + ": '" + word + "' is not one of " + List.of(choices));
  }
}
