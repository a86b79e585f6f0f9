package barnabas.host.config;

import barnabas.metadata.config.ConfigCatalogue;
import java.util.SortedMap;

/// Validates the session timeout and heartbeat interval settings of the consumer group protocol
/// against each other.
record GroupTimeoutCheck(SortedMap<String, String> given, ConfigCatalogue catalogue) {
  private static final String SESSION = "session.timeout.ms";
  private static final String HEARTBEAT = "heartbeat.interval.ms";

  /// @throws StartRefused if they are inconsistent
  static void check(SortedMap<String, String> given, ConfigCatalogue catalogue)
      throws StartRefused {
    GroupTimeoutCheck times = new GroupTimeoutCheck(given, catalogue);
    for (String time : new String[] {SESSION, HEARTBEAT}) {
      times.require("min." + time, time);
      times.require(time, "max." + time);
    }
    if (times.ms(HEARTBEAT) >= times.ms(SESSION)) {
      throw StartRefused.of(
          "group.consumer." + HEARTBEAT,
          "group.consumer.%s: %d has to be less than group.consumer.%s, %d"
              .formatted(HEARTBEAT, times.ms(HEARTBEAT), SESSION, times.ms(SESSION)));
    }
  }

  private void require(String lower, String higher) throws StartRefused {
    if (ms(lower) > ms(higher)) {
      throw StartRefused.of(
          "group.consumer." + lower,
          "group.consumer.%s: %d is more than group.consumer.%s, %d"
              .formatted(lower, ms(lower), higher, ms(higher)));
    }
  }

  private long ms(String time) {
    String key = "group.consumer." + time;
    String own = given.get(key);
    return Long.parseLong(own == null ? ServerSettings.defaultOf(catalogue, key) : own.strip());
  }
}
