package barnabas.broker;

import barnabas.log.directory.LogDirectory;
import barnabas.log.file.LogId;
import barnabas.metadata.ClusterImage;
import barnabas.metadata.PartitionId;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a starting broker lacks of the replicas that the metadata gives it.
///
/// @param doubtful replicas without a folder or a tail, although all directories are there: the
///   node may have ended before the folder was made
/// @param lost replicas whose directory is gone or an older copy; they are copied from their
///   leaders
/// @param offline only replicas whose directory is gone; they wait for it to come back
record LogLosses(List<PartitionId> doubtful, List<PartitionId> lost, Set<LogId> offline) {
  private static final Logger LOG = LoggerFactory.getLogger(LogLosses.class);

  /// Compares what recovery found with the metadata, and logs what is missing.
  static LogLosses of(
      ClusterImage image, int node, List<LogDirectory> directories, OwnDirectories own) {
    Set<LogId> current = new HashSet<>();
    Set<LogId> shortened = new LinkedHashSet<>();
    for (int number = 0; number < directories.size(); number++) {
      if (!own.outdated().contains(number)) {
        current.addAll(directories.get(number).logs());
        shortened.addAll(directories.get(number).shortened());
      }
    }
    AbsentLogs absent = AbsentLogs.of(image, node, current);
    if (own.gone().isEmpty() && own.outdated().isEmpty()) {
      if (!absent.ids().isEmpty()) {
        LOG.warn(
            "no log directory has a folder for {}: an empty log takes the place of each",
            absent.inWords());
      }
      shortened.addAll(absent.ids());
      return new LogLosses(partitions(shortened), List.of(), Set.of());
    }
    boolean mayReturn = own.outdated().isEmpty();
    AbsentLogs offline =
        AbsentLogs.of(image, node, current, each -> mayReturn && each.replicas().size() == 1);
    current.addAll(offline.ids());
    AbsentLogs lost = AbsentLogs.of(image, node, current);
    if (!offline.ids().isEmpty()) {
      LOG.error(
          "log directories {} are gone, and with them the logs of {}, which stay offline: put the"
              + " disk back, or delete these topics",
          own.gone(),
          offline.inWords());
    }
    if (!lost.ids().isEmpty()) {
      LOG.warn(
          "a log directory is empty, gone or an older copy: this broker leads none of {} until it"
              + " has caught up with another replica",
          lost.inWords());
    }
    return new LogLosses(partitions(shortened), partitions(lost.ids()), offline.ids());
  }

  private static List<PartitionId> partitions(Set<LogId> logs) {
    return logs.stream().map(log -> new PartitionId(log.topicId(), log.partition())).toList();
  }
}
