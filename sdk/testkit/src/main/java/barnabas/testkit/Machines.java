package barnabas.testkit;

import barnabas.metadata.command.Command;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import java.util.List;
import java.util.Objects;

/// The nodes of a [Barnabas], all of which are voters. Shared by the test's threads; kills,
/// restarts and metadata changes are synchronized.
final class Machines {
  private static final int CHANGE_TIMEOUT_MS = 20_000;

  private final List<Machine> all;
  private final TestClock clock;
  private final Faults faults;
  private boolean closed;

  Machines(List<Machine> all, TestClock clock, Faults faults) {
    this.all = List.copyOf(all);
    this.clock = clock;
    this.faults = faults;
  }

  List<Machine> all() {
    return all;
  }

  List<EmbeddedNode> running() {
    return all.stream().filter(Machine::isRunning).map(Machine::process).toList();
  }

  /// Starts those that don't run.
  synchronized void startAll() {
    start(all.stream().filter(each -> !each.isRunning()).toList());
  }

  /// Sets the clock back to the system's. That takes a restart, because a node's timers need a
  /// clock that never goes back.
  synchronized void resetClock() {
    if (clock.aheadNanos() > 0) {
      all.stream().filter(Machine::isRunning).forEach(Machine::stop);
      clock.reset();
      startAll();
    }
  }

  synchronized void kill(int nodeId) {
    Machine machine = machine(nodeId);
    if (!machine.isRunning()) {
      throw new IllegalStateException("node " + nodeId + " was killed already");
    }
    machine.kill();
  }

  synchronized void revive(int nodeId) {
    Machine machine = machine(nodeId);
    if (machine.isRunning()) {
      throw new IllegalStateException("node " + nodeId + " is running");
    }
    start(List.of(machine));
  }

  synchronized List<String> schemaRegistryUrls() {
    return all.stream().map(Machine::schemaRegistryUrl).filter(Objects::nonNull).toList();
  }

  synchronized void stop() {
    closed = true;
    running().forEach(EmbeddedNode::stop);
  }

  /// Changes the metadata, and waits until every running node knows of it.
  synchronized <A> A submit(Command<A> command) {
    awaitAgreement();
    EmbeddedNode any = ofQuorum();
    A result = any.ask(answer -> any.node().submit(command, CHANGE_TIMEOUT_MS, answer::complete));
    catchUp();
    return result;
  }

  /// The metadata with every change and every kill so far.
  synchronized ClusterImage image() {
    awaitAgreement();
    EmbeddedNode any = ofQuorum();
    return any.ask(answer -> answer.complete(any.node().image()));
  }

  synchronized int controller() {
    awaitAgreement();
    return ofQuorum()
        .when("a controller", node -> isRunning(node.controllerId()) ? node.controllerId() : null);
  }

  /// Waits until the running replicas of all partitions that have a leader are in sync, if the
  /// cluster has a quorum to see to that.
  synchronized void awaitSync() {
    if (all.size() > 1 && hasQuorum()) {
      awaitAgreement();
      EmbeddedNode any = ofQuorum();
      any.when(
          "replicas in sync",
          node -> node.image().partitions().allMatch(this::isInSync) ? node : null);
      catchUp();
    }
  }

  /// Waits for the work on remote storage, if the cluster has a quorum to record its results.
  void awaitStore(long deadlineNanos) {
    if (hasQuorum()) {
      running().forEach(each -> each.awaitStore(deadlineNanos));
    }
  }

  private void start(List<Machine> machines) {
    if (closed) {
      throw new IllegalStateException("the broker has stopped: it was closed");
    }
    machines.forEach(each -> each.start(clock, faults));
    if (!machines.isEmpty() && hasQuorum()) {
      EmbeddedNode.awaitAny(running());
      all.stream().filter(Machine::isRunning).forEach(Machine::awaitService);
      awaitSync();
    }
  }

  /// Waits until the cluster has fenced the killed nodes and no others.
  private void awaitAgreement() {
    if (all.size() > 1) {
      EmbeddedNode any = ofQuorum();
      any.when("the fail-over", node -> knowsWhoRuns(node.image()) ? node : null);
      catchUp();
    }
  }

  private void catchUp() {
    for (EmbeddedNode each : all.size() > 1 ? running() : List.<EmbeddedNode>of()) {
      each.<Boolean>ask(done -> each.node().metadata().upToDate(() -> done.complete(true)));
      each.turn();
    }
  }

  private boolean knowsWhoRuns(ClusterImage image) {
    return image.brokers().values().stream()
        .allMatch(each -> each.fenced() != isRunning(each.id()));
  }

  private boolean isInSync(PartitionState partition) {
    return partition.leaderless()
        || partition.replicas().stream()
            .filter(this::isRunning)
            .allMatch(partition.isr()::contains);
  }

  private boolean isRunning(int nodeId) {
    return running().stream().anyMatch(each -> each.nodeId() == nodeId);
  }

  private boolean hasQuorum() {
    return running().size() > all.size() / 2;
  }

  private EmbeddedNode ofQuorum() {
    if (!hasQuorum()) {
      throw new IllegalStateException(
          "there is no quorum with %d of %d nodes; revive one"
              .formatted(running().size(), all.size()));
    }
    return running().getFirst();
  }

  private Machine machine(int nodeId) {
    return all.stream()
        .filter(each -> each.process().nodeId() == nodeId)
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("there is no node " + nodeId));
  }
}
