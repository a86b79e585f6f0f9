package barnabas.bench;

/// The durations of one measurement.
///
/// @param warmSeconds of load before the measurement
/// @param isSustained whether the row has its full size: a topic that is filled up to its
///   retention, or a backlog of many GB. Trials and the warm-up round save that time
/// @param isWarmUp whether this is the first warm-up round, whose figures are not counted
record Timing(double warmSeconds, double seconds, boolean isSustained, boolean isWarmUp) {}
