package barnabas.log.compaction;

/// The log cleaner settings of a directory, whose logs are compacted one at a time.
///
/// @param enabled `log.cleaner.enable`
/// @param backoffMs `log.cleaner.backoff.ms`: the delay after finding nothing to compact
/// @param mapBytes `log.cleaner.dedupe.buffer.size`: the maximum memory for the keys of one pass
/// @param mapLoad `log.cleaner.io.buffer.load.factor`: the maximum load factor of that memory
/// @param bytesPerSecond `log.cleaner.io.max.bytes.per.second`: the limit for reads plus writes
/// @param pieceBytes how many bytes one disk task reads
public record CompactorSettings(
    boolean enabled,
    long backoffMs,
    long mapBytes,
    double mapLoad,
    double bytesPerSecond,
    int pieceBytes) {

  /// Kafka's defaults.
  public static final CompactorSettings DEFAULT =
      new CompactorSettings(true, 15_000, 128 << 20, 0.9, Double.MAX_VALUE, 4 << 20);

  public CompactorSettings {
    if (backoffMs < 0 || mapLoad <= 0 || mapLoad > 1 || bytesPerSecond <= 0 || pieceBytes < 1) {
      throw new IllegalArgumentException(
          "log cleaner backoff, load factor, rate or chunk size is out of range");
    }
  }
}
