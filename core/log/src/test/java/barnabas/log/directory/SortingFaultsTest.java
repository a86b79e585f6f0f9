package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.cache.CacheSettings;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.SimTuning;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A backlog is sorted while the process runs out of file descriptors at random operations.
final class SortingFaultsTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 24);
  private static final int VALUE_BYTES = 4_000;
  private static final int RECORDS = 200;

  @Test
  void noRecordIsLostAndNoIndexIsLeft() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new SplittableRandom(seed);
      LogWorld w = withBacklog(seed);
      w.journal = w.journal.withBusyShare(2);
      w.restart();
      boolean isOpen = random.nextBoolean();
      if (!isOpen) {
        w.exit();
        w.start();
      }
      int percent = random.nextInt(5, 40);
      w.medium()
          .faults(
              each ->
                  (each.kind() == Kind.OPEN || each.kind() == Kind.FOLDER_SYNC)
                          && each.path().startsWith(LogWorld.LOG.folderName())
                          && random.nextInt(100) < percent
                      ? new DiskFaults.Fails("Too many open files")
                      : DiskFaults.Fault.NONE);

      w.world.runFor(isOpen ? random.nextInt(40_000) : random.nextInt(90_000, 100_000));
      w.medium().faults(DiskFaults.NONE);
      if (!isOpen) {
        w.open(LogWorld.LOG);
      }
      w.world.runFor(100_000);

      assertThat(CrashCycle.files(w.medium()))
          .as("seed %s", seed)
          .noneMatch(path -> path.endsWith(".extents"));
      w.appendSynced(LogWorld.value(RECORDS, VALUE_BYTES));
      w.node.cutPower();
      w.start();
      w.open(LogWorld.LOG);
      assertThat(
              w.records(0, 100_000)
                  .equals(
                      IntStream.rangeClosed(0, RECORDS)
                          .mapToObj(i -> i + "=" + LogWorld.value(i, VALUE_BYTES))
                          .toList()))
          .as("seed %s has all records", seed)
          .isTrue();
    }
  }

  private static LogWorld withBacklog(int seed) {
    var w = new LogWorld(seed, SimTuning.CALM);
    w.finalized = true;
    w.journal = w.journal.withBusyShare(0);
    w.cache = new CacheSettings(128 << 10, 16 << 10, 64 << 10);
    w.withLog(200_000);
    for (int i = 0; i < RECORDS; i++) {
      w.appendSynced(LogWorld.value(i, VALUE_BYTES));
    }
    w.checkpoint();
    assertThat(CrashCycle.files(w.medium())).anyMatch(path -> path.endsWith(".extents"));
    return w;
  }
}
