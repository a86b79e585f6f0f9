package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.ToolFailure;
import barnabas.metadata.image.Features;
import barnabas.process.text.LauncherName;
import barnabas.tools.connection.NodeSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The releases that the nodes of a cluster run.
///
/// @param nodes the nodes that answered
/// @param warnings one error message for each other node
record Releases(List<NodeSnapshot> nodes, List<String> warnings) {

  static Releases of(NodeAccess access) {
    BlockingAdmin admin = access.admin();
    ClusterSnapshot cluster = ClusterSnapshot.of(admin, QuorumSnapshot.of(admin));
    var releases = new Releases(new ArrayList<>(), new ArrayList<>());
    for (int id : cluster.nodeIds()) {
      try {
        releases.nodes.add(access.facts(cluster, id));
      } catch (ToolFailure e) {
        releases.warnings.add(String.valueOf(e.getMessage()));
      }
    }
    return releases;
  }

  /// The cluster's level of `barnabas.version`.
  int level() {
    return nodes.stream().mapToInt(NodeSnapshot::level).max().orElse(0);
  }

  /// The highest level that any node supports.
  int levelMax() {
    return nodes.stream().mapToInt(NodeSnapshot::levelMax).max().orElse(0);
  }

  /// Why the cluster cannot be raised to [#levelMax]; null if it can, or already is.
  @Nullable String obstacle() {
    if (!warnings.isEmpty()) {
      return String.join("; ", warnings);
    }
    List<Integer> older =
        nodes.stream().filter(one -> one.levelMax() < levelMax()).map(NodeSnapshot::id).toList();
    return older.isEmpty()
        ? null
        : "level %d needs a newer release on the nodes %s: ./barnabas cluster upgrade"
            .formatted(levelMax(), older);
  }

  /// The level, and what is left to do.
  String summary() {
    String next = obstacle();
    if (next == null && level() < levelMax()) {
      next = "to enable level " + levelMax() + ": ./barnabas cluster finalize";
    }
    return LauncherName.in(
        "%s is at level %d%s"
            .formatted(Features.BARNABAS_VERSION, level(), next == null ? "" : "; " + next));
  }
}
