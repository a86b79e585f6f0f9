package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.state.KeptGroups;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Uuid;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// A primary and its standby, with the commands of their operators. Each command checks what it
/// promises against the history of the primary's states.
final class OperatedPair {
  private static final int ROUNDS_MAX = 25;
  private static final int ATTEMPTS_MAX = 6;
  private static final KeptGroups NO_GROUPS = new KeptGroups(List.of());

  OperatedCluster primary;
  OperatedCluster standby;

  /// Runs between two calls of the copier or of another command.
  Runnable betweenCalls = () -> {};

  /// Gives the number of the call in which a command is killed.
  LongSupplier callsUntilCrash = () -> Long.MAX_VALUE;

  /// Whether compaction may remove tombstones before they are copied.
  boolean purgesTombstones;

  /// The number of killed commands, without the copiers.
  int crashes;

  private final SimWorld world;
  private final PrintStream log;
  private final List<ClusterState> history = new ArrayList<>();
  private final Map<OperatedCluster, Snapshot> snapshots = new HashMap<>();

  /// The standby's last point is this state of the history or a later one.
  private int point;

  private boolean hasPoint;

  /// The states that the primary's rollbacks have undone since that point; null if there was none.
  private Undone undone;

  /// Whether a rollback excuses a stop of the points.
  private boolean mayStop;

  private int standbyRollbacks;
  private SimulatedCommand copier;
  private Following following;
  private String trouble = "";
  private int commands;

  /// @param index in the history: of the primary's state, or of the standby's point
  private record Snapshot(SimulatedCluster.Snapshot files, int index, boolean hasPoint) {}

  /// The states of the history after `kept` and up to `last`.
  private record Undone(int kept, int last) {}

  OperatedPair(SimWorld world, int eastNodes, int westNodes, PrintStream log) {
    this.world = world;
    this.log = log;
    primary = new OperatedCluster(world, "east", eastNodes, log);
    standby = new OperatedCluster(world, "west", westNodes, log);
    history.add(primary.state());
  }

  ClusterState primaryState() {
    return history.getLast();
  }

  /// Makes one change at the primary.
  void change(Consumer<OperatedCluster> change) {
    change.accept(primary);
    history.add(primary.state());
  }

  void takeSnapshot(OperatedCluster cluster) {
    cluster.say("snapshot");
    int index = cluster == primary ? history.size() - 1 : point;
    snapshots.put(cluster, new Snapshot(cluster.nodes.snapshot(), index, hasPoint));
  }

  /// Starts a cluster from its last snapshot since the roles have changed, if it has one.
  void rollBack(OperatedCluster cluster) {
    if (!(snapshots.get(cluster) instanceof Snapshot snapshot)) {
      return;
    }
    cluster.say("rollback");
    cluster.startFrom(snapshot.files);
    if (cluster == primary) {
      undone =
          undone == null
              ? new Undone(snapshot.index, history.size() - 1)
              : new Undone(Math.min(undone.kept, snapshot.index), undone.last);
      mayStop = true;
      change(each -> each.continueFrom(history.get(snapshot.index)));
    } else {
      standbyRollbacks++;
      point = snapshot.index;
      hasPoint = snapshot.hasPoint;
    }
  }

  /// Runs one round of the copier, and starts one if none runs.
  ///
  /// @return whether it has stored a point
  boolean round() {
    int first = history.size() - 1;
    int rollbacks = standbyRollbacks;
    if (!step() || rollbacks != standbyRollbacks) {
      return false;
    }
    ClusterState copy = standby.state(standby.unavailable());
    int index = match("a stored point", copy, first, history.size());
    standby.say("point of state " + index);
    if (undone != null && index > undone.last) {
      assertThat(lost(history.get(index))).as("a point has replaced the only copy").isEmpty();
      undone = null;
    }
    for (Topic topic : standby.topics()) {
      if (history.get(index).topicIds().get(topic.name()) instanceof Uuid id
          && primary.nodes.image().topic(id) instanceof Topic original) {
        assertThat(topic.replicationFactor())
            .as("the replicas of %s", topic.name())
            .isGreaterThanOrEqualTo(
                Math.min(original.replicationFactor(), standby.nodes.machines.size()));
      }
    }
    point = index;
    hasPoint = true;
    return true;
  }

  /// Runs the copier until it has stored a point, or has stopped the points for a good reason.
  ///
  /// @return whether it has stored one
  boolean follow() {
    for (int round = 0; !round(); round++) {
      assertThat(round).as("the points go on: %s", trouble).isLessThan(ROUNDS_MAX);
      if (following != null && trouble.contains(Cause.STANDBY_DIVERGED.name())) {
        assertThat(mayStop || (purgesTombstones && trouble.contains("tombstones")))
            .as("a reason for: %s", trouble)
            .isTrue();
        trouble = "";
        stopCopier();
        assertUnmoved();
        return false;
      }
    }
    return true;
  }

  /// Kills the running copier during a later call.
  void crashCopierIn(long calls) {
    copier.crashAfter(calls);
  }

  void stopCopier() {
    if (copier != null) {
      copier.machine.kill();
    }
    copier = null;
    following = null;
  }

  /// The checks of `standby drill`, except the age of the point.
  boolean drill() {
    SimulatedCommand command = command();
    try {
      return new Drill(
              command.site(standby.nodes, ""),
              NO_GROUPS,
              (check, failure) -> {
                if (failure != null) {
                  standby.say("drill: " + check + ": " + failure);
                }
              })
          .run(_ -> {});
    } catch (ToolFailure refused) {
      standby.say("drill: " + refused);
      return false;
    } finally {
      command.machine.kill();
    }
  }

  /// Promotes the standby, which becomes [#primary]. A [#rejoin] or [#undoPromotion] must follow.
  ///
  /// @return false if it is refused for lack of a point
  boolean promote() {
    boolean mustWork = drill() || hasPoint;
    SortedSet<TopicPartition> unavailable = standby.unavailable();
    standby.say("promote");
    SortedSet<TopicPartition> pending;
    try {
      pending = repeat(this::runPromotion).pending();
    } catch (CopyFailure refused) {
      assertThat(mustWork).as("the promotion is refused: %s", refused).isFalse();
      return false;
    }
    world.runFor(100);
    assertThat(pending)
        .as("the delayed partitions")
        .containsAll(unavailable)
        .isSubsetOf(standby.unavailable());
    betweenCalls = () -> {};
    int index = matchLastPoint("the promoted cluster", standby.state(standby.unavailable()), true);
    if (!standby.unavailable().isEmpty()) {
      standby.startNodes();
      assertThat(pending).as("not finished yet").noneMatch(standby::serves);
      assertThat(repeat(this::runPromotion).pending()).isEmpty();
      index = matchLastPoint("the finished promotion", standby.state(), true);
    }
    stopCopier();
    primary.abandonTransaction();
    swap(history.get(index));
    return true;
  }

  /// A reader that was at any offset of the old primary must get the next record.
  void assertNoReaderSkips() {
    ClusterState old = standby.state();
    ClusterState promoted = primaryState();
    promoted
        .logs()
        .forEach(
            (partition, own) -> {
              if (old.logs().get(partition) instanceof ClusterState.Log before
                  && !partition.topic().equals(InternalTopic.SCHEMAS)) {
                assertThat(own.end())
                    .as("the next offset of %s", partition)
                    .isGreaterThanOrEqualTo(before.end());
              }
            });
  }

  /// Makes [#standby] follow [#primary] again.
  ///
  /// @return the saved values
  Set<String> rejoin() {
    primary.startNodes();
    standby.startNodes();
    stopCopier();
    standby.abandonTransaction();
    standby.say("rejoin");
    ClusterState own = standby.state();
    Set<String> saved = new HashSet<>();
    repeat(
        command ->
            new Rejoin(
                    command.site(standby.nodes, ""),
                    command.site(primary.nodes, ""),
                    primary.nodes.address())
                .run(
                    records ->
                        records.visit((_, each) -> saved.add(ClusterState.text(each.value())))));
    ClusterState other = primaryState();
    assertThat(other.lasting().keySet())
        .as("saved, although the primary has them")
        .noneMatch(each -> saved.contains(each.value()));
    own.lasting()
        .forEach(
            (entry, partition) ->
                assertThat(
                        saved.contains(entry.value())
                            || other.seen().contains(entry.value())
                            || (mayStop && other.hasRemoved(entry, partition)))
                    .as("%s of %s is saved or at the primary", entry, partition)
                    .isTrue());
    forgetRollbacks();
    return saved;
  }

  /// Makes the promoted cluster the standby of its old primary again.
  Set<String> undoPromotion() {
    OperatedCluster promoted = primary;
    primary = standby;
    standby = promoted;
    primary.startNodes();
    restartHistory();
    return rejoin();
  }

  /// Swaps the roles of a pair whose points go on.
  void switchOver() {
    primary.startNodes();
    standby.startNodes();
    stopCopier();
    primary.abandonTransaction();
    standby.say("switch");
    repeat(
        command -> {
          var switchover =
              new Switchover(
                  command.site(primary.nodes, ""),
                  command.site(standby.nodes, ""),
                  standby.nodes.address(),
                  NO_GROUPS);
          switchover.run(switchover.check());
          return true;
        });
    int last = history.size() - 1;
    match("a switch", standby.state(), last, last + 1);
    assertThat(wrongCommits(history.getLast())).as("repeated commits").isEmpty();
    swap(history.getLast());
    forgetRollbacks();
  }

  private Promotion.Outcome runPromotion(SimulatedCommand command) {
    return new Promotion(command.site(standby.nodes, ""), NO_GROUPS, false, false).run();
  }

  private void swap(ClusterState promoted) {
    OperatedCluster former = primary;
    primary = standby;
    standby = former;
    primary.continueFrom(promoted);
    restartHistory();
  }

  private void restartHistory() {
    history.clear();
    history.add(primary.state());
    point = 0;
    undone = null;
    snapshots.clear();
  }

  private void forgetRollbacks() {
    snapshots.clear();
    undone = null;
    mayStop = false;
    hasPoint = false;
  }

  private void assertUnmoved() {
    if (hasPoint) {
      matchLastPoint("a standby without new points", standby.state(), false);
    }
  }

  /// Nothing of a source that has lost a part of the last point may arrive.
  private int matchLastPoint(String what, ClusterState copy, boolean isPromoted) {
    boolean hasDiverged = undone != null && !lost(history.getLast()).isEmpty();
    int until = hasDiverged ? undone.last + 1 : history.size();
    List<String> differences = new ArrayList<>();
    for (int index = point; index < until; index++) {
      String difference = copy.differenceFrom(history.subList(index, until));
      if (difference.isEmpty() && isPromoted) {
        difference = wrongCommits(history.get(index));
      }
      if (difference.isEmpty()) {
        return index;
      }
      differences.add(index + ": " + difference);
    }
    throw new AssertionError(
        what + " has no state of the source:\n" + String.join("\n", differences));
  }

  /// The parts of the last point that the primary has lost by rollbacks. The primary's later
  /// deletions would have removed their part anyway.
  private List<String> lost(ClusterState now) {
    if (!hasPoint || point <= undone.kept || point > undone.last) {
      return List.of();
    }
    ClusterState copied = history.get(point);
    ClusterState kept = history.get(undone.kept);
    List<String> lost = new ArrayList<>();
    if (!copied.settings().equals(kept.settings())) {
      lost.add("settings");
    }
    copied
        .lasting()
        .forEach(
            (entry, partition) -> {
              String topic = partition.topic();
              if (!kept.seen().contains(entry.value())
                  && copied.topicIds().get(topic).equals(now.topicIds().get(topic))
                  && !now.startsAfter(entry, partition)) {
                lost.add(entry + " of " + partition);
              }
            });
    return lost;
  }

  /// Repeats the commit of each transaction that either cluster has begun.
  private String wrongCommits(ClusterState expected) {
    return Stream.concat(primary.begun.stream(), standby.begun.stream())
        .filter(
            each ->
                standby.confirmsCommit(each.getKey(), each.getValue())
                    != each.getValue().equals(expected.commits().get(each.getKey())))
        .map(each -> "EndTxn of %s with the last commits %s".formatted(each, expected.commits()))
        .findFirst()
        .orElse("");
  }

  private int match(String what, ClusterState copy, int from, int until) {
    List<String> differences =
        history.subList(from, until).stream()
            .map(each -> copy.differenceFrom(List.of(each)))
            .toList();
    assertThat(differences).as("%s is a state of the source", what).contains("");
    return from + differences.indexOf("");
  }

  private boolean step() {
    if (copier == null) {
      copier = command();
      copier.crashAfter(callsUntilCrash.getAsLong());
    }
    copier.beforeCall = () -> betweenCalls.run();
    try {
      if (following == null) {
        following =
            new Following(
                copier.site(standby.nodes, Following.HOLDER_PREFIX),
                copier.endpoint(primary.nodes, "copier"),
                new StandbyState.Source("", primary.nodes.address(), "", ""),
                line -> {
                  trouble = line;
                  standby.say("copier: " + line);
                });
      }
      return following.step();
    } catch (SimulatedCommand.Crash _) {
      standby.say("the copier crashes");
      stopCopier();
      return false;
    }
  }

  /// Runs a command again after each crash, and after a failure that waiting mends.
  private <T> T repeat(Function<SimulatedCommand, T> task) {
    for (int attempt = 1; ; attempt++) {
      SimulatedCommand command = command();
      command.crashAfter(attempt < ATTEMPTS_MAX / 2 ? callsUntilCrash.getAsLong() : Long.MAX_VALUE);
      command.beforeCall = () -> betweenCalls.run();
      try {
        return task.apply(command);
      } catch (SimulatedCommand.Crash _) {
        crashes++;
        standby.say("the command crashes");
      } catch (ToolFailure failure) {
        standby.say("the command fails: " + failure);
        if (!Endpoint.isTemporary(failure) && !Claim.isFenced(failure)) {
          throw failure;
        }
        assertThat(attempt)
            .as("the command succeeds when it is repeated: %s", failure)
            .isLessThan(ATTEMPTS_MAX);
      } finally {
        command.machine.kill();
      }
    }
  }

  private SimulatedCommand command() {
    return new SimulatedCommand(world.node("command-" + ++commands), log);
  }
}
