package barnabas.sql.service;

import barnabas.sql.type.SqlRefusal;
import java.util.Set;
import java.util.function.BiPredicate;

/// A caller with fixed permissions, whose changes are not audited.
///
/// @param groupTopics the topics that only its groups may use; null without groups
public record TestUser(
    String principal, String host, BiPredicate<Permission, String> rights, Set<String> groupTopics)
    implements Caller {
  public TestUser(String principal, String host, BiPredicate<Permission, String> rights) {
    this(principal, host, rights, null);
  }

  /// A user with all permissions.
  public TestUser(String principal) {
    this(principal, (_, _) -> true);
  }

  TestUser(String principal, BiPredicate<Permission, String> rights) {
    this(principal, "", rights);
  }

  @Override
  public boolean may(Permission right, String topic) {
    return rights.test(right, topic);
  }

  @Override
  public void require(Permission right, String topic) {
    if (!may(right, topic)) {
      throw new SqlRefusal(SqlRefusal.Kind.FORBIDDEN, right + " " + topic);
    }
  }

  @Override
  public void changed(String what) {}

  @Override
  public boolean otherMay(String other, Permission right, String topic) {
    return !hasGroups() || !groupTopics.contains(topic);
  }

  @Override
  public boolean hasGroups() {
    return groupTopics != null;
  }
}
