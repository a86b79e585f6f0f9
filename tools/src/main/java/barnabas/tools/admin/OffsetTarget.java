package barnabas.tools.admin;

import barnabas.tools.output.Times;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mutually exclusive options that name a target offset.
final class OffsetTarget {
  @Option(names = "--to-earliest", description = "The earliest available record.")
  boolean earliest;

  @Option(names = "--to-latest", description = "The end of the partition.")
  boolean latest;

  @Option(names = "--to-offset", paramLabel = "N", description = "This offset.")
  @Nullable Long offset;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      description =
          "The first record of this time or later: ISO 8601, how long ago (10m), or milliseconds"
              + " since 1970.")
  @Nullable String time;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Forward by N offsets, or back if N is negative.")
  @Nullable Long shift;

  /// The time to go to, if that is the target.
  long timeMs() {
    return time == null ? 0 : Times.toSearchFor("--to-time: ", time, System.currentTimeMillis());
  }
}
