package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.log.journal.JournalSettings;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimVolume;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Many partitions get small batches, faster than their volume of 10 MB/s takes them.
final class SaturatedVolumeTest {
  private static final int BATCH_BYTES = 900;

  private final LogWorld w = new LogWorld(1, SimTuning.CALM);
  private final SimVolume volume = new SimVolume(10_000_000, 3_000, 850_000);
  private final List<PartitionLog> logs = new ArrayList<>();

  @Test
  void eachByteIsWrittenOnce() {
    w.finalized = true;
    w.cache = w.cache.withBytesMax(4 << 20);
    createLogs(100);
    for (int i = 0; i < 20; i++) {
      appendToAll(BATCH_BYTES);
    }
    long before = volume.transferredBytes();
    long sortedBefore = w.node.meter().value("log_cache_flushed_bytes", "directory", "d0");

    for (int i = 0; i < 100; i++) {
      appendToAll(BATCH_BYTES);
    }

    // The headers of a batch and of its frame take a seventh, and the volume counts metadata too.
    assertThat(w.node.meter().value("log_cache_flushed_bytes", "directory", "d0"))
        .isEqualTo(sortedBefore);
    assertThat((double) (volume.transferredBytes() - before) / (100 * logs.size() * BATCH_BYTES))
        .isBetween(1.0, 1.3);
    w.node.cutPower();
    w.start();
    w.open(logs.getLast().id());
    assertThat(w.records(0, 1 << 20))
        .hasSize(120)
        .last()
        .isEqualTo("119=" + "x".repeat(BATCH_BYTES));
  }

  @Test
  void anIdleJournalSortsAllOfItsBacklog() {
    w.finalized = true;
    createLogs(50);
    for (int i = 0; i < 53; i++) {
      appendToAll(8 * BATCH_BYTES);
    }
    w.checkpoint();
    assertThat(CrashCycle.files(w.medium())).anyMatch(path -> path.endsWith(".extents"));

    w.world.runFor(60_000);

    assertThat(w.node.meter().value("journal_unsorted_bytes", "directory", "d0")).isZero();
    assertThat(CrashCycle.files(w.medium())).noneMatch(path -> path.endsWith(".extents"));
  }

  @Test
  void shortGroupsAfterAHeavyLoadGetAFileThatIsWrittenAlready() {
    w.finalized = true;
    w.journal = new JournalSettings(512 << 10, 16 << 20, 256 << 10, 8 << 10);
    createLogs(50);
    Map<String, Long> writtenEnds = new HashMap<>();
    boolean[] overwrites = {false};
    w.medium()
        .faults(
            each -> {
              if (each.kind() == DiskFaults.Kind.DURABLE_WRITE
                  && each.path().startsWith("journal/")) {
                overwrites[0] = each.position() < writtenEnds.getOrDefault(each.path(), 0L);
                writtenEnds.merge(each.path(), each.position() + each.length(), Math::max);
              }
              return DiskFaults.Fault.NONE;
            });
    for (int i = 0; i < 30; i++) {
      appendToAll(8 * BATCH_BYTES);
    }
    w.appendSynced("short");
    assertThat(overwrites[0]).isFalse();

    for (int i = 0; i < 150; i++) {
      w.appendSynced("short");
    }

    assertThat(overwrites[0]).isTrue();
  }

  @Test
  void aCheckpointDoesNotWaitBehindAllFlushesForEachLog() {
    w.cache = w.cache.withBytesMax(16 << 20);
    createLogs(300);
    Collections.shuffle(logs, new Random(1));
    appendToAll(BATCH_BYTES);
    boolean[] done = {false};

    w.node.loop("journal").post(() -> w.directory.checkpoint(() -> done[0] = true));
    int rounds = 0;
    for (; !done[0]; rounds++) {
      appendToAll(BATCH_BYTES);
    }

    assertThat(rounds).isLessThan(130);
  }

  @Test
  void anAwaitedCopyGoesBeforeTheReplicasThatCatchUp() {
    w.cache = w.cache.withBytesMax(64 << 20);
    createLogs(50);
    w.onLoop(() -> logs.forEach(log -> copy(log, 100_000, false)));
    w.until(() -> w.log.writtenOffset() == 1);

    w.onLoop(() -> copy(w.log, 1, true));
    w.until(() -> w.log.safeOffset() == 2);

    assertThat(logs).filteredOn(log -> log.safeOffset() == 0).hasSizeGreaterThan(30);
    w.until(() -> logs.stream().allMatch(log -> log.safeOffset() > 0));
  }

  @Test
  void aSecondCrashDoesNotRepeatALongRecovery() {
    w.withLog(1 << 30);
    for (int i = 0; i < 40; i++) {
      w.appendSynced("x".repeat(500_000));
    }
    w.restart();
    w.world.runFor(1_000);
    w.medium().limit(volume);

    w.restart();

    assertThat(volume.transferredBytes()).isLessThan(1 << 20);
  }

  private static void copy(PartitionLog log, int bytes, boolean awaited) {
    log.appendCopied(
        LogWorld.batch(log.endOffset(), 0, 1_000, "x".repeat(bytes)).bytes(), awaited, () -> {});
  }

  private void createLogs(int count) {
    w.journal = w.journal.withBusyShare(JournalSettings.DEFAULT.busyShare());
    w.start();
    for (int i = 0; i < count; i++) {
      w.create(new LogId(LogWorld.LOG.topicId(), 10 + i));
      logs.add(w.log);
    }
    w.medium().limit(volume);
  }

  private void appendToAll(int bytes) {
    w.onLoop(
        () ->
            logs.forEach(
                log ->
                    log.append(
                        LogWorld.batch(log.endOffset(), 0, 1_000, "x".repeat(bytes)).bytes())));
    w.until(() -> logs.stream().allMatch(log -> log.safeOffset() == log.endOffset()));
  }
}
