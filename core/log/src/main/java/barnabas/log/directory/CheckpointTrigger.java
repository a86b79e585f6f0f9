package barnabas.log.directory;

import barnabas.world.Countdown;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.LongConsumer;

/// Requests a checkpoint before the periodic one when the appends of all loops together call for
/// it, so that a start after a crash has little to scan. Owned by the directory's loop.
final class CheckpointTrigger {
  /// A loop reports its appends this often for each threshold.
  private static final int REPORTS_PER_THRESHOLD = 64;

  /// A checkpoint costs several syncs per changed log. The byte threshold is therefore multiplied
  /// by one for every this many changed logs, up to a bound that keeps crash recovery short.
  private static final int LOGS_PER_THRESHOLD = 25;

  private static final int THRESHOLDS_MAX = 4;

  private final Loop loop;
  private final long thresholdBytes;
  private final List<LogRegistry> registries;
  private final Runnable checkpointSoon;
  private long reportedBytes;

  /// The appended bytes and the changed logs since the last checkpoint.
  record Changes(long bytes, int logs) {}

  /// Counts one loop's appends, and reports them now and then. Owned by that loop.
  static final class Counter {
    private final long reportBytes;
    private final LongConsumer report;
    private long bytes;
    private long reportedBytes;

    Counter(long thresholdBytes, LongConsumer report) {
      this.reportBytes = thresholdBytes / REPORTS_PER_THRESHOLD;
      this.report = report;
    }

    void appended(int count) {
      bytes += count;
      if (bytes - reportedBytes >= reportBytes) {
        report.accept(bytes - reportedBytes);
        reportedBytes = bytes;
      }
    }

    long bytes() {
      return bytes;
    }

    /// A checkpoint of all changed logs begins.
    void reset() {
      bytes = 0;
      reportedBytes = 0;
    }
  }

  CheckpointTrigger(
      Loop loop, long thresholdBytes, List<LogRegistry> registries, Runnable checkpointSoon) {
    this.loop = loop;
    this.thresholdBytes = thresholdBytes;
    this.registries = registries;
    this.checkpointSoon = checkpointSoon;
  }

  void appended(long bytes) {
    long before = reportedBytes / thresholdBytes;
    reportedBytes += bytes;
    if (reportedBytes / thresholdBytes > before) {
      askRegistries();
    }
  }

  void checkpointBegins() {
    reportedBytes = 0;
  }

  private void askRegistries() {
    Changes[] all = new Changes[registries.size()];
    var left = new Countdown(all.length, () -> decide(List.of(all)));
    for (int i = 0; i < all.length; i++) {
      int index = i;
      LogRegistry registry = registries.get(i);
      registry
          .loop()
          .post(
              () -> {
                all[index] = registry.changes();
                loop.post(left::arrived);
              });
    }
  }

  private void decide(List<Changes> all) {
    long bytes = all.stream().mapToLong(Changes::bytes).sum();
    int logs = all.stream().mapToInt(Changes::logs).sum();
    if (bytes / thresholdBytes >= Math.clamp(logs / LOGS_PER_THRESHOLD, 1, THRESHOLDS_MAX)) {
      checkpointSoon.run();
    }
  }
}
