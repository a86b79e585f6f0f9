package barnabas.console.api;

import static java.util.Objects.requireNonNullElse;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The length of a history.
///
/// @param minutes an hour unless given; brokers keep a day
record Period(@Nullable Integer minutes) {
  long sinceMs() {
    return System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(requireNonNullElse(minutes, 60));
  }
}
