package barnabas.tools.storage;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.QuorumRecovery;
import barnabas.process.text.LauncherName;
import barnabas.quorum.Survivor;
import barnabas.quorum.raft.Voter;
import barnabas.sockets.HostRandomness;
import barnabas.tools.output.Terminal;
import barnabas.world.Network;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes a stopped node the only voter of a cluster that has lost its quorum.
@Command(
    name = "recover",
    description = {
      "Rebuilds a cluster from one stopped node, after most voters are lost for good.",
      "Run it without --execute on every surviving node, to find the newest metadata."
    },
    footer = {
      "  ./barnabas cluster recover /var/lib/barnabas",
      "  ./barnabas cluster recover /disk1 /disk2 --survivors 4,5 --execute"
    })
public final class RecoverCommand implements Runnable {

  private static final int CONNECT_TIMEOUT_MS = 1_000;
  private static final String NEXT =
      """
      Next:
        1. Start this node, with controller in its process.roles.
        2. On every other node that has its data: './barnabas cluster rejoin DIRECTORY --execute',
           and start it.
        3. Replace the lost nodes. './barnabas cluster' shows what is left to do.
        4. Restart the producers, and run './barnabas transactions find-hanging'.
      """;

  private final Terminal terminal;

  @Parameters(
      paramLabel = "DIRECTORY",
      arity = "1..*",
      description = "The node's log.dirs, in their order.")
  List<Path> directories = new ArrayList<>();

  @Option(
      names = "--survivors",
      paramLabel = "NODE",
      split = ",",
      description =
          "The other brokers that have their data. Their partitions wait for them, and the newest log leads.")
  List<Integer> survivors = new ArrayList<>();

  @Option(names = "--execute", description = "Recover the cluster (default: dry run).")
  boolean execute;

  @Option(
      names = "--force",
      description = "Recover although the old voters' addresses accept connections.")
  boolean force;

  @Mixin Rehearsal rehearsal = new Rehearsal();

  public RecoverCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    Path first = directories.getFirst();
    if (StoppedNode.read(first, Survivor::isUnfinished)) {
      terminal.println("an earlier run of this command was interrupted before its last step");
    } else {
      QuorumRecovery stored = StoppedNode.read(first, QuorumRecovery::read);
      if (stored.survivor().isQuorum() && !rehearsal.wanted && !stored.isRehearsal()) {
        terminal.println(
            "node %d is the only voter of its cluster, so there is nothing to recover: start it"
                .formatted(stored.survivor().identity().nodeId()));
        return;
      }
      new RecoveryReport(terminal, stored).print(directories, survivors);
      if (execute && !force && !rehearsal.wanted) {
        requireLost(stored.survivor().voters().voting());
      }
    }
    if (!execute) {
      terminal.println("nothing was changed; add --execute to do it");
      return;
    }
    rehearsal.detach(directories, terminal);
    StoppedNode.change(
        first,
        folder -> {
          QuorumRecovery.execute(folder, survivors, new HostRandomness());
          return true;
        });
    terminal.println("recovered: this node is the only voter");
    terminal
        .out()
        .print(
            LauncherName.in(
                rehearsal.wanted ? NEXT.replace("DIRECTORY", "DIRECTORY... --rehearsal") : NEXT));
  }

  /// The recovered node would fence a quorum that still runs.
  private static void requireLost(List<Voter> voters) {
    List<Integer> running =
        voters.stream()
            .filter(RecoverCommand::acceptsConnections)
            .map(each -> each.key().nodeId())
            .sorted()
            .toList();
    if (running.size() > voters.size() / 2) {
      throw new ToolFailure(
          ("the voters %s accept connections, so the quorum may not be lost. Stop all nodes first."
                  + " On a copy, add --rehearsal. If only a proxy answers there, add --force")
              .formatted(running));
    }
  }

  private static boolean acceptsConnections(Voter voter) {
    Network.Address address = voter.address();
    if (address == null) {
      return false;
    }
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
