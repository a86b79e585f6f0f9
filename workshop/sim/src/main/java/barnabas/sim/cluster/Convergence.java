package barnabas.sim.cluster;

import barnabas.broker.Node;
import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.quorum.QuorumStatus;
import barnabas.replica.Partition;
import barnabas.sim.check.ReplicasAgree;
import barnabas.sim.check.Violation;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that a cluster without faults converges within a time limit. Called between two simulated
/// events.
public final class Convergence {
  public static final String LEADERS_RETURN = "auto.leader.rebalance.enable";

  private static final String PROMISE = "a recovered cluster is back in sync";
  private static final long BOUND_MS = 60_000;
  private static final long POLL_MS = 200;

  private final SimWorld world;
  private final ClusterObserver insight;

  public Convergence(SimWorld world, ClusterObserver insight) {
    this.world = world;
    this.insight = insight;
  }

  /// Waits until all nodes have the newest image, all voters keep up, and all replicas are in their
  /// ISRs. Then the preferred replicas must come to lead, unless that is turned off.
  public void awaitInSync() {
    await(
        PROMISE,
        () -> {
          partitions().forEach(this::trimTornRecords);
          return lag();
        });
    if (!"false".equals(insight.node(1).shape().keys().get(LEADERS_RETURN))) {
      await("preferred leaders are restored", this::displaced);
      await(PROMISE, this::lag);
    }
  }

  /// Whether that is so now.
  public boolean isInSync() {
    return lag().isEmpty();
  }

  private String displaced() {
    return partitions()
        .filter(id -> state(id).leader() != state(id).replicas().getFirst())
        .map(id -> name(id) + " is " + state(id))
        .findFirst()
        .orElse("");
  }

  /// Describes what is not in sync; nothing if everything is.
  public String lag() {
    return Stream.of(
            insight.nodes().stream().map(this::lag),
            insight.quorum().voters().stream().map(this::lag),
            partitions().map(this::lag))
        .flatMap(lags -> lags)
        .filter(lag -> !lag.isEmpty())
        .findFirst()
        .orElse("");
  }

  /// Compares what the replicas hold. Damage must be repaired, and the disks must hold one folder
  /// for each replica, and no other.
  public void compareReplicas() {
    partitions().toList().forEach(id -> await(ReplicasAgree.PROMISE, () -> compare(id)));
    insight.nodes().forEach(node -> await("no folder is left behind", () -> strays(node)));
    await("no object is left behind", insight.bucket()::orphan);
  }

  /// @param lack says what is still wrong; nothing if all is well
  public void await(String promise, Supplier<String> lack) {
    long endNanos = world.nanos() + BOUND_MS * 1_000_000;
    for (String message = lack.get(); !message.isEmpty(); message = lack.get()) {
      if (world.nanos() > endNanos) {
        throw new Violation(promise, "after %d s %s".formatted(BOUND_MS / 1_000, message));
      }
      world.runFor(POLL_MS);
    }
  }

  private String lag(BrokerMachine machine) {
    Node node = machine.node();
    String name = machine.machine().name();
    if (node == null || !machine.serves()) {
      return name + " is not serving";
    }
    if (node.controllerId() != insight.quorum().leaderId()
        || !node.image().equals(insight.image())) {
      return name + " does not follow the controller";
    }
    Broker broker = insight.image().brokers().get(machine.id());
    return machine.shape().holdsPartitions() && (broker == null || broker.fenced())
        ? name + " is fenced"
        : "";
  }

  private String lag(QuorumStatus.Member voter) {
    return voter.endIndex() < insight.quorum().commitIndex() ? "a voter lags: " + voter : "";
  }

  private String lag(PartitionId id) {
    PartitionState state = state(id);
    return state.leaderless() || state.move() != null || !state.isr().containsAll(state.replicas())
        ? name(id) + " is " + state
        : "";
  }

  private String compare(PartitionId id) {
    List<ReplicasAgree.Copy> copies = new ArrayList<>();
    List<PartitionLog> logs = new ArrayList<>();
    Set<Long> ends = new TreeSet<>();
    for (int nodeId : state(id).replicas()) {
      Shard owner = owner(id, nodeId);
      PartitionLog log = log(id, nodeId);
      if (owner == null || log == null) {
        return "%s has no log on node %d".formatted(name(id), nodeId);
      }
      logs.add(log);
      ends.add(log.endOffset());
      ReplicaReader reader = new ReplicaReader(world, owner.loop(), log);
      ReplicasAgree.Copy copy = reader.read(insight.node(nodeId));
      if (copy == null) {
        return "%s on node %d: %s".formatted(name(id), nodeId, reader.problem());
      }
      copies.add(copy);
    }
    logs.forEach(log -> ends.add(log.endOffset()));
    if (ends.size() > 1) {
      return name(id) + " ends at " + ends;
    }
    boolean compacted = logs.getFirst().settings().compaction().enabled();
    copies.stream()
        .skip(1)
        .forEach(copy -> ReplicasAgree.check(name(id), compacted, copies.getFirst(), copy));
    return "";
  }

  /// A power cut can tear the unsynced records of a topic with `flush.messages`. After a corrupt
  /// checkpoint they count as damaged. If no follower has them, the operator deletes them.
  private void trimTornRecords(PartitionId id) {
    int leader = state(id).leader();
    if (state(id).isr().equals(List.of(leader))
        && state(id).replicas().size() > 1
        && log(id, leader) instanceof PartitionLog log
        && !log.settings().synced()
        && !log.damages().isEmpty()) {
      long end = log.damages().getFirst().toOffset();
      if (state(id).replicas().stream()
          .allMatch(
              each ->
                  each == leader
                      || (log(id, each) instanceof PartitionLog copy && copy.endOffset() < end))) {
        Partition partition = Objects.requireNonNull(replica(id, leader));
        Objects.requireNonNull(owner(id, leader))
            .loop()
            .post(() -> partition.deleteRecords(end, (int) POLL_MS, _ -> {}));
      }
    }
  }

  private @Nullable PartitionLog log(PartitionId id, int nodeId) {
    return replica(id, nodeId) instanceof Partition partition ? partition.log() : null;
  }

  private @Nullable Partition replica(PartitionId id, int nodeId) {
    return owner(id, nodeId) instanceof Shard owner
        ? owner.partitions().find(id.topicId(), id.index())
        : null;
  }

  private @Nullable Shard owner(PartitionId id, int nodeId) {
    return insight.node(nodeId).node() instanceof Node node
        ? node.shards().getFirst().owner(id.topicId(), id.index())
        : null;
  }

  private String strays(BrokerMachine node) {
    Set<String> seen = new HashSet<>();
    List<String> folders =
        node.media().stream()
            .flatMap(Convergence::stored)
            .filter(
                name ->
                    !name.equals("metadata")
                        && !name.equals("journal")
                        && !isSetAside(name)
                        && !(isReplica(node, name) && seen.add(name)))
            .toList();
    return folders.isEmpty() ? "" : node.machine().name() + " has " + folders;
  }

  /// The folders on a disk, and the logs that have only a slot there. Such a log must be small.
  private static Stream<String> stored(SimMedium medium) {
    Stream<String> slots =
        StoredSlots.of(medium).byNumber().values().stream()
            .filter(slot -> !medium.exists(slot.log().folderName()))
            .map(slot -> (slot.isSmall() ? "" : "the slot of ") + slot.log().folderName());
    return Stream.concat(medium.list("").stream().filter(medium::isFolder), slots);
  }

  /// Whether a recovery has left this folder for the operator.
  public boolean isSetAside(String folder) {
    return RecoveredImage.recoveries(insight.image()) > 0 && folder.contains(".set-aside");
  }

  private boolean isReplica(BrokerMachine node, String folder) {
    if (!LogId.isFolderName(folder)) {
      return false;
    }
    LogId log = LogId.ofFolder(folder);
    PartitionState state =
        insight.image().partition(new PartitionId(log.topicId(), log.partition()));
    return state != null && state.replicas().contains(node.id());
  }

  private Stream<PartitionId> partitions() {
    return insight.image().topics().values().stream()
        .flatMap(
            topic ->
                IntStream.range(0, topic.partitions().size())
                    .mapToObj(index -> new PartitionId(topic.id(), index)));
  }

  private PartitionState state(PartitionId id) {
    return Objects.requireNonNull(insight.image().partition(id));
  }

  private String name(PartitionId id) {
    return Objects.requireNonNull(insight.image().topic(id.topicId())).name() + "-" + id.index();
  }
}
