package barnabas.sql.quota;

/// The client quotas that apply to SQL. Their bursts are the broker's defaults.
public enum Quota {
  PRODUCE("producer_byte_rate", 1, 1),
  FETCH("consumer_byte_rate", 1, 1),
  /// Counted in nanoseconds of CPU time.
  REQUEST("request_percentage", 10_000_000, 10);

  private final String key;
  private final double unitsPerValue;
  private final int burstSeconds;

  Quota(String key, double unitsPerValue, int burstSeconds) {
    this.key = key;
    this.unitsPerValue = unitsPerValue;
    this.burstSeconds = burstSeconds;
  }

  public String key() {
    return key;
  }

  double unitsPerSecond(double value) {
    return value * unitsPerValue;
  }

  int burstSeconds() {
    return burstSeconds;
  }
}
