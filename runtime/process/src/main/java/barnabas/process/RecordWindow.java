package barnabas.process;

import java.util.HashMap;
import java.util.Map;

/// Turns named totals into counts for about the latest thousand records. New records displace an
/// equal share of each older count. Owned by one thread.
public final class RecordWindow {
  /// Fewer bad records say nothing about their reader.
  public static final int BAD_RECORDS_MIN = 3;

  private static final int RECORDS = 1_000;

  private final Map<String, Double> counts = new HashMap<>();
  private Map<String, Long> last;

  /// @param starts the totals that don't begin at 0
  public RecordWindow(Map<String, Long> starts) {
    last = Map.copyOf(starts);
  }

  /// @param records the name of the total that counts the window's records
  public void observe(Map<String, Long> totals, String records) {
    double before = count(records);
    long added = added(totals, records);
    double weight = before == 0 || added == 0 ? 1 : Math.clamp((RECORDS - added) / before, 0, 1);
    totals.keySet().forEach(name -> counts.put(name, count(name) * weight + added(totals, name)));
    last = Map.copyOf(totals);
  }

  public double count(String name) {
    return counts.getOrDefault(name, 0.0);
  }

  /// Whether one of these totals is lower than at the last observation.
  public boolean hasDecreased(Map<String, Long> totals) {
    return totals.entrySet().stream()
        .anyMatch(total -> total.getValue() < last.getOrDefault(total.getKey(), 0L));
  }

  private long added(Map<String, Long> totals, String name) {
    return Math.max(0, totals.getOrDefault(name, 0L) - last.getOrDefault(name, 0L));
  }
}
