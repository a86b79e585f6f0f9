package barnabas.chaos.process;

import barnabas.harness.Distribution;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// A [Node] with the checks of how a broker starts and exits. Owned by the running test scenario.
public final class BrokerProcess implements AutoCloseable {
  private static final int PROBE_TIMEOUT_MS = 1_000;
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  /// The exit codes of a refused start: for a wrong setting, and for an unavailable directory.
  private static final Set<Integer> REFUSED = Set.of(1, 75);

  private static final String REFUSAL = "barnabas: ";

  /// The numbers of loops of successive starts.
  private static final List<Integer> LOOPS = List.of(3, 1, 5, 2);

  private final Node node;
  private final InetSocketAddress address;
  private int launches;
  private long newsFrom;

  /// @param launcher the command up to `start`
  /// @param address where it listens for clients
  /// @param settings as `key=value`
  /// @param output the file that receives its output
  public BrokerProcess(
      List<String> launcher, InetSocketAddress address, List<String> settings, Path output)
      throws IOException {
    this.address = address;
    this.newsFrom = output.toFile().length();
    this.node =
        new Node(Distribution.withOverrides(Program.with(launcher, "start")), output, settings);
    startAgain();
  }

  public Node node() {
    return node;
  }

  /// Another release, from the next start on.
  public void install(String otherLauncher) {
    node.install(Distribution.withOverrides(List.of(otherLauncher, "start")));
  }

  public void startAgain() throws IOException {
    node.useLoops(LOOPS.get(launches++ % LOOPS.size()));
    node.start();
  }

  /// Its output since the last call, over all its launches.
  public String news() throws IOException {
    long from = newsFrom;
    newsFrom = node.log().toFile().length();
    return node.output(from, newsFrom);
  }

  /// The one line in which it refused to start.
  ///
  /// @return null if it is running, exited in another way, or printed more
  public @Nullable String refusal() throws IOException {
    if (!REFUSED.contains(node.exitCode())) {
      return null;
    }
    List<String> lines = node.output().lines().filter(line -> !line.contains(" INFO ")).toList();
    boolean one = lines.stream().filter(line -> line.startsWith(REFUSAL)).count() == 1;
    boolean trace = lines.stream().anyMatch(line -> line.startsWith("\tat "));
    return one && !trace ? lines.getLast() : null;
  }

  public void requireAlive() throws IOException {
    if (!node.isAlive()) {
      String last = node.output().lines().reduce("", (_, line) -> line);
      throw new Violation(
          "the broker stays up",
          "the broker exited with code %d; %s says: %s"
              .formatted(node.exitCode(), node.log().getFileName(), last));
    }
  }

  /// Waits until it answers a request.
  ///
  /// @return the ms since it was launched, or -1 if it ended or did not answer in time
  public long awaitServing(long timeoutMs) {
    boolean serves =
        node.becomesReady(
            Duration.ofMillis(timeoutMs),
            () -> Ports.answers(SocketFactory.getDefault(), address, PROBE_TIMEOUT_MS));
    return serves ? node.sinceStart().toMillis() : -1;
  }

  /// Asks it to end, and waits for that.
  ///
  /// @return its exit code
  public int stop() throws InterruptedException {
    int code = node.stop(STOP_TIMEOUT);
    if (code == Node.RUNNING) {
      throw new Violation(
          "SIGTERM stops the broker", "the broker was still running after a minute");
    }
    return code;
  }

  @Override
  public void close() {
    node.beginKill();
  }
}
