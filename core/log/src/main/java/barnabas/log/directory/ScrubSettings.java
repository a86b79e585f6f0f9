package barnabas.log.directory;

/// The settings for scrubbing, which rereads stored records to detect corruption early.
///
/// @param intervalMs `log.scrub.interval.ms`: the minimum time between the starts of two passes; -1
///   disables scrubbing
/// @param bytesPerSecond the read rate limit per loop and directory; must be positive
public record ScrubSettings(long intervalMs, double bytesPerSecond) {

  public static final ScrubSettings NEVER = new ScrubSettings(-1, 1);

  public ScrubSettings {
    if (intervalMs < -1 || bytesPerSecond <= 0) {
      throw new IllegalArgumentException(
          "invalid scrub settings: the interval ("
              + intervalMs
              + " ms) must be at least -1, and the rate must be positive");
    }
  }
}
