package barnabas.broker;

import barnabas.log.directory.LogDirectory;
import barnabas.log.file.LogId;
import barnabas.metadata.command.RegisterWithLogs;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.LogReport;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.wire.Problem;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replicas that a starting broker has lost, wholly or in part, compared with the metadata.
///
/// @param shortened replicas that lack synced records at their end
/// @param absent replicas without a folder, although all directories are present; the node may have
///   stopped before creating it
/// @param lost replicas whose directory is gone, was missing earlier, or is an older copy; they are
///   copied from their leaders
/// @param offline unreplicated logs whose directory is gone; they wait for it to come back
/// @param reports the logs that the controller must compare with other replicas
/// @param problems the losses that no other replica can make up for
record LogLosses(
    List<PartitionId> shortened,
    List<PartitionId> absent,
    List<PartitionId> lost,
    Set<LogId> offline,
    SortedMap<LogReport.Condition, List<RegisterWithLogs.Log>> reports,
    List<Problem> problems) {
  private static final Logger LOG = LoggerFactory.getLogger(LogLosses.class);

  /// Compares what recovery found with the metadata, and logs what is missing.
  static LogLosses of(
      ClusterImage image,
      int node,
      List<LogDirectory> directories,
      DirectoryIdentities own,
      Set<LogId> setAside) {
    Set<LogId> current = new HashSet<>();
    Set<LogId> shortened = new LinkedHashSet<>();
    for (int number = 0; number < directories.size(); number++) {
      if (!own.outdated().contains(number)) {
        current.addAll(directories.get(number).logs());
        shortened.addAll(directories.get(number).shortened());
        LogReports.logLostEnds(image, directories.get(number));
      }
    }
    current.removeAll(setAside);
    // Where a log has moved since, the older copy may be the one that is kept.
    own.outdated().forEach(number -> directories.get(number).logs().forEach(current::remove));
    SortedMap<LogReport.Condition, List<RegisterWithLogs.Log>> reports =
        LogReports.of(image, node, directories);
    Set<LogId> stale = stale(image, directories, own);
    AbsentLogs absent = AbsentLogs.of(image, node, current);
    directories.forEach(each -> LogReports.logLostFolders(image, each, absent.ids()));
    if (own.gone().isEmpty() && own.outdated().isEmpty()) {
      AbsentLogs unexpected =
          AbsentLogs.of(image, node, current, each -> !each.adding().contains(node));
      if (!unexpected.ids().isEmpty()) {
        LOG.warn(
            "no log directory has a folder for {}: replacing each with an empty log. This is expected only for partitions that were created while this node was down",
            unexpected.summary());
      }
      return new LogLosses(
          partitions(shortened),
          partitions(absent.ids()),
          partitions(stale),
          Set.of(),
          reports,
          LogReports.problems(image, directories, absent.ids()));
    }
    boolean mayReturn = own.outdated().isEmpty() && !own.replacesLostNode(image);
    AbsentLogs offline =
        AbsentLogs.of(
            image,
            node,
            current,
            each -> mayReturn && !isReplicated(each) && !each.adding().contains(node));
    current.addAll(offline.ids());
    current.removeAll(stale);
    AbsentLogs lost = AbsentLogs.of(image, node, current);
    logMissing(own, offline, lost);
    return new LogLosses(
        partitions(shortened),
        List.of(),
        partitions(lost.ids()),
        offline.ids(),
        reports,
        LogReports.problems(image, directories, lost.ids()));
  }

  private static void logMissing(DirectoryIdentities own, AbsentLogs offline, AbsentLogs lost) {
    if (!offline.ids().isEmpty()) {
      LOG.error(
          "log directories {} are gone, and with them the logs of {}, which stay offline: put the"
              + " disk back, or delete these topics",
          own.gone(),
          offline.summary());
    }
    if (!lost.ids().isEmpty()) {
      LOG.warn(
          "a log directory is empty, gone or an older copy: this broker leads none of {} until it"
              + " has caught up with another replica",
          lost.summary());
    }
  }

  /// Logs in directories that were away, of which this broker may have had another copy meanwhile:
  /// replicated ones, and all if nothing waited for the directory and another one is gone now.
  private static Set<LogId> stale(
      ClusterImage image, List<LogDirectory> directories, DirectoryIdentities own) {
    Set<LogId> stale = new LinkedHashSet<>();
    for (int number = 0; number < directories.size(); number++) {
      if (own.wasAway(number)) {
        boolean all = !own.wasAwaited(number) && !own.gone().isEmpty();
        directories.get(number).logs().stream()
            .filter(log -> all || isReplicated(image, log))
            .forEach(stale::add);
      }
    }
    return stale;
  }

  private static boolean isReplicated(ClusterImage image, LogId log) {
    PartitionState state = image.partition(new PartitionId(log.topicId(), log.partition()));
    return state != null && isReplicated(state);
  }

  private static boolean isReplicated(PartitionState state) {
    return state.replicas().size() - state.adding().size() > 1;
  }

  private static List<PartitionId> partitions(Set<LogId> logs) {
    return logs.stream().map(log -> new PartitionId(log.topicId(), log.partition())).toList();
  }
}
