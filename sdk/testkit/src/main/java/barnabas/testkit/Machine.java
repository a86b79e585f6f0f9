package barnabas.testkit;

import barnabas.host.disk.MemoryDisk;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of a test broker's node that survives a kill: its settings, port and disk. Changed
/// under the lock of its [Machines], read on any thread.
final class Machine {
  private final SortedMap<String, String> keys;
  private final @Nullable Path folder;
  private final MemoryDisk memory = new MemoryDisk();
  private volatile @Nullable EmbeddedNode process;
  private volatile boolean killed;
  private volatile int port;

  /// Null until a test asks for it.
  private volatile @Nullable String registryUrl;

  /// @param folder the data folder, or null for memory
  Machine(SortedMap<String, String> settings, @Nullable Path folder) {
    this.keys = new TreeMap<>(settings);
    this.folder = folder;
    keys.put("log.dirs", folder == null ? "memory" : folder.toString());
  }

  /// Starts the node, and does not wait for it.
  void start(TestClock clock, Faults faults) {
    if (killed) {
      keys.computeIfPresent(
          "listeners", (_, all) -> all.replaceFirst("^([^,]*):0(?=,|$)", "$1:" + port));
    }
    process = EmbeddedNode.start(keys, folder, memory, clock, faults);
    killed = false;
  }

  void awaitService() {
    process().awaitService();
    port = process().port();
    String url = registryUrl;
    if (url != null) {
      registryUrl = process().schemaRegistryUrl(keys, URI.create(url).getPort());
    }
  }

  /// Null if it was killed before its registry was first asked for.
  @Nullable String schemaRegistryUrl() {
    if (registryUrl == null && isRunning()) {
      registryUrl = process().schemaRegistryUrl(keys, 0);
    }
    return registryUrl;
  }

  void kill() {
    killed = true;
    process().kill();
  }

  /// Like [#kill], but the node ends cleanly.
  void stop() {
    killed = true;
    process().stop();
  }

  boolean isRunning() {
    return process != null && !killed;
  }

  /// The latest, also if it was killed.
  EmbeddedNode process() {
    return Objects.requireNonNull(process);
  }

  int port() {
    return port;
  }
}
