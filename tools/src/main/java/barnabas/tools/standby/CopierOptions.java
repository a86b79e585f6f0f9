package barnabas.tools.standby;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The options of the commands that copy.
final class CopierOptions {

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description = "For new topics (default: the source's, as far as there are brokers).")
  int replicationFactor;

  @Option(
      names = "--keep-users",
      split = ",",
      paramLabel = "USER",
      description =
          "Users of the standby whose passwords and ACLs stay, beside its super users and this"
              + " command's user.")
  List<String> keptUsers = new ArrayList<>();

  @Option(
      names = "--no-users",
      description = "Copy no passwords, so that the source's user needs no ALTER on the cluster.")
  boolean skipsUsers;

  List<String> keptUsers() {
    return keptUsers;
  }

  boolean copiesUsers() {
    return !skipsUsers;
  }
}
