package barnabas.chaos.volume;

import barnabas.chaos.process.Pause;
import java.io.IOException;
import java.util.function.ToDoubleFunction;

/// A node's journal during about a second.
///
/// @param rate its bytes per second
/// @param writesInFlight the average number of its writes
record JournalUse(double rate, double unsortedBytes, double writesInFlight) {
  /// Several of the journal's files under a light load.
  private static final double BACKLOG_BYTES_MIN = 32 << 20;

  /// A node serves the same metrics for this long.
  private static final int PAGE_CACHED_MS = 1_000;

  static JournalUse measure(VolumeNode node) throws IOException, InterruptedException {
    Pause.ms(PAGE_CACHED_MS);
    long startNanos = System.nanoTime();
    Metrics before = node.metrics();
    Pause.ms(PAGE_CACHED_MS);
    Metrics after = node.metrics();
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    ToDoubleFunction<String> rate = name -> (after.sum(name) - before.sum(name)) / seconds;
    return new JournalUse(
        rate.applyAsDouble("journal_bytes_total"),
        after.sum("journal_unsorted_bytes"),
        rate.applyAsDouble("journal_write_seconds_sum"));
  }

  boolean hasBacklog() {
    return unsortedBytes >= BACKLOG_BYTES_MIN;
  }

  boolean overlaps() {
    return writesInFlight > 1.25;
  }

  @Override
  public String toString() {
    return "%.0f MB/s to the journal, %.0f MB not sorted, %.1f writes in flight"
        .formatted(rate / 1e6, unsortedBytes / 1e6, writesInFlight);
  }
}
