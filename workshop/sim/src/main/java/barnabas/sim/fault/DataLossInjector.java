package barnabas.sim.fault;

import barnabas.log.file.LogId;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.Topic;
import barnabas.sim.check.TopicModel;
import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.cluster.ClusterObserver;
import barnabas.sim.cluster.ClusterRoutes;
import barnabas.sim.cluster.Convergence;
import barnabas.sim.history.History;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.TaskScheduler;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Destroys disks and corrupts records permanently, within the cluster's guarantees: on one node at
/// a time, and only where the settings require a second copy. Owned by the simulated cluster.
final class DataLossInjector {
  private static final long POLL_MS = 1_200;

  private final SimWorld world;
  private final TaskScheduler director;
  private final EventLog chronicle;
  private final History history;
  private final ClusterObserver insight;
  private final Convergence convergence;

  /// The nodes that were to join or leave the voters. A request may take effect at any time.
  private final Set<Integer> changedVoters = new TreeSet<>();

  /// By folder, the damage that [Event.RotAnyReplica] has done. It excuses no missing record.
  private final SortedMap<String, TopicModel> damages = new TreeMap<>();

  /// The node whose data loss is not repaired yet.
  private @Nullable BrokerMachine loser;

  /// Corruption may go unnoticed for long, so it is limited to one node.
  private @Nullable BrokerMachine damaged;

  private int diskLosses;
  private boolean healed;

  DataLossInjector(SimWorld world, EventLog chronicle, History history, ClusterObserver insight) {
    this.world = world;
    this.director = new TaskScheduler(world);
    this.chronicle = chronicle;
    this.history = history;
    this.insight = insight;
    this.convergence = new Convergence(world, insight);
  }

  void inject(Event.Loss fault, BrokerMachine node) {
    switch (fault) {
      case Event.RotReplica rot -> damage(node, rot.downMs(), medium -> flip(medium, rot.bits()));
      case Event.RotAnyReplica rot ->
          damage(node, rot.downMs(), medium -> flipAnywhere(medium, rot.bits()));
      case Event.DamageJournal journal -> damageJournals(journal, node);
      case Event.DestroyDisk destroy when destroy.older() -> outdate(destroy, node);
      case Event.DestroyDisk destroy ->
          replace(destroy, node, Collections.nCopies(node.media().size(), SimMedium.Image.EMPTY));
    }
  }

  /// Whether a node may join or leave the voters: a lost disk must not cost the majority.
  boolean admitVoterChange(BrokerMachine node) {
    if (loser != null && (loser == node || (node.id() <= founders() && steadyVoters() <= 3))) {
      return false;
    }
    changedVoters.add(node.id());
    return true;
  }

  /// Whether any replica may need another one for its repair.
  boolean hasDamaged() {
    return damaged != null;
  }

  /// Whether every node has all that it has synced.
  boolean areIntact() {
    return loser == null && damaged == null;
  }

  /// A recovery begins, which makes the earlier copies of disks useless.
  void recovering() {
    diskLosses++;
  }

  void heal() {
    healed = true;
  }

  /// A copy is distinguished from the original by a later start that the others know of.
  private void outdate(Event.DestroyDisk fault, BrokerMachine node) {
    if (node.serves() && (founders() == 1 || !isOnlyVoter(node))) {
      List<SimMedium.Image> copies = node.media().stream().map(SimMedium::image).toList();
      node.end(node.machine()::kill, 0);
      int lossesAtCopy = diskLosses;
      whenWhole(
          false,
          () -> {
            // A copy of a disk that was replaced since has another id, and is rightly refused.
            if (diskLosses == lossesAtCopy) {
              replace(fault, node, copies);
            }
          });
    }
  }

  /// As after a recovery. A copy of that time elects itself, and then stops
  /// (`FormerOnlyVoterTest`). A leader may not have synced the addition of a second voter yet.
  private static boolean isOnlyVoter(BrokerMachine node) {
    var quorum = Objects.requireNonNull(node.node()).quorumStatus();
    return quorum.voters().stream().allMatch(each -> each.nodeId() == node.id())
        || (quorum.voters().size() == 2 && quorum.leaderId() == node.id());
  }

  private void damageJournals(Event.DamageJournal fault, BrokerMachine node) {
    if (Features.reached(insight.image(), Features.LOG_ENDS_LEVEL)
        && damages.entrySet().stream()
            .filter(each -> each.getValue().hasCorruption())
            .allMatch(each -> hasCompleteCopy(idOf(each.getKey()), node))
        && killForLoss(node, fault.downMs())) {
      if (fault.damage() == Event.JournalDamage.WHOLE_FILE) {
        node.mayLackJournalFiles();
      }
      for (SimMedium medium : node.media()) {
        if (new BitFlipper(medium, world.random()).damageJournal(fault.damage())) {
          world.count(CoveragePoint.JOURNAL_DAMAGED.description());
        }
      }
      whenWhole(false, () -> loser = null);
    }
  }

  /// Kills a node, and returns whether the cluster can do without its data.
  private boolean killForLoss(BrokerMachine node, long downMs) {
    // After an unclean election or a recovery, one node may have the only copy.
    boolean copied = !history.losses().hadElection() || isWhole();
    node.end(node.machine()::kill, downMs);
    // Beside a damaged node, the third copy may have expired by a wrong clock.
    copied &= damaged == null || damaged == node || !history.topics().hadWrongClock();
    if (loser != null || !copied || !isRedundant(node) || node.refusesToStart()) {
      chronicle.log(() -> node.machine().name() + " keeps its disks");
      return false;
    }
    loser = node;
    diskLosses++;
    chronicle.log(() -> node.machine().name() + " loses data");
    return true;
  }

  private void replace(Event.DestroyDisk fault, BrokerMachine node, List<SimMedium.Image> disks) {
    if (!killForLoss(node, fault.downMs())) {
      return;
    }
    world.count(
        (fault.older() ? CoveragePoint.DISK_OUTDATED : CoveragePoint.DISK_DESTROYED).description());
    for (int i = 0; i < disks.size(); i++) {
      if (disks.size() == 1 || ((fault.directories() >> i) & 1) == 1) {
        node.media().get(i).become(disks.get(i));
      }
    }
    whenWhole(false, () -> loser = null);
  }

  private boolean isRedundant(BrokerMachine node) {
    boolean outvoted =
        !changedVoters.contains(node.id()) && (steadyVoters() >= 3 || node.id() > founders());
    return outvoted
        && insight.image().topics().keySet().stream()
            .allMatch(topic -> insight.inSyncMin(topic) >= 2);
  }

  private long steadyVoters() {
    return founders() - changedVoters.stream().filter(id -> id <= founders()).count();
  }

  private boolean isWhole() {
    return insight.voters().size() >= steadyVoters() && convergence.isInSync();
  }

  private int founders() {
    return Objects.requireNonNull(insight.node(1).shape().roles()).voters();
  }

  /// Runs a task once two consecutive polls have found all voters and replicas in sync.
  private void whenWhole(boolean wasWhole, Runnable task) {
    boolean whole = isWhole();
    if (whole && wasWhole && !healed) {
      task.run();
    } else if (!healed) {
      director.later(POLL_MS, () -> whenWhole(whole, task));
    }
  }

  /// After an unclean shutdown, corruption near a log's end would look like a torn write.
  private void damage(BrokerMachine aimed, long downMs, Consumer<SimMedium> corrupt) {
    BrokerMachine node = damaged == null ? aimed : damaged;
    damaged = node;
    node.stop(downMs);
    node.whenDown(
        () -> {
          if (node.stoppedCleanly() && !healed) {
            node.media().forEach(corrupt);
          }
        });
  }

  private void flipAnywhere(SimMedium medium, int bits) {
    if (flip(
        medium,
        bits,
        (folder, _) -> damages.computeIfAbsent(folder, _ -> new TopicModel(true, false)))) {
      world.count(CoveragePoint.ANY_REPLICA_DAMAGED.description());
    }
    damages.forEach(
        (folder, model) -> {
          LogId log = LogId.ofFolder(folder);
          if (model.hasCorruption()
              && insight.image().topic(log.topicId()) instanceof Topic topic) {
            history.topics().of(topic.name()).damageReplica(log.partition());
            if (ClusterRoutes.isInternal(topic.name())) {
              world.count(CoveragePoint.INTERNAL_REPLICA_DAMAGED.description());
            }
          }
        });
  }

  private boolean flip(SimMedium medium, int bits, RecordCorrupter.Models models) {
    return new RecordCorrupter(
                new BitFlipper(medium, world.random()),
                world.random(),
                models,
                chronicle,
                Long.MAX_VALUE)
            .flip(bits, this::fullyReplicatedOffset)
        > 0;
  }

  private void flip(SimMedium medium, int bits) {
    if (flip(medium, bits, RecordCorrupter.Models.byRecordIds(history))) {
      world.count(CoveragePoint.REPLICA_DAMAGED.description());
    }
  }

  private long fullyReplicatedOffset(String folder) {
    PartitionId id = idOf(folder);
    return hasCompleteCopy(id, loser) ? insight.replicas().fullyReplicatedOffset(id) : 0;
  }

  private static PartitionId idOf(String folder) {
    LogId log = LogId.ofFolder(folder);
    return new PartitionId(log.topicId(), log.partition());
  }

  /// Damage beside another node's loss exceeds the guarantees. It is survived if a third replica is
  /// eligible; the leader may reset any other.
  private boolean hasCompleteCopy(PartitionId id, @Nullable BrokerMachine losing) {
    return losing == null
        || losing == damaged
        || (insight.image().partition(id) instanceof PartitionState state
            && RecoveredImage.complete(state).stream()
                .map(insight::node)
                .anyMatch(node -> node != losing && node != damaged));
  }
}
