package barnabas.tools.admin;

import barnabas.admin.offsets.OffsetTarget;
import barnabas.admin.text.Times;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mutually exclusive options that name a target offset, for `groups reset` and `topics trim`.
public final class OffsetOptions {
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

  public OffsetTarget target() {
    if (offset != null) {
      return new OffsetTarget.Offset(offset);
    } else if (shift != null) {
      return new OffsetTarget.Shift(shift);
    } else if (time != null) {
      return new OffsetTarget.Time(
          Times.toSearchFor("--to-time: ", time, System.currentTimeMillis()));
    }
    return latest ? OffsetTarget.LATEST : OffsetTarget.EARLIEST;
  }
}
