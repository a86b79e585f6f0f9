package barnabas.broker.counters;

import barnabas.wire.ApiKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The request metrics of one loop, by API. Owned by that loop.
public final class RequestCounts {
  private final @Nullable ApiCounts[] counts = new ApiCounts[ApiKey.values().length];

  /// The counters of one API.
  public ApiCounts of(ApiKey key) {
    ApiCounts known = counts[key.ordinal()];
    if (known == null) {
      known = new ApiCounts(key);
      counts[key.ordinal()] = known;
    }
    return known;
  }

  /// A snapshot of one API's total latency.
  public LatencyHistogram.Reading latency(ApiKey key) {
    ApiCounts known = counts[key.ordinal()];
    return known == null ? LatencyHistogram.Reading.NONE : known.latency();
  }

  /// A snapshot of the APIs that have been used.
  public List<ApiMetrics> read() {
    List<ApiMetrics> readings = new ArrayList<>();
    for (ApiCounts each : counts) {
      if (each != null) {
        readings.add(each.read());
      }
    }
    return readings;
  }
}
