package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.state.AclCheck;
import barnabas.copy.state.ExpiredRecords;
import barnabas.copy.state.KeptGroups;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The options that several commands for copies have, as mixins.
public final class CopyOptions {
  private CopyOptions() {}

  /// Selects topics by name.
  public static final class Topics {
    @Option(
        names = {"--topics", "--topic"},
        split = ",",
        paramLabel = "NAME",
        description = "Only these topics, separated by commas; * stands for any text.")
    List<String> included = new ArrayList<>();

    @Option(
        names = "--exclude",
        split = ",",
        paramLabel = "NAME",
        description = "Not these topics; * stands for any text.")
    List<String> excluded = new ArrayList<>();

    public TopicSelection value() {
      return new TopicSelection(included, excluded);
    }
  }

  /// Waives the check of ACLs.
  public static final class Acls {
    @Option(
        names = "--without-acls",
        description = "Go on although this cluster would not enforce the topics' ACLs.")
    boolean isWaived;

    public AclCheck value() {
      return new AclCheck(isWaived);
    }
  }

  /// Names groups that keep their offsets.
  public static final class Groups {
    @Option(
        names = "--keep-offsets",
        split = ",",
        paramLabel = "GROUP",
        description = "Groups that already run here, and may keep their offsets; * for all.")
    List<String> groups = new ArrayList<>();

    public KeptGroups value() {
      return new KeptGroups(groups);
    }
  }

  /// Decides on records beyond their retention.
  public static final class Expired {
    @Option(
        names = "--keep-expired",
        description = "Set retention.ms=-1 for topics that have records beyond their retention.")
    boolean keeps;

    @Option(names = "--allow-expired", description = "Let retention delete such records.")
    boolean allows;

    public ExpiredRecords value() {
      if (keeps && allows) {
        throw ToolFailure.usage("--keep-expired, --allow-expired: give one of them");
      }
      return new ExpiredRecords(keeps, allows);
    }
  }
}
