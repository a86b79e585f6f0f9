package barnabas.auth;

import java.util.ArrayList;
import java.util.List;

/// A user with the groups of one login, as ACLs see it (ADR 39). Quotas and ownership use only the
/// principal.
///
/// @param groups names without `Group:`, and without line breaks
public record UserIdentity(Principal principal, List<String> groups) {
  /// The prefix of a group's principal.
  public static final String GROUP = "Group:";

  /// Stands for the groups of the user's last login, of which only the denials apply.
  public static final String LAST_GROUPS = "";

  public UserIdentity {
    groups = List.copyOf(groups);
  }

  public static UserIdentity withoutGroups(Principal principal) {
    return new UserIdentity(principal, List.of());
  }

  /// The identity of what acts for a user beyond a login: a delegation token or a persistent query.
  public static UserIdentity delegatedBy(Principal owner) {
    return new UserIdentity(owner, List.of(LAST_GROUPS));
  }

  /// The inverse of [#encode].
  ///
  /// @throws IllegalArgumentException if the text has no user
  public static UserIdentity decode(String text) {
    List<String> groups = new ArrayList<>();
    int start = 0;
    while (text.startsWith(GROUP, start)) {
      int end = text.indexOf('\n', start);
      if (end < 0) {
        throw new IllegalArgumentException("an identity without a user");
      }
      groups.add(text.substring(start + GROUP.length(), end));
      start = end + 1;
    }
    return new UserIdentity(Principal.parse(text.substring(start)), groups);
  }

  /// A line for each of [#principals]. The user is last, so that no name can pass for a group.
  public String encode() {
    return String.join("\n", principals());
  }

  /// The groups and then the user, as ACLs name them.
  public List<String> principals() {
    List<String> all = new ArrayList<>();
    for (String group : groups) {
      all.add(GROUP + group);
    }
    all.add(principal.toString());
    return all;
  }
}
