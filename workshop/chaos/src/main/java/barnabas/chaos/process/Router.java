package barnabas.chaos.process;

import barnabas.harness.Program;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Gives each node a network namespace, and routes between them in this process's namespace. A cut
/// link drops packets silently. Needs root. Owned by the running test scenario.
///
/// The namespaces are anonymous. Each exists as long as a holder process that waits for the end of
/// its input, so nothing is left behind however this process ends.
public final class Router implements AutoCloseable {
  /// `workshop/chaos/bin/java` sets it where it has given this process its own network namespace.
  private static final String PERMITTED = "chaos.namespace";

  /// Those before the rule of the main routing table.
  private static final int PRIORITIES = 32_765;

  private final Map<Integer, Process> holders = new TreeMap<>();
  private int rules;

  /// Whether routes may be changed: never those of a machine that is in a network.
  public static boolean isPermitted() throws IOException, InterruptedException {
    return Boolean.getBoolean(PERMITTED) && Program.output("ip", "route").isBlank();
  }

  static String address(int node) {
    return "10.0." + node + ".2";
  }

  /// Creates a node's namespace.
  ///
  /// @return the command prefix that runs a command there
  List<String> add(int node) throws IOException, InterruptedException {
    Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
    if (holder.getInputStream().read() < 0) {
      throw new IOException("no network namespace for node " + node);
    }
    String enter = "nsenter --net --target " + holder.pid();
    String script =
        """
        echo 1 >/proc/sys/net/ipv4/ip_forward
        ip link add name node%1$d type veth peer name wire netns %2$d
        ip address add 10.0.%1$d.1/24 dev node%1$d
        ip link set node%1$d up
        %3$s ip address add 10.0.%1$d.2/24 dev wire
        %3$s ip link set lo up
        %3$s ip link set wire up
        %3$s ip route add default via 10.0.%1$d.1
        """
            .formatted(node, holder.pid(), enter);
    Program.output("sh", "-ec", script);
    holders.put(node, holder);
    return List.of(enter.split(" "));
  }

  /// Drops all packets of one direction.
  public Repair drop(int from, int to) throws IOException, InterruptedException {
    return blackhole("from %s to %s".formatted(address(from), address(to)));
  }

  /// Drops packets to one port, as a wrong firewall does. Connections that the other node has
  /// opened keep working.
  public Repair drop(int from, int to, int port) throws IOException, InterruptedException {
    return blackhole("from %s to %s dport %d".formatted(address(from), address(to), port));
  }

  private Repair blackhole(String selector) throws IOException, InterruptedException {
    // Two faults may cut the same link, and each takes back its own rule.
    String rule = " priority %d %s blackhole".formatted(1 + rules++ % PRIORITIES, selector);
    Program.output(("ip rule add" + rule).split(" "));
    return () -> Program.output(("ip rule delete" + rule).split(" "));
  }

  @Override
  public void close() throws IOException {
    try {
      for (int node : holders.keySet()) {
        Program.output("ip", "link", "delete", "node" + node);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      holders.values().forEach(Process::destroy);
    }
  }
}
