package barnabas.bench;

/// The durations of one measurement.
///
/// @param warmSeconds of load before the measurement
/// @param isSustained whether the row has its full size: a topic that is filled up to its
///   retention, or a backlog of many GB. Trials and the warm-up round save that time
/// @param round from 1 on; see [WarmUp] for the others
record Timing(double warmSeconds, double seconds, boolean isSustained, int round) {
  /// Whether this is the first warm-up round.
  boolean isWarmUp() {
    return round == 0;
  }
}
