package barnabas.releases;

import barnabas.host.config.LocalNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;

/// The settings of a stored cluster, on ports that are free now. Each node has a plain listener,
/// whose clients are super users, and one for SCRAM logins.
final class ThreeNodes {
  private static final int COUNT = 3;

  private final LocalNodes nodes;
  private final List<Integer> loginPorts;
  private final Path folder;

  /// Starts a node and waits until it serves.
  interface Starter<T> {
    T start(SortedMap<String, String> keys) throws Exception;
  }

  ThreeNodes(Path folder) throws IOException {
    // Two ports for each of these, all different.
    List<Integer> ports = LocalNodes.of(2 * COUNT, 0).ports();
    this.nodes = new LocalNodes(ports.subList(0, 2 * COUNT));
    this.loginPorts = ports.subList(2 * COUNT, 3 * COUNT);
    this.folder = folder;
  }

  String address() {
    return nodes.bootstrapServers();
  }

  String loginAddress() {
    return "127.0.0.1:" + loginPorts.getFirst();
  }

  /// Starts all at once, since none serves without a quorum.
  <T> List<T> start(Starter<T> starter) throws ExecutionException, InterruptedException {
    CompletionService<T> starts =
        new ExecutorCompletionService<>(task -> Thread.ofPlatform().daemon().start(task));
    for (int id = 1; id <= COUNT; id++) {
      SortedMap<String, String> keys = keys(id);
      var _ = starts.submit(() -> starter.start(keys));
    }
    List<T> started = new ArrayList<>();
    while (started.size() < COUNT) {
      started.add(starts.take().get());
    }
    return started;
  }

  private SortedMap<String, String> keys(int id) {
    SortedMap<String, String> keys = nodes.keys(id, folder);
    keys.putAll(Today.settings());
    keys.merge("listeners", ",LOGINS://127.0.0.1:" + loginPorts.get(id - 1), String::concat);
    keys.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGINS:SASL_PLAINTEXT");
    keys.put("inter.broker.listener.name", "PLAINTEXT");
    keys.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512");
    keys.put("offsets.topic.num.partitions", "3");
    keys.put("transaction.state.log.num.partitions", "3");
    return keys;
  }
}
