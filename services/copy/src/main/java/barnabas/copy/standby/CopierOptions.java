package barnabas.copy.standby;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The copier's options besides the selection of topics. The standby stores them, so that a switch
/// and a later copier act alike without being told again.
///
/// @param replicationFactor for new topics; 0 for that of each source
/// @param keptUsers users or principals of the standby whose passwords and ACLs stay as they are
public record CopierOptions(int replicationFactor, boolean skipsUsers, List<String> keptUsers) {
  /// Between the stored arguments. A certificate's name may have spaces and commas.
  private static final String SEPARATOR = "\t";

  private static final String REPLICAS = "--replication-factor=";
  private static final String NO_USERS = "--no-users";
  private static final String KEEP = "--keep-user=";

  /// The reverse of [#text].
  static CopierOptions parse(String text) {
    List<String> all = List.of(text.split(SEPARATOR, -1));
    return new CopierOptions(
        values(all, REPLICAS).mapToInt(Integer::parseInt).sum(),
        all.contains(NO_USERS),
        values(all, KEEP).toList());
  }

  /// Empty if no option is given.
  public String text() {
    List<String> arguments = new ArrayList<>();
    if (replicationFactor != 0) {
      arguments.add(REPLICAS + replicationFactor);
    }
    if (skipsUsers) {
      arguments.add(NO_USERS);
    }
    keptPrincipals().forEach(each -> arguments.add(KEEP + each));
    return String.join(SEPARATOR, arguments);
  }

  /// The same options, which also leave alone what other options do.
  CopierOptions alsoKeeping(boolean allPasswords, List<String> users) {
    return new CopierOptions(
        replicationFactor,
        skipsUsers || allPasswords,
        Stream.concat(keptUsers.stream(), users.stream()).toList());
  }

  SortedSet<String> keptPrincipals() {
    return keptUsers.stream()
        .map(name -> name.matches("(User|Group):.*") ? name : "User:" + name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<String> values(List<String> arguments, String prefix) {
    return arguments.stream()
        .filter(each -> each.startsWith(prefix))
        .map(each -> each.substring(prefix.length()));
  }
}
