package barnabas.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.client.ProducerRecord;
import barnabas.copy.cluster.Endpoint;
import barnabas.host.Server;
import barnabas.host.config.LocalNodes;
import barnabas.host.config.StartRefused;
import barnabas.tools.CommandResult;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.transfer.Endpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Real nodes in this process, which keep their ports when they restart. Owned by a test.
public final class TestCluster implements AutoCloseable {
  private static final long WAIT_NANOS_MAX = 60_000_000_000L;
  private static final long POLL_MS = 20;

  public final String address;
  private final LocalNodes nodes;
  private final Path folder;
  private final Map<String, String> settings =
      new TreeMap<>(
          Map.of(
              "num.partitions",
              "1",
              "offsets.topic.num.partitions",
              "1",
              "transaction.state.log.num.partitions",
              "1",
              "group.initial.rebalance.delay.ms",
              "0",
              "log.journal.bytes",
              "4194304",
              "log.cleaner.backoff.ms",
              "20",
              "log.initial.task.delay.ms",
              "0",
              "log.retention.ms",
              "-1"));
  private final SortedMap<Integer, Server> running = new TreeMap<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private Endpoint endpoint;

  public TestCluster(Path folder, int count, Map<String, String> more) throws Exception {
    this.folder = folder;
    nodes = LocalNodes.of(count, 0);
    address = nodes.bootstrapServers();
    settings.putAll(more);
    endpoint = startAll();
  }

  /// A change of the stopped nodes' files.
  public interface FileChange {
    void run() throws IOException;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  String schemaRegistryUrl() {
    return running.firstEntry().getValue().schemaRegistryUrl();
  }

  public Cluster client() {
    return Cluster.at(address);
  }

  Path directory(int nodeId) {
    return folder.resolve("data/node-" + nodeId);
  }

  /// Runs a command whose arguments have no spaces.
  public CommandResult run(String command) {
    return input("", command);
  }

  public CommandResult input(String text, String command) {
    return CommandResult.patiently(text, (command + " -b " + address).split(" ", -1));
  }

  /// Writes one batch.
  ///
  /// @param records each as `key:value`, or `key` for a tombstone
  public void produce(String topic, String... records) {
    try (var client = client();
        var producer = client.producer()) {
      producer
          .sendAll(
              Stream.of(records)
                  .map(each -> each.split(":", -1))
                  .map(
                      parts ->
                          ProducerRecord.of(
                              topic,
                              UTF_8.encode(parts[0]),
                              parts.length < 2 ? null : UTF_8.encode(parts[1])))
                  .toList())
          .join();
    }
  }

  /// The committed records, as `key:value`.
  public List<String> records(String topic) {
    return run("consume " + topic + " --isolation-level read_committed --format %k:%s\\n").done();
  }

  /// Compacts a topic with one partition until its tombstones are gone, and then stops that.
  public void purge(String topic, String laterPolicy) throws Exception {
    produce(topic, "purged");
    compact(topic, "purged", laterPolicy);
  }

  /// The same until no record begins with a text.
  void compact(String topic, String gone, String laterPolicy) throws Exception {
    run("topics alter "
            + topic
            + " --config cleanup.policy=compact --config segment.ms=1 --config delete.retention.ms=0 --config min.cleanable.dirty.ratio=0 --force")
        .done();
    endpoint.pause(2);
    produce(topic, "last:1");
    // This ends a backup's pause of compaction.
    restart(() -> {});
    await("compaction", () -> records(topic).stream().noneMatch(each -> each.startsWith(gone)));
    run("topics alter "
            + topic
            + " --force --config delete.retention.ms=86400000 --config segment.ms=86400000 --config cleanup.policy="
            + laterPolicy)
        .done();
  }

  /// Changes a setting for the nodes that start later.
  void set(String key, String value) {
    settings.put(key, value);
  }

  public void stop(int nodeId) {
    running.remove(nodeId).stopWithCluster();
  }

  void start(int nodeId) throws StartRefused {
    SortedMap<String, String> keys = nodes.keys(nodeId, folder.resolve("data"));
    keys.putAll(settings);
    running.put(nodeId, Server.start(keys, failures::add));
  }

  public void restart(FileChange meanwhile) throws Exception {
    close();
    meanwhile.run();
    endpoint = startAll();
    awaitInSync();
  }

  /// Copies the nodes' folders for [#rollBack].
  public void copyFolders() throws Exception {
    restart(() -> copy(folder.resolve("data"), folder.resolve("copy")));
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(each -> !each.endsWith("reserve")).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  public void rollBack() throws Exception {
    restart(
        () -> {
          Files.move(
              folder.resolve("data"), Files.createTempDirectory(folder, "undone").resolve("data"));
          Files.move(folder.resolve("copy"), folder.resolve("data"));
        });
  }

  void awaitInSync() {
    await(
        "all replicas in sync",
        () ->
            endpoint.describe().topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(
                    each ->
                        each.leaderId() >= 0
                            && each.inSyncReplicas().containsAll(each.replicas())));
  }

  public void await(String what, BooleanSupplier condition) {
    long beganNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - beganNanos > WAIT_NANOS_MAX) {
        throw new AssertionError("the wait for %s has timed out%n%s".formatted(what, state()));
      }
      endpoint.pause(POLL_MS);
    }
  }

  /// The reports that an operator would read, so that a failed wait shows its cause.
  private String state() {
    return Stream.concat(
            Stream.of("doctor"),
            endpoint.describe().topics().keySet().stream().map(name -> "topics describe " + name))
        .map(this::run)
        .map(result -> result.out() + result.err())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    if (!running.isEmpty()) {
      endpoint.close();
    }
    List.copyOf(running.keySet()).forEach(this::stop);
    assertThat(failures).isEmpty();
  }

  private Endpoint startAll() throws StartRefused {
    Server.start(nodes, folder.resolve("data"), settings, failures::add)
        .forEach(server -> running.put(running.size() + 1, server));
    var options = new ConnectionOptions();
    options.bootstrap = address;
    return Endpoints.patient(options, _ -> {});
  }
}
