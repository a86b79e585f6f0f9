package barnabas.sim.fault;

import barnabas.metadata.QuorumRecovery;
import barnabas.metadata.image.ClusterImage;
import barnabas.quorum.Survivor;
import barnabas.sim.check.Violation;
import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.cluster.ClusterObserver;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.TaskScheduler;
import barnabas.world.Disk;
import barnabas.world.Folder;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `cluster recover` and `cluster rejoin` on the disks of stopped nodes. The disks are moved
/// to a machine without faults meanwhile. It has no mutable state.
///
/// @param survivors the nodes that the operator names as such
record RecoveryCommands(
    SimWorld world, EventLog chronicle, ClusterObserver insight, List<Integer> survivors) {
  private static final String SINGLE_VOTER = "a single voter needs no recovery";

  /// Recovers one of the first voters, whose addresses all nodes know.
  ///
  /// @param done gets null if none has the metadata that the clients rely on
  void recover(BrokerMachine preferred, Consumer<@Nullable BrokerMachine> done) {
    int founders = Objects.requireNonNull(preferred.shape().roles()).voters();
    recoverFirst(
        Stream.concat(Stream.of(preferred), insight.nodes().stream())
            .filter(node -> node.id() <= founders)
            .distinct()
            .iterator(),
        done);
  }

  /// An empty disk needs no command.
  void rejoin(BrokerMachine node, Runnable done) {
    run(
        node,
        folder -> {
          if (folder.exists("metadata")) {
            Survivor.rejoin(folder);
          }
          return true;
        },
        _ -> done.run(),
        refused -> {
          throw new Violation("a node can rejoin", node.machine().name() + ": " + refused);
        });
  }

  private void recoverFirst(
      Iterator<BrokerMachine> candidates, Consumer<@Nullable BrokerMachine> done) {
    if (!candidates.hasNext()) {
      done.accept(null);
      return;
    }
    BrokerMachine node = candidates.next();
    run(
        node,
        this::recover,
        image -> {
          chronicle.log(() -> "the quorum is recovered from " + node.machine().name());
          insight.recovered(image);
          done.accept(node);
        },
        refused -> {
          chronicle.log(() -> node.machine().name() + " is not recovered: " + refused.getMessage());
          // Beside a recovered node, a single voter would run as a second cluster.
          recoverFirst(
              SINGLE_VOTER.equals(refused.getMessage()) ? Collections.emptyIterator() : candidates,
              done);
        });
  }

  /// The survivor may lack elections, changes of ISRs and reassignments.
  private ClusterImage recover(Folder folder) throws IOException {
    QuorumRecovery stored = QuorumRecovery.read(folder);
    if (stored.survivor().isQuorum() || insight.voters().size() == 1) {
      throw new IOException(SINGLE_VOTER);
    }
    if (!definitions(stored.image()).equals(definitions(insight.image()))) {
      throw new IOException("it has other topics, configs, ACLs or features");
    }
    QuorumRecovery.execute(folder, survivors, world.random());
    return stored.recovered(survivors);
  }

  private static List<Object> definitions(ClusterImage image) {
    return List.of(image.select(_ -> true), image.configs(), image.acls(), image.features());
  }

  private <T> void run(
      BrokerMachine node, Disk.Task<T> task, Consumer<T> done, Consumer<IOException> refused) {
    SimNode machine = world.node("recovery");
    String path = node.machine().name();
    SimMedium own = node.media().getFirst();
    SimLoop loop = machine.loop("l");
    var director = new TaskScheduler(world);
    machine.medium(path).become(own.image());
    Outcome<T> outcome =
        Outcome.of(
            result -> {
              own.become(machine.medium(path).image());
              director.soon(() -> done.accept(result));
            },
            cause -> director.soon(() -> refused.accept(cause)));
    loop.post(() -> machine.disk(path).run(loop, 0, task, outcome));
  }
}
