package barnabas.ruin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The nodes of a cluster, each with its address, disk and process. Owned by the campaign.
final class Machines implements AutoCloseable {
  private static final int DISK_MEBIBYTES = 1_024;

  private final Campaign.Plan plan;
  private final @Nullable Router router;
  private final List<Ground> grounds = new ArrayList<>();
  private final List<Machine> all = new ArrayList<>();

  /// One node.
  record Machine(int id, Listeners listeners, Ground ground, BrokerProcess process) {
    @Override
    public String toString() {
      return "node " + id;
    }
  }

  /// Where a node listens. Only clients go through the wiretap.
  record Listeners(String host, int clients, int brokers, int controller) {
    /// An address of its own, so that no outgoing connection takes a port of a node that is down.
    static Listeners onLoopback(int id) throws IOException {
      String host = "127.0.1." + id;
      InetAddress address = InetAddress.getAllByName(host)[0];
      try (var first = new ServerSocket(0, 1, address);
          var second = new ServerSocket(0, 1, address);
          var third = new ServerSocket(0, 1, address)) {
        return new Listeners(
            host, first.getLocalPort(), second.getLocalPort(), third.getLocalPort());
      }
    }

    List<String> settings(boolean votes, String tap) {
      String inner = ",BROKERS://" + host + ":" + brokers;
      return List.of(
          "process.roles=" + (votes ? "broker,controller" : "broker"),
          "listeners=CLIENTS://%s:%d%s%s"
              .formatted(
                  host, clients, inner, votes ? ",CONTROLLER://" + host + ":" + controller : ""),
          "advertised.listeners=CLIENTS://" + tap + inner,
          "inter.broker.listener.name=BROKERS",
          "allow.insecure.public.listener=true",
          "controller.listener.names=CONTROLLER",
          "listener.security.protocol.map=CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT");
    }
  }

  /// @param apart whether each node gets a network namespace and a file system of its own
  Machines(Campaign.Plan plan, boolean apart) {
    this.plan = plan;
    this.router = apart ? new Router() : null;
  }

  /// Launches the nodes with empty disks. Their ids begin at 1, with the voters.
  void launch(int nodes, int voters, Wiretap wiretap, List<String> overrides)
      throws IOException, InterruptedException {
    List<Listeners> listeners = new ArrayList<>();
    List<String> quorum = new ArrayList<>();
    for (int id = 1; id <= nodes; id++) {
      Listeners own =
          router == null
              ? Listeners.onLoopback(id)
              : new Listeners(Router.address(id), 9092, 9094, 9093);
      listeners.add(own);
      quorum.add(id + "@" + own.host + ":" + own.controller);
    }
    for (int id = 1; id <= nodes; id++) {
      Listeners own = listeners.get(id - 1);
      var address = new InetSocketAddress(own.host, own.clients);
      Ground ground = ground(id);
      List<String> settings = new ArrayList<>(overrides);
      settings.addAll(own.settings(id <= voters, wiretap.tap(address)));
      settings.add("node.id=" + id);
      settings.add("controller.quorum.voters=" + String.join(",", quorum.subList(0, voters)));
      settings.add("log.dirs=" + ground.data());
      List<String> launcher = new ArrayList<>(router == null ? List.of() : router.add(id));
      launcher.add(plan.launcher());
      Path printed = plan.folder().resolve("broker-" + id + ".log");
      all.add(
          new Machine(id, own, ground, new BrokerProcess(launcher, address, settings, printed)));
    }
  }

  private Ground ground(int id) throws IOException, InterruptedException {
    Path folder = Files.createDirectories(folder(plan, id));
    Command.run("rm", "-rf", "" + folder.resolve("data"));
    grounds.add(
        router == null
            ? new Ground.Folder(folder.resolve("data"))
            : Ground.PoweredDisk.make(folder, DISK_MEBIBYTES));
    return grounds.getLast();
  }

  static Path folder(Campaign.Plan plan, int id) {
    return plan.folder().resolve("node-" + id);
  }

  List<Machine> all() {
    return List.copyOf(all);
  }

  Machine of(int id) {
    return all.get(id - 1);
  }

  /// Null if the nodes share this process's network and disk.
  @Nullable Router router() {
    return router;
  }

  /// Ends the processes and saves their data, after a violation.
  void keep() throws IOException, InterruptedException {
    all.forEach(machine -> machine.process.close());
    for (Machine machine : all) {
      machine.process.kill();
      machine.ground.keep(folder(plan, machine.id));
    }
  }

  @Override
  public void close() throws IOException {
    all.forEach(machine -> machine.process.close());
    try (router) {
      for (Machine machine : all) {
        machine.process.kill();
      }
      for (Ground ground : grounds) {
        ground.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
