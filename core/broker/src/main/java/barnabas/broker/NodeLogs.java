package barnabas.broker;

import barnabas.broker.shard.Shard;
import barnabas.log.directory.LogDirectory;
import barnabas.log.file.LogId;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.Topic;
import barnabas.quorum.NodeFailure;
import barnabas.world.Countdown;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a node's log directories, distributes their logs over the loops, and closes them. Owned
/// by the quorum's loop.
final class NodeLogs {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLogs.class);

  private final NodeContext node;
  private final Consumer<NodeFailure> nodeFailed;
  private final Loop quorumLoop;
  private final List<Ports.Directory> places;
  private final Map<Integer, LogDirectory> directories = new TreeMap<>();
  private int offlineDirectories;

  NodeLogs(NodeContext node, Consumer<NodeFailure> nodeFailed) {
    this.node = node;
    this.nodeFailed = nodeFailed;
    this.quorumLoop = node.ports().quorumLoop();
    this.places = node.settings().cluster().broker() ? node.ports().directories() : List.of();
  }

  /// In the order of the settings.
  List<LogDirectory> directories() {
    return List.copyOf(directories.values());
  }

  void open(Runnable opened, Consumer<IOException> failed) {
    Countdown all = new Countdown(places.size() * (1 + node.shards().size()), opened);
    for (int number = 0; number < places.size(); number++) {
      open(number, all, failed);
    }
  }

  /// Prevents the logs of a missing directory from being recreated empty.
  void keepOffline(Set<LogId> missing) {
    for (Shard shard : node.shards()) {
      shard.loop().post(() -> shard.logs().keepOffline(missing));
    }
  }

  /// Deletes the logs of partitions that were deleted, or taken from this node, while it was down.
  /// The partitions' loops look for them, since they serve nothing yet and this one does.
  void deleteStrays(ClusterImage image) {
    List<LogDirectory> all = directories();
    for (Shard shard : node.shards()) {
      shard.loop().post(() -> all.forEach(directory -> deleteStrays(image, directory, shard)));
    }
  }

  private void deleteStrays(ClusterImage image, LogDirectory directory, Shard shard) {
    var lookup = new PartitionLookup(image);
    for (LogId log : directory.logs()) {
      if (shard.owner(log.topicId(), log.partition()) != shard) {
        continue;
      }
      if (!lookup.hasReplica(new PartitionId(log.topicId(), log.partition()), node.id())) {
        LOG.info("log {} in {} belongs to no partition of this node", log, directory.path());
        shard.logs().delete(log);
      }
    }
  }

  /// @param outcome gets the folder's new name, on the log's loop
  void setAside(LogId log, LogDirectory directory, Outcome<String> outcome) {
    Shard owner = node.shards().getFirst().owner(log.topicId(), log.partition());
    owner.loop().post(() -> owner.logs().setAside(log, directory.path(), outcome));
  }

  /// Restarts the moves between log directories that the previous process did not finish.
  void resumeMoves() {
    for (LogDirectory directory : directories.values()) {
      for (LogId log : directory.futures()) {
        Shard owner = node.shards().getFirst().owner(log.topicId(), log.partition());
        owner.loop().post(() -> owner.directoryMoves().resume(log, directory.path()));
      }
    }
  }

  /// Makes everything durable and marks the directories as cleanly stopped.
  void stop(Runnable stopped) {
    List<Shard> moving = directories.size() > 1 ? node.shards() : List.of();
    Countdown all = new Countdown(moving.size(), () -> stopDirectories(stopped));
    for (Shard shard : moving) {
      shard
          .loop()
          .post(
              () -> {
                shard.directoryMoves().stop();
                quorumLoop.post(all::arrived);
              });
    }
  }

  private void stopDirectories(Runnable stopped) {
    Countdown all = new Countdown(directories.size(), stopped);
    directories.forEach(
        (number, directory) -> places.get(number).journalLoop().post(() -> stop(directory, all)));
  }

  private void stop(LogDirectory directory, Countdown all) {
    directory.stop(
        Outcome.of(
            _ -> quorumLoop.post(all::arrived),
            cause -> {
              LOG.error("log directory {} did not stop cleanly", directory.path(), cause);
              quorumLoop.post(all::arrived);
            }));
  }

  private void open(int number, Countdown all, Consumer<IOException> failed) {
    Ports.Directory place = places.get(number);
    SeededRandom random = new SeededRandom(node.random().nextLong());
    Outcome<LogDirectory> outcome =
        Outcome.of(
            directory -> shelve(number, directory, all),
            cause -> quorumLoop.post(() -> failed.accept(cause)));
    Loop loop = place.journalLoop();
    Consumer<Consumer<Predicate<LogId>>> keepsOffsets =
        answer ->
            quorumLoop.post(
                () ->
                    node.metadata()
                        .upToDate(
                            () -> {
                              Predicate<LogId> logs = keepingOffsets();
                              loop.post(() -> answer.accept(logs));
                            }));
    loop.post(
        () ->
            LogDirectory.open(
                place.disk(),
                loop,
                node.settings().logs(),
                random,
                node.ports().meter(),
                keepsOffsets,
                outcome));
  }

  /// The logs that must not assign the offsets of a damaged last frame again. In a cluster, another
  /// replica tells where a log ended. No client stores the offsets of a coordinator's log, and a
  /// gap there would stop its replay.
  private Predicate<LogId> keepingOffsets() {
    ClusterImage image = node.image();
    boolean alone = node.isAlone();
    return log ->
        alone
            && !(image.topic(log.topicId()) instanceof Topic topic
                && InternalTopic.isWrittenByBrokers(topic.name()));
  }

  /// Gives each loop its part of a directory. On the directory's journal loop.
  private void shelve(int number, LogDirectory directory, Countdown all) {
    directory.onOffline(_ -> quorumLoop.post(this::directoryOffline));
    for (Shard shard : node.shards()) {
      directory.createRegistry(
          shard.loop(),
          registry -> {
            shard.logs().add(directory, registry);
            quorumLoop.post(all::arrived);
          });
    }
    quorumLoop.post(
        () -> {
          directories.put(number, directory);
          all.arrived();
        });
  }

  private void directoryOffline() {
    if (++offlineDirectories == places.size()) {
      nodeFailed.accept(NodeFailure.fault("no log directory is left"));
    }
  }
}
