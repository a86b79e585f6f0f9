package barnabas.application;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of a polled consumer that are not in [barnabas.client.ConsumerSettings].
///
/// @param recordsMax `max.poll.records`
/// @param autoCommitMs `auto.commit.interval.ms`; 0 with `enable.auto.commit` off
/// @param recordBytesMax `skip.records.above.bytes`; 0 if no record is skipped
record PollSettings(int recordsMax, long autoCommitMs, int recordBytesMax) {

  private static final String SKIP = "skip.records.above.bytes";
  private static final String AUTO_COMMIT = "enable.auto.commit";

  /// Removes its own keys from the map and parses them. Auto-commit is done at this layer, since
  /// only it knows which records the application has polled.
  ///
  /// @throws IllegalArgumentException naming the invalid key and the problem
  static PollSettings taken(Map<String, String> settings) {
    int recordsMax = number(settings.remove("max.poll.records"), "max.poll.records", 500);
    int intervalMs =
        number(settings.remove("auto.commit.interval.ms"), "auto.commit.interval.ms", 5_000);
    String auto = settings.getOrDefault(AUTO_COMMIT, "true");
    if (!auto.equals("true") && !auto.equals("false")) {
      throw new IllegalArgumentException(AUTO_COMMIT + ": '" + auto + "' is not true or false");
    }
    settings.put(AUTO_COMMIT, "false");
    boolean commits = auto.equals("true") && settings.containsKey("group.id");
    return new PollSettings(
        recordsMax, commits ? intervalMs : 0, number(settings.remove(SKIP), SKIP, 0));
  }

  private static int number(@Nullable String given, String key, int usual) {
    if (given == null) {
      return usual;
    }
    try {
      int number = Integer.parseInt(given.strip());
      if (number >= 1) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(key + ": '" + given + "' is not a number", e);
    }
    throw new IllegalArgumentException(key + ": " + given + " is less than 1");
  }
}
