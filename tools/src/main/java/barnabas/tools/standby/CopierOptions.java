package barnabas.tools.standby;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The copier's options besides the selection of topics. The standby stores them, so that a switch
/// and a later copier act alike without being told again.
final class CopierOptions {

  /// Between the stored arguments. A certificate's name may have spaces and commas.
  private static final String SEPARATOR = "\t";

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description = "For new topics (default: the source's, as far as there are brokers).")
  int replicationFactor;

  @Option(
      names = "--keep-user",
      paramLabel = "USER",
      description =
          "A user of the standby whose password and ACLs are not copied or deleted, like those of"
              + " its super users and of this command's user. May be repeated.")
  List<String> keptUsers = new ArrayList<>();

  @Option(
      names = "--no-users",
      description = "Copy no passwords, so that the source's user needs no ALTER on the cluster.")
  boolean skipsUsers;

  /// The reverse of [#text].
  static CopierOptions parse(String text) {
    return CommandLine.populateCommand(
        new CopierOptions(), text.isEmpty() ? new String[0] : text.split(SEPARATOR, -1));
  }

  /// Empty if no option is given.
  String text() {
    List<String> arguments = new ArrayList<>();
    if (replicationFactor != 0) {
      arguments.add("--replication-factor=" + replicationFactor);
    }
    if (skipsUsers) {
      arguments.add("--no-users");
    }
    keptPrincipals().forEach(each -> arguments.add("--keep-user=" + each));
    return String.join(SEPARATOR, arguments);
  }

  SortedSet<String> keptPrincipals() {
    return keptUsers.stream()
        .map(name -> name.matches("(User|Group):.*") ? name : "User:" + name)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
