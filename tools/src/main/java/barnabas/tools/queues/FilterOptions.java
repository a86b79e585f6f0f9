package barnabas.tools.queues;

import barnabas.admin.queues.DeadLetterFilter;
import barnabas.admin.text.Times;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select dead letters.
final class FilterOptions {
  @Option(names = "--topic", paramLabel = "TOPIC", description = "Only records of this topic.")
  @Nullable String topic;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "TEXT",
      description = "Only records with this key.")
  @Nullable String key;

  @Option(
      names = "--text",
      paramLabel = "TEXT",
      description = "Only records whose value contains this, in any letter case.")
  @Nullable String text;

  @Option(
      names = "--reason",
      paramLabel = "REASON",
      description = "Only records whose last attempt was rejected, released or timed-out.")
  @Nullable String reason;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Only letters from this time on, or of the last 10m or 2h.")
  @Nullable String since;

  @Option(names = "--id", paramLabel = "ID", split = ",", description = "Only these letters.")
  Set<String> ids = new TreeSet<>();

  @Option(names = "--resent", description = "Also those that were sent again before.")
  boolean resent;

  boolean isEmpty() {
    return topic == null
        && key == null
        && text == null
        && reason == null
        && since == null
        && ids.isEmpty();
  }

  DeadLetterFilter filter() {
    long sinceMs =
        since == null
            ? Long.MIN_VALUE
            : Times.toSearchFor("--since: ", since, System.currentTimeMillis());
    return new DeadLetterFilter(topic, key, text, reason, sinceMs, ids, resent);
  }
}
