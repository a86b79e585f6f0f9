package barnabas.releases;

import barnabas.harness.Ports;
import barnabas.host.config.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.security.token.delegation.DelegationToken;

/// The settings of a stored cluster, on ports that are free now. Each node has a plain listener,
/// whose clients are super users, and one for SCRAM logins.
final class ThreeNodes {
  private static final int COUNT = 3;
  private static final String CENTURY_MS = "" + Duration.ofDays(36_500).toMillis();

  private final LocalNodes nodes =
      new LocalNodes(Stream.generate(Ports::free).limit(2 * COUNT).toList());
  private final int[] loginPorts = IntStream.generate(Ports::free).limit(COUNT).toArray();
  private final Path folder;

  /// Starts a node and waits until it serves.
  interface Starter<T> {
    T start(SortedMap<String, String> keys) throws Exception;
  }

  ThreeNodes(Path folder) {
    this.folder = folder;
  }

  String address() {
    return nodes.bootstrapServers();
  }

  /// The settings of a client that authenticates with a password.
  Map<String, Object> login(String mechanism, String user, String password) {
    return login(mechanism, "username=\"%s\" password=\"%s\"".formatted(user, password));
  }

  /// The same with a delegation token.
  Map<String, Object> login(DelegationToken token) {
    return login(
        "SCRAM-SHA-512",
        "username=\"%s\" password=\"%s\" tokenauth=true"
            .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String()));
  }

  private Map<String, Object> login(String mechanism, String options) {
    String module = "org.apache.kafka.common.security.scram.ScramLoginModule";
    return Map.of(
        "bootstrap.servers",
        "127.0.0.1:" + loginPorts[0],
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        mechanism,
        "sasl.jaas.config",
        "%s required %s;".formatted(module, options));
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
    keys.merge("listeners", ",LOGINS://127.0.0.1:" + loginPorts[id - 1], String::concat);
    keys.put(
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGINS:SASL_PLAINTEXT");
    keys.put("inter.broker.listener.name", "PLAINTEXT");
    keys.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512");
    keys.put("delegation.token.secret.key", "the key of the stored tokens");
    keys.put("delegation.token.expiry.time.ms", CENTURY_MS);
    keys.put("delegation.token.max.lifetime.ms", CENTURY_MS);
    keys.put("offsets.topic.num.partitions", "3");
    // A leader change rightly fails the acknowledgements of a queue's worker.
    keys.put("auto.leader.rebalance.enable", "false");
    keys.put("transaction.state.log.num.partitions", "3");
    return keys;
  }
}
