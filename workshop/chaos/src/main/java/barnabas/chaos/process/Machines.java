package barnabas.chaos.process;

import barnabas.harness.LocalCluster;
import barnabas.harness.Program;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The nodes of a cluster, each with its address, disk and process. Owned by the test's main
/// thread.
public final class Machines implements AutoCloseable {
  private static final int DISK_MEBIBYTES = 1_024;

  private final Plan plan;
  private final @Nullable Router router;
  private final RecordingProxy wiretap;
  private final Layout layout;
  private final List<Listeners> listeners = new ArrayList<>();
  private final List<Storage> grounds = new ArrayList<>();
  private final List<Machine> all = new ArrayList<>();

  /// One node.
  public record Machine(int id, Listeners listeners, Storage ground, BrokerProcess process) {
    @Override
    public String toString() {
      return "node " + id;
    }
  }

  /// The configuration that all nodes share.
  ///
  /// @param voters how many form the cluster; their ids begin at 1
  /// @param directories how many log directories a node has
  /// @param apart whether each node gets a network namespace and a file system of its own
  /// @param overrides the settings of the node with an id
  public record Layout(
      int voters, int directories, boolean apart, IntFunction<List<String>> overrides) {}

  /// The role that a node's settings give it.
  public enum Role {
    ALONE,
    VOTER,
    BROKER,
    /// A broker and controller that has no vote until it is given one.
    LATE_CONTROLLER
  }

  public Machines(Plan plan, RecordingProxy wiretap, Layout layout) {
    this.plan = plan;
    this.wiretap = wiretap;
    this.layout = layout;
    this.router = layout.apart ? new Router() : null;
  }

  /// Launches a new cluster of the launcher's release.
  public void form(int nodes, String launcher) throws IOException, InterruptedException {
    for (int id = 1; id <= nodes; id++) {
      add(id, id <= layout.voters ? Role.VOTER : Role.BROKER, launcher);
    }
  }

  /// Launches a node of today's release.
  public void add(int id, Role role) throws IOException, InterruptedException {
    add(id, role, plan.launcher());
  }

  private void add(int id, Role role, String launcher) throws IOException, InterruptedException {
    Storage ground = ground(id);
    List<String> command = new ArrayList<>(router == null ? List.of() : router.add(id));
    command.add(launcher);
    Listeners own = listeners.get(id - 1);
    Path printed = plan.folder().resolve("broker-" + id + ".log");
    all.add(
        new Machine(
            id,
            own,
            ground,
            new BrokerProcess(command, own.clients(), settings(id, role), printed)));
  }

  /// Holds from the node's next start on.
  public void configure(Machine machine, Role role) {
    machine.process.node().configure(settings(machine.id, role));
  }

  /// The node, which has ended, is no part of the cluster any more.
  public void forget(Machine machine) {
    all.remove(machine);
  }

  private List<String> settings(int id, Role role) {
    Listeners own = listeners.get(id - 1);
    List<String> settings = new ArrayList<>(layout.overrides.apply(id));
    settings.add("node.id=" + id);
    settings.add(
        "log.dirs=" + String.join(",", directories(id).stream().map(Path::toString).toList()));
    settings.addAll(role == Role.ALONE ? own.settingsAlone() : own.settings(role != Role.BROKER));
    switch (role) {
      case ALONE -> {}
      case VOTER, BROKER ->
          settings.add("controller.quorum.voters=" + LocalCluster.voters(controllers()));
      case LATE_CONTROLLER ->
          settings.add("controller.quorum.bootstrap.servers=" + String.join(",", controllers()));
    }
    return settings;
  }

  private List<String> controllers() {
    return listeners.stream().limit(layout.voters).map(Listeners::controllerAddress).toList();
  }

  /// Named as in the stored folders of earlier releases.
  public List<Path> directories(int id) {
    Path data = grounds.get(id - 1).data();
    return IntStream.range(0, layout.directories)
        .mapToObj(index -> data.resolve("data-" + index).toAbsolutePath())
        .toList();
  }

  /// A node's disk, which is empty at the first call. The node has its ports from then on, and so
  /// have all voters.
  public Storage ground(int id) throws IOException, InterruptedException {
    for (int next = grounds.size() + 1; next <= Math.max(id, layout.voters); next++) {
      listeners.add(
          router == null ? Listeners.onLoopback(next, wiretap) : Listeners.routed(next, wiretap));
      grounds.add(emptyGround(next));
    }
    return grounds.get(id - 1);
  }

  private Storage emptyGround(int id) throws IOException, InterruptedException {
    Path folder = Files.createDirectories(folder(plan, id));
    Program.output("rm", "-rf", "" + folder.resolve("data"));
    return router == null
        ? new Storage.Folder(folder.resolve("data"))
        : Storage.PoweredDisk.make(folder, DISK_MEBIBYTES);
  }

  public static Path folder(Plan plan, int id) {
    return plan.folder().resolve("node-" + id);
  }

  public List<Machine> all() {
    return List.copyOf(all);
  }

  public Machine of(int id) {
    return all.stream()
        .filter(machine -> machine.id == id)
        .findAny()
        .orElseThrow(
            () ->
                new Violation("a removed node is gone", "the cluster still refers to node " + id));
  }

  /// Null if the nodes share this process's network and disk.
  public @Nullable Router router() {
    return router;
  }

  /// Ends the processes and saves their data, after a violation.
  public void keep() throws IOException, InterruptedException {
    all.forEach(machine -> machine.process.close());
    for (Machine machine : all) {
      machine.process.node().kill();
      machine.ground.keep(folder(plan, machine.id));
    }
  }

  @Override
  public void close() throws IOException {
    all.forEach(machine -> machine.process.close());
    try (router) {
      for (Machine machine : all) {
        machine.process.node().kill();
      }
      for (Storage ground : grounds) {
        ground.close();
      }
    }
  }
}
