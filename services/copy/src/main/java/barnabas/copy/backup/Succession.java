package barnabas.copy.backup;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Topology;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicSelection;
import barnabas.copy.log.Comparison;
import barnabas.copy.state.Points;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides whether a cluster may add a backup to a repository, and what that backup follows. The
/// repository's owner is the cluster that still has the history of the last backup's point. Any
/// other needs `--full`, and begins a [Manifest#history] of its own. Owned by the command's thread.
final class Succession {
  private final Endpoint cluster;
  private final Repository repository;
  private final Points points;
  private final Report report;

  /// The complete backups when this one began.
  private List<String> ids = List.of();

  /// @param newest the cluster's own last complete backup, if there is one
  /// @param base the backup or the progress whose records are continued
  /// @param isVerified whether the cluster is known to have made the base
  /// @param beginsHistory whether the earlier backups may be another cluster's
  record Start(
      @Nullable Manifest newest,
      @Nullable Manifest base,
      boolean isVerified,
      boolean beginsHistory) {

    @Nullable String history(String id) {
      Manifest last = base == null ? newest : base;
      return beginsHistory ? id : last == null ? null : last.history();
    }
  }

  Succession(Endpoint cluster, Repository repository, Points points, Report report) {
    this.cluster = cluster;
    this.repository = repository;
    this.points = points;
    this.report = report;
  }

  Start begin(TopicSelection selection, boolean isFull) {
    ids = repository.ids();
    Manifest newest = newest();
    boolean isForeign = newest != null && isForeign(newest);
    if (newest != null && (!isFull || selection.namesTopics())) {
      requireSameSelection(newest, selection, isFull);
    }
    if (isFull) {
      return new Start(isForeign ? null : newest, null, false, isForeign);
    }
    if (repository.unfinished() instanceof Manifest progress
        && (newest == null || progress.id().compareTo(newest.id()) > 0)) {
      requireSameCluster(progress);
      if (historyOf(progress) != Comparison.Result.DIFFERENT) {
        return new Start(
            isForeign ? null : newest,
            progress,
            historyOf(progress) == Comparison.Result.EQUAL,
            false);
      }
    }
    if (newest == null) {
      return new Start(null, null, false, false);
    }
    requireSameCluster(newest);

    // Release 0.5 has removed the mark of the backup before a damaged one.
    if (isForeign && newest.id().equals(ids.getLast())) {
      throw notOwner(newest);
    }
    return new Start(
        newest, newest, !isForeign && historyOf(newest) == Comparison.Result.EQUAL, isForeign);
  }

  /// Two copies of a cluster may both have the history of the last backup. The second to end
  /// refuses.
  void requireNoRival() {
    List<String> before = ids;
    ids = repository.ids();
    if (!ids.isEmpty()
        && !before.contains(ids.getLast())
        && newest() instanceof Manifest rival
        && isForeign(rival)) {
      throw notOwner(rival);
    }
  }

  private boolean isForeign(Manifest manifest) {
    return !manifest.clusterId().equals(cluster.describe().clusterId())
        || historyOf(manifest) == Comparison.Result.DIFFERENT;
  }

  private Comparison.Result historyOf(Manifest manifest) {
    return points.peek(manifest.anyMark()).history();
  }

  private static ToolFailure notOwner(Manifest last) {
    return Cause.NOT_OWNER.failure(
        "this cluster does not know the last backup, %s: its data was put back to an earlier state, or it and the cluster that made that backup are copies of one another. Nothing was added",
        last.id());
  }

  /// The newest backup is restored by default, and outlives pruning. So it must not have fewer
  /// topics by accident.
  private static void requireSameSelection(
      Manifest newest, TopicSelection selection, boolean isFull) {
    String before = Objects.requireNonNullElse(newest.selection(), "");
    boolean narrows = selection.namesTopics() && !TopicSelection.parse(before).namesTopics();
    if (narrows || (!isFull && !before.equals(selection.text()))) {
      throw new CopyFailure(
          narrows ? Cause.FEWER_TOPICS : Cause.OTHER_SELECTION,
          "the backups there are of " + (before.isEmpty() ? "all topics" : "'" + before + "'"));
    }
  }

  /// The newest backup whose manifest can be read.
  private @Nullable Manifest newest() {
    for (String id : ids.reversed()) {
      try {
        return repository.manifest(id);
      } catch (ToolFailure damaged) {
        report.note(damaged.getMessage() + "; this backup does not depend on it");
      }
    }
    return null;
  }

  /// After a disaster, a scheduled backup of the empty cluster would become the one that is
  /// restored.
  private void requireSameCluster(Manifest base) {
    Topology topology = cluster.describe();
    Set<Uuid> ids =
        topology.topics().values().stream().map(Topology.Topic::id).collect(Collectors.toSet());
    boolean sharesTopics =
        base.topics().isEmpty()
            || base.topics().stream().anyMatch(each -> ids.contains(each.definition().topicId()));
    if (!sharesTopics || !base.clusterId().equals(topology.clusterId())) {
      throw Cause.OTHER_CLUSTER.failure(
          "the last backup is of another cluster, or all its topics are gone");
    }
  }
}
