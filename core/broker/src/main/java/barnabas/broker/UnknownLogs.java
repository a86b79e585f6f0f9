package barnabas.broker;

import static java.util.Objects.requireNonNull;

import barnabas.log.directory.LogDirectory;
import barnabas.log.file.LogId;
import barnabas.metadata.Metadata;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.RecoveredImage;
import barnabas.world.Countdown;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs that a recovered cluster's metadata does not know. The lost voters may have created
/// them, so they are set aside where a start would otherwise delete them (ADR 29). Owned by the
/// quorum's loop.
final class UnknownLogs {
  private static final Logger LOG = LoggerFactory.getLogger(UnknownLogs.class);

  private final Loop quorumLoop;
  private final Metadata metadata;
  private final int nodeId;
  private final NodeLogs nodeLogs;
  private final DirectoryIdentities own;
  private final Set<LogId> gone = new TreeSet<>();

  UnknownLogs(
      Loop quorumLoop, Metadata metadata, int nodeId, NodeLogs nodeLogs, DirectoryIdentities own) {
    this.quorumLoop = quorumLoop;
    this.metadata = metadata;
    this.nodeId = nodeId;
    this.nodeLogs = nodeLogs;
    this.own = own;
  }

  /// The logs that were found at the start, and are set aside.
  Set<LogId> gone() {
    return gone;
  }

  /// Sets aside those in the directories that have not been registered since the last recovery.
  /// This precedes the registration, so the next start continues it after a crash.
  void setAside(Runnable done, Consumer<IOException> failed) {
    Set<LogId> unknown = new TreeSet<>();
    for (int number = 0; number < nodeLogs.directories().size(); number++) {
      if (own.predatesRecovery(number)) {
        nodeLogs.directories().get(number).logs().stream()
            .filter(this::isUnknown)
            .forEach(unknown::add);
      }
    }
    unknown.removeAll(gone);
    if (unknown.isEmpty()) {
      done.run();
      return;
    }
    gone.addAll(unknown);
    Countdown all = new Countdown(nodeLogs.directories().size(), done);
    for (LogDirectory directory : nodeLogs.directories()) {
      var here = directory.logs().stream().filter(unknown::contains).toList();
      Countdown renamed = new Countdown(here.size(), all::arrived);
      here.forEach(log -> setAside(directory, log, renamed, failed));
    }
  }

  private boolean isUnknown(LogId log) {
    ClusterImage image = metadata.image();
    var id = new PartitionId(log.topicId(), log.partition());
    if (!new PartitionLookup(image).hasReplica(id, nodeId)) {
      return true;
    }
    // The lost voters and the recovered cluster may each have added this partition to its topic.
    Broker known = image.brokers().get(nodeId);
    return known != null
        && RecoveredImage.predatesRecovery(image, known)
        && !RecoveredImage.wasRecovered(requireNonNull(image.partition(id)));
  }

  private void setAside(
      LogDirectory directory, LogId log, Countdown renamed, Consumer<IOException> failed) {
    Outcome<String> outcome =
        Outcome.of(
            name -> {
              LOG.warn(
                  "the recovered metadata does not give log {} to node {}: it is set aside as {}/{}",
                  log,
                  nodeId,
                  directory.path(),
                  name);
              quorumLoop.post(renamed::arrived);
            },
            cause -> {
              String what = "log %s in %s can't be set aside: ".formatted(log, directory.path());
              quorumLoop.post(
                  () -> failed.accept(new IOException(what + cause.getMessage(), cause)));
            });
    nodeLogs.setAside(log, directory, outcome);
  }
}
