package barnabas.chaos.volume;

import barnabas.chaos.process.Storage;
import barnabas.harness.CloudVolume;
import barnabas.harness.Node;
import barnabas.harness.Program;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// A node with a volume of its own. Owned by the check's main thread.
record VolumeNode(int id, Node process, CloudVolume volume, Path mount, int metricsPort) {
  Metrics metrics() throws IOException {
    return Metrics.scrape(metricsPort);
  }

  /// Cuts the volume's power, shuts the file system down, kills the process, and mounts the volume
  /// again. The process is paused first, since it would acknowledge writes that the volume drops.
  ///
  /// @return whether an unsynced file was lost, which shows that the cut works
  boolean cutPower() throws IOException, InterruptedException {
    byte[] content = "unsynced".getBytes(StandardCharsets.UTF_8);
    Path file = Files.write(mount.resolve("unsynced-" + process.pid()), content);
    Path status = Path.of("/proc", String.valueOf(process.pid()), "status");
    process.pause();
    if (!Wait.poll(
        Duration.ofMinutes(1),
        Duration.ofMillis(1),
        () -> Files.readString(status).contains("(stopped)"))) {
      throw new IOException("node " + id + " does not pause");
    }
    volume.cutPower();
    Storage.PoweredDisk.cutPower(mount);
    process.kill();
    volume.remount();
    return !Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content);
  }

  /// Drops the segments of the partitions with this index from the page cache, and the journal,
  /// which has their records until those are sorted. Thread-safe.
  void evict(int partition) throws IOException, InterruptedException {
    String script =
        "for f in \"$0\"/data/*.$1/*.log \"$0\"/data/journal/*; do dd if=\"$f\" iflag=nocache count=0 || [ ! -e \"$f\" ]; done";
    Program.output("sh", "-ec", script, mount.toString(), String.valueOf(partition));
  }

  /// An interrupted write must not be reported as damage.
  void requireNoErrors() throws IOException {
    List<String> errors = process.output().lines().filter(it -> it.contains(" ERROR ")).toList();
    if (!errors.isEmpty()) {
      throw new Violation(
          "a node recovers without errors", "node " + id + ": " + errors.getFirst());
    }
  }
}
