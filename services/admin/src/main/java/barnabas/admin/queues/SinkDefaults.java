package barnabas.admin.queues;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.PatternSyntaxException;
import java.util.zip.CRC32;

/// The dead-letter settings of a new sink connector.
public final class SinkDefaults {
  private static final String DEAD_LETTERS = "errors.deadletterqueue.";
  private static final String PREFIX = "dead-letters.";
  private static final int TOPIC_LETTERS_MAX = 200;

  private SinkDefaults() {}

  /// Gives a sink a dead-letter topic, unless the user has configured error handling differently.
  public static void addDeadLetters(Map<String, String> settings, String name) {
    if (settings.getOrDefault("errors.tolerance", "all").equalsIgnoreCase("all")
        && !"".equals(settings.get(DEAD_LETTERS + "topic.name"))) {
      settings.put("errors.tolerance", "all");
      // A converter that cannot reach the schema registry must not dead-letter a good record.
      settings.putIfAbsent("errors.retry.timeout", "-1");
      settings.putIfAbsent(DEAD_LETTERS + "topic.name", topicOf(name, settings));
      settings.putIfAbsent(DEAD_LETTERS + "topic.replication.factor", "-1");
      settings.putIfAbsent(DEAD_LETTERS + "context.headers.enable", "true");
    }
  }

  /// Connect refuses a sink whose `topics.regex` matches its dead-letter topic.
  private static String topicOf(String name, Map<String, String> settings) {
    String topic = PREFIX + asTopic(name);
    try {
      return topic.matches(settings.getOrDefault("topics.regex", "").strip())
          ? PREFIX + checksum(name)
          : topic;
    } catch (PatternSyntaxException _) {
      // Connect's validation reports the pattern.
      return topic;
    }
  }

  /// Two names never give the same topic.
  private static String asTopic(String name) {
    if (name.matches("[\\w.-]{1," + TOPIC_LETTERS_MAX + "}")) {
      return name;
    }

    String plain = name.replaceAll("[^\\w.-]", "-");
    return ("%." + TOPIC_LETTERS_MAX + "s-%s").formatted(plain, checksum(name));
  }

  private static String checksum(String name) {
    var checksum = new CRC32();
    checksum.update(name.getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted(checksum.getValue());
  }
}
