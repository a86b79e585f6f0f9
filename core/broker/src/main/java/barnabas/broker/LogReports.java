package barnabas.broker;

import barnabas.log.directory.FoundLog;
import barnabas.log.directory.LogDirectory;
import barnabas.log.file.LogId;
import barnabas.log.recovery.Loss;
import barnabas.metadata.command.RegisterWithLogs;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.LogReport;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the recovered logs that may lack synced records: to the controller, which compares them
/// with other replicas (ADR 33), and to the operator.
final class LogReports {
  private static final Logger LOG = LoggerFactory.getLogger(LogReports.class);
  private static final int NAMES_PER_LINE = 100;

  private LogReports() {}

  /// The reports on the replicas that the controller may elect. Only a clean stop proves where a
  /// log ended, so after a crash these are all such replicas. After a recovery of the quorum, any
  /// replica may have the best log.
  static SortedMap<LogReport.Condition, List<RegisterWithLogs.Log>> of(
      ClusterImage image, int node, List<LogDirectory> directories) {
    if (!image.hasBrokerBesides(node) || !Features.reached(image, Features.LOG_ENDS_LEVEL)) {
      return new TreeMap<>();
    }
    var lookup = new PartitionLookup(image);
    SortedMap<LogReport.Condition, List<RegisterWithLogs.Log>> reports = new TreeMap<>();
    for (LogDirectory directory : directories) {
      for (FoundLog found : directory.foundLogs()) {
        var id = new PartitionId(found.log().topicId(), found.log().partition());
        PartitionState partition = lookup.partition(id);
        if ((partition != null && partition.isRecovering())
            || (isInDoubt(directory, found) && mayBeElected(node, partition))) {
          reports
              .computeIfAbsent(condition(found.loss()), _ -> new ArrayList<>())
              .add(
                  new RegisterWithLogs.Log(
                      id.topicId(), id.index(), found.lastEpoch(), found.endOffset()));
        }
      }
    }
    return reports;
  }

  /// Logs the offsets from which records may be missing. Damaged ranges are logged by their logs.
  static void logLostEnds(ClusterImage image, LogDirectory directory) {
    for (String names : ends(image, directory, Loss.END)) {
      LOG.error(
          "log directory {} is damaged. Any records from these offsets on are lost, unless other replicas have them: {}",
          directory.path(),
          names);
    }
    for (String names : ends(image, directory, Loss.LAST_WRITE)) {
      LOG.warn(
          "the last write to log directory {} is incomplete: a crash has interrupted it, or it is damaged. Its records from these offsets on are dropped: {}",
          directory.path(),
          names);
    }
  }

  /// Logs the offsets of those absent logs that the directory remembers.
  static void logLostFolders(ClusterImage image, LogDirectory directory, Set<LogId> absent) {
    directory
        .lostFolders()
        .forEach(
            (log, end) -> {
              if (absent.contains(log) && image.topic(log.topicId()) instanceof Topic topic) {
                LOG.error(
                    "{}-{}: its folder in {} is gone. The records before offset {}, and any later ones, are lost unless other replicas have them",
                    topic.name(),
                    log.partition(),
                    directory.path(),
                    end);
              }
            });
  }

  /// One problem for each topic that may have lost the end of a partition's only log. Consumers
  /// meet no error there, since new records take those offsets.
  static List<Problem> problems(
      ClusterImage image, List<LogDirectory> directories, Set<LogId> absent) {
    SortedMap<LogId, String> losses = new TreeMap<>();
    for (LogDirectory directory : directories) {
      for (FoundLog found : directory.foundLogs()) {
        if (found.loss() == Loss.END) {
          losses.put(
              found.log(),
              "from offset %d on, since %s is damaged"
                  .formatted(found.endOffset(), directory.path()));
        }
      }
      directory
          .lostFolders()
          .forEach(
              (log, end) -> {
                if (absent.contains(log) && end > 0) {
                  losses.put(
                      log,
                      "up to offset %d at least, since its folder in %s is gone"
                          .formatted(end, directory.path()));
                }
              });
    }
    SortedMap<String, Problem> problems = new TreeMap<>();
    losses.forEach(
        (log, where) -> {
          if (image.topic(log.topicId()) instanceof Topic topic
              && image.partition(new PartitionId(log.topicId(), log.partition()))
                  instanceof PartitionState state
              && state.replicas().size() == 1) {
            problems.putIfAbsent(topic.name(), problem(topic.name(), log.partition(), where));
          }
        });
    return List.copyOf(problems.values());
  }

  private static Problem problem(String topic, int partition, String where) {
    return new Problem(
        ProblemKind.RECORDS_LOST,
        topic,
        "Topic %s may have lost records that no other node has".formatted(topic),
        "partition %d lacks any records %s. The node's log names all such partitions"
            .formatted(partition, where),
        "Check the disk, write the records again or restore a backup, and check the offsets of the topic's groups. This problem ends after a day, or with the node's next start.");
  }

  private static List<String> ends(ClusterImage image, LogDirectory directory, Loss loss) {
    List<String> names = new ArrayList<>();
    for (FoundLog found : directory.foundLogs()) {
      if (found.loss() == loss && image.topic(found.log().topicId()) instanceof Topic topic) {
        names.add(topic.name() + "-" + found.log().partition() + " at " + found.endOffset());
      }
    }
    List<String> lines = new ArrayList<>();
    for (int from = 0; from < names.size(); from += NAMES_PER_LINE) {
      lines.add(
          String.join(", ", names.subList(from, Math.min(names.size(), from + NAMES_PER_LINE))));
    }
    return lines;
  }

  private static LogReport.Condition condition(Loss loss) {
    return switch (loss) {
      case NONE, LAST_WRITE -> LogReport.Condition.UNVERIFIED;
      case END -> LogReport.Condition.SUSPECT;
      case RECORDS -> LogReport.Condition.DAMAGED;
    };
  }

  private static boolean isInDoubt(LogDirectory directory, FoundLog found) {
    return !directory.clean() || found.loss() != Loss.NONE;
  }

  /// A request of the leader to add the broker's last process to the ISR may still be under way, so
  /// a replica outside the ISR counts too.
  private static boolean mayBeElected(int node, @Nullable PartitionState partition) {
    return partition != null
        && partition.replicas().size() > 1
        && partition.replicas().contains(node);
  }
}
