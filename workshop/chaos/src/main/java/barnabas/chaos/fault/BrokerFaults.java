package barnabas.chaos.fault;

import barnabas.chaos.process.HistoryRecorder;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.RecordingProxy;
import barnabas.chaos.process.Statistics;
import barnabas.chaos.process.Storage;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The faults for a single broker, depending on the kind of storage that holds its data. Owned by
/// the running test scenario.
public final class BrokerFaults {
  public static final String POWER_CUTS = "power cuts of a real file system";

  private static final int FULL_MS_MAX = 8_000;
  private static final int READ_ONLY_MS_MAX = 5_000;
  private static final int DROP_RESPONSES_MS = 300;

  private final SingleBroker killer;
  private final RecordingProxy wiretap;
  private final HistoryRecorder witness;
  private final Statistics figures;
  private final SplittableRandom random;
  private int floods;

  public BrokerFaults(
      SingleBroker killer,
      RecordingProxy wiretap,
      HistoryRecorder witness,
      Statistics figures,
      SplittableRandom random) {

    this.killer = killer;
    this.wiretap = wiretap;
    this.witness = witness;
    this.figures = figures;
    this.random = random;
  }

  /// The faults that are possible on this storage.
  public List<WeightedFault> on(Storage ground) {
    List<WeightedFault> all = new ArrayList<>();
    all.add(new WeightedFault("kill", 60, killer::killAndStart));
    all.add(new WeightedFault("stop", 8, killer::stopAndStart));
    all.add(new WeightedFault("pause", 14, killer::pause));
    all.add(new WeightedFault("reset", 8, this::reset));
    all.add(new WeightedFault("unanswered kill", 10, () -> dropResponses(killer::killAndStart)));
    all.add(new WeightedFault("unanswered stop", 15, () -> dropResponses(killer::stopAndStart)));
    switch (ground) {
      case Storage.Folder(Path data) -> all.add(new WeightedFault("rot", 10, () -> rot(data)));
      case Storage.SmallDisk disk -> {
        all.add(new WeightedFault("full", 60, () -> fill(disk)));
        all.add(new WeightedFault("flood", 30, this::flood));
      }
      case Storage.PoweredDisk disk -> {
        all.add(new WeightedFault("power cut", 120, () -> cutPower(disk)));
        all.add(new WeightedFault("read-only", 20, () -> makeReadOnly(disk.data())));
      }
    }
    return all;
  }

  /// A topic fills the disk, and is then deleted.
  private void flood() throws IOException, InterruptedException {
    String topic = "flood-" + ++floods;
    witness.logFault(topic + " fills the disk");
    try (DiskFillingTopic flood = new DiskFillingTopic(wiretap.bootstrap(), topic)) {
      long records = flood.rise();
      witness.logFault(topic + " has accepted " + records + " records, and is deleted");
      figures.count("times that a topic filled the disk and was deleted");
      flood.delete();
    }
    killer.awaitAcknowledged(
        "from a topic's deletion to the next acknowledged batch", System.nanoTime());
  }

  private void reset() {
    witness.logFault("every connection is reset");
    figures.count("times that every connection was reset");
    wiretap.reset();
  }

  /// Makes clients retry, after a restart, requests that the broker has already stored. A restart
  /// alone rarely falls between a write and its response.
  private void dropResponses(WeightedFault.Injection restart)
      throws IOException, InterruptedException {
    witness.logFault("responses are dropped");
    figures.count("restarts after dropped responses");
    wiretap.dropResponses();
    Pause.ms(DROP_RESPONSES_MS);
    restart.strike();
  }

  /// Corrupts files that recovery can rebuild, while the broker is down.
  private void rot(Path data) throws IOException, InterruptedException {
    killer.kill();
    for (String done : new FileCorrupter(data, random).damageRebuildable(1 + random.nextInt(4))) {
      witness.logFault(done);
      figures.count("rebuildable files damaged");
    }
    killer.serve();
  }

  /// The file system forgets what was not synced, and refuses everything until it is mounted again.
  private void cutPower(Storage.PoweredDisk disk) throws IOException, InterruptedException {
    witness.logFault("power cut");
    figures.count(POWER_CUTS);
    disk.cutPower();
    Pause.ms(random.nextInt(3) == 0 ? random.nextInt(2_000) : 0);
    killer.kill();
    disk.restorePower();
    killer.serve();
  }

  /// Makes all files and folders immutable for a while. What has failed stays failed until the
  /// broker restarts.
  private void makeReadOnly(Path data) throws IOException, InterruptedException {
    int ms = random.nextInt(READ_ONLY_MS_MAX);
    witness.logFault("all files are read-only for " + ms + " ms");
    figures.count("times that all files were read-only");
    Program.output("chattr", "-R", "-f", "+i", "" + data);
    try {
      Pause.ms(ms);
    } finally {
      Program.output("chattr", "-R", "-f", "-i", "" + data);
    }
    killer.killQuietly();
  }

  /// Fills the disk almost completely, and may restart the broker meanwhile. The broker must resume
  /// by itself once there is free space again.
  private void fill(Storage.SmallDisk disk) throws IOException, InterruptedException {
    int left = random.nextInt(3) == 0 ? 0 : random.nextInt(600_000);
    witness.logFault("the disk is full except for " + left + " bytes");
    figures.count("times that the disk was full");
    long before = witness.batchesAcknowledged();
    boolean serves = true;
    FillerFile ballast = FillerFile.put(disk.mount(), left);
    try {
      Pause.ms(random.nextInt(FULL_MS_MAX));
      if (random.nextInt(3) == 0) {
        figures.count("kills while the disk was full");
        killer.kill();
        serves = killer.serveOrRefuse();
        figures.count(
            "starts on a full disk, " + (serves ? "succeeded" : "refused with a one-line message"));
        Pause.ms(random.nextInt(FULL_MS_MAX));
      }
    } finally {
      ballast.remove();
    }
    long meanwhile = witness.batchesAcknowledged() - before;
    witness.logFault("disk space is freed; " + meanwhile + " batches were acknowledged meanwhile");
    long begunNanos = System.nanoTime();
    if (!serves) {
      killer.serve();
    }
    killer.awaitAcknowledged("from freeing disk space to the next acknowledged batch", begunNanos);
  }
}
