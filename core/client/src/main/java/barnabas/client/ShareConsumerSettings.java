package barnabas.client;

import barnabas.world.InvalidSetting;
import java.util.List;
import java.util.Map;

/// The settings of a [ShareConsumer], with Kafka's keys and defaults. Retries, the lock duration
/// and the first offset are configs of the group.
///
/// @param groupId `group.id`
/// @param pollRecordsMax `max.poll.records`: the most records that a broker is asked for
/// @param fetchMaxBytes `fetch.max.bytes`
/// @param fetchMaxWaitMs `fetch.max.wait.ms`
public record ShareConsumerSettings(
    ClientSettings client,
    String groupId,
    int pollRecordsMax,
    int fetchMaxBytes,
    int fetchMaxWaitMs) {
  /// Parses settings by their keys.
  ///
  /// @throws IllegalArgumentException naming the invalid key and the problem
  public static ShareConsumerSettings of(Map<String, String> values) {
    return of(new SettingMap(values));
  }

  /// The given keys that are not such settings, sorted.
  public static List<String> unknownKeys(Map<String, String> values) {
    SettingMap map = new SettingMap(values);
    of(map);
    return map.unread();
  }

  private static ShareConsumerSettings of(SettingMap map) {
    String groupId = map.text("group.id");
    if (groupId == null || groupId.isBlank()) {
      throw new InvalidSetting("group.id", ": a queue consumer needs the name of its share group");
    }
    return new ShareConsumerSettings(
        ClientSettings.of(map),
        groupId,
        map.number("max.poll.records", 500, 1),
        map.number("fetch.max.bytes", 50 << 20, 0),
        map.number("fetch.max.wait.ms", 500, 0));
  }
}
