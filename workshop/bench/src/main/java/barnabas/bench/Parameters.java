package barnabas.bench;

import java.util.OptionalDouble;
import java.util.OptionalInt;

/// The options for which a row has its own default.
///
/// @param seconds of a measurement
/// @param gigabytes of a backlog, or of a topic's retention
/// @param recordsPerSecond of a row with a fixed rate
/// @param roundTripMs between the nodes of a cluster; the script has set up that link
record Parameters(
    OptionalDouble seconds,
    OptionalDouble gigabytes,
    OptionalInt recordsPerSecond,
    OptionalDouble roundTripMs) {
  long bytesOr(double defaultGigabytes) {
    return (long) (gigabytes.orElse(defaultGigabytes) * 1e9);
  }
}
