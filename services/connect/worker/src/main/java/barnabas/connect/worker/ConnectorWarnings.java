package barnabas.connect.worker;

import barnabas.connect.BrokerRegistry;
import barnabas.connect.worker.Report.Part;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Tracks why a connector or task that Connect reports as `RUNNING` is not working. Connect reports
/// this only in its log, so this class parses the warnings there. Thread-safe.
final class ConnectorWarnings {
  /// Anything shorter is normal, as while a topic is being created.
  static final long PATIENCE_MS = 3_000;

  private static final Pattern CONTEXT =
      Pattern.compile(
          "(?:\\[|.*?\\| connector-dlq-producer-)(.+)(?:\\|task-|(?<!\\|task)-)(\\d{1,9})(?:] ?)?");
  private static final Pattern CLIENT =
      Pattern.compile("clientId=connector-(?:producer|consumer)-(.+?)-(\\d{1,9}), \\w+Id=");
  private static final Pattern PLAIN_PRODUCER =
      Pattern.compile("clientId=connector-producer-(.+?)-(\\d{1,9})] ");
  private static final Pattern TOPIC = Pattern.compile("[{ ]([\\w.-]+)=UNKNOWN_TOPIC_OR_PARTITION");
  private static final Pattern NO_TASKS =
      Pattern.compile("Failed to reconfigure connector's tasks \\((.+)\\), retrying");
  private static final Pattern NESTED_ARRAY =
      Pattern.compile(
          "Unexpected value for JDBC type .* and column (.+)-element .*class=\\w+(\\[])+");

  /// The kinds of warning. Each lasts somewhat longer than Connect takes to repeat it.
  enum Kind {
    MISSING_TOPIC(5_000),
    NO_TASKS(70_000),
    REGISTRY_UNAVAILABLE(70_000),
    /// A task that has thrown may take 30 s to close its producer, and is `FAILED` only then.
    FAILING(35_000),
    /// Lasts until the next [SourceCheck] replaces it.
    FINDINGS(600_000),
    /// Kept as long as a lost record.
    NESTED_ARRAY(3_600_000),
    /// Logged only once, so it is kept long enough for an operator to see it.
    LOST_RECORD(3_600_000);

    private final long lastsMs;

    Kind(long lastsMs) {
      this.lastsMs = lastsMs;
    }
  }

  private record Key(String connector, int task, Kind kind) {}

  private record Warning(String text, long sinceMs, long shownMs, long untilMs) {}

  private final LongSupplier clockMs;
  private final Map<Key, Warning> known = new LinkedHashMap<>();

  ConnectorWarnings(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  /// A warning or an error of the log.
  ///
  /// @param context Connect's `connector.context`; without one, the name of the thread
  void onLogEvent(String context, String message, @Nullable Throwable cause) {
    if (cause == null) {
      noteMissingTopics(message);
      noteNestedArray(context, message);
      return;
    }
    Matcher task = CONTEXT.matcher(context);
    Matcher connector = NO_TASKS.matcher(message);
    if (connector.find()) {
      var key = new Key(connector.group(1), Part.CONNECTOR, Kind.NO_TASKS);
      note(key, "it can't create its tasks: " + Secrets.reason(cause));
    } else if (task.matches() && message.contains("Task threw an uncaught")) {
      note(key(task, Kind.FAILING), "it is failing: " + Secrets.reason(cause));
    } else if (task.matches() && message.equals(BrokerRegistry.UNAVAILABLE)) {
      note(key(task, Kind.REGISTRY_UNAVAILABLE), message + ": " + cause.getMessage());
    } else if (task.matches() && message.startsWith("Could not produce message to dead letter")) {
      note(
          key(task, Kind.LOST_RECORD),
          "a record was skipped without a dead letter: " + Secrets.reason(cause));
    }
  }

  /// The current warnings of a task; null if there are none.
  synchronized @Nullable String of(String connector, int task) {
    long nowMs = clockMs.getAsLong();
    String text =
        known.entrySet().stream()
            .filter(one -> one.getKey().connector().equals(connector))
            .filter(one -> one.getKey().task() == task)
            .map(Map.Entry::getValue)
            .filter(one -> nowMs >= one.shownMs() && nowMs < one.untilMs())
            .map(Warning::text)
            .collect(Collectors.joining("; "));
    return text.isEmpty() ? null : Secrets.hide(text);
  }

  /// The result of a running connector's [SourceCheck].
  void onFindings(String connector, List<String> findings) {
    if (findings.isEmpty()) {
      over(connector, Part.CONNECTOR, Kind.FINDINGS);
    } else {
      note(new Key(connector, Part.CONNECTOR, Kind.FINDINGS), String.join("; ", findings));
    }
  }

  synchronized void over(String connector, int task, Kind kind) {
    known.remove(new Key(connector, task, kind));
  }

  synchronized void keepOnly(Collection<String> connectors) {
    known.keySet().removeIf(key -> !connectors.contains(key.connector()));
  }

  /// [SourceCheck] sees only the declared dimensions, which PostgreSQL does not enforce.
  private void noteNestedArray(String context, String message) {
    Matcher task = CONTEXT.matcher(context);
    Matcher array = NESTED_ARRAY.matcher(message);
    if (array.matches() && task.matches()) {
      note(
          key(task, Kind.NESTED_ARRAY),
          "it has sent an array of several dimensions in the column %s as NULLs; add that column to column.exclude.list"
              .formatted(array.group(1)));
    }
  }

  /// A producer's own thread has no context, but its id names the task.
  private void noteMissingTopics(String message) {
    List<String> topics = TOPIC.matcher(message).results().map(one -> one.group(1)).toList();
    for (Pattern id : List.of(CLIENT, PLAIN_PRODUCER)) {
      Matcher client = id.matcher(message);
      if (!topics.isEmpty() && client.find()) {
        note(
            key(client, Kind.MISSING_TOPIC),
            "it is waiting for a topic that does not exist: " + String.join(", ", topics));
        return;
      }
    }
  }

  private synchronized void note(Key key, String text) {
    long nowMs = clockMs.getAsLong();
    Warning before = known.get(key);
    long sinceMs = before != null && nowMs < before.untilMs() ? before.sinceMs() : nowMs;
    boolean brief = key.kind() == Kind.MISSING_TOPIC && nowMs - sinceMs < PATIENCE_MS;
    long shownMs = brief ? Long.MAX_VALUE : sinceMs + PATIENCE_MS;
    known.put(key, new Warning(text, sinceMs, shownMs, nowMs + key.kind().lastsMs));
  }

  private static Key key(Matcher task, Kind kind) {
    return new Key(task.group(1), Integer.parseInt(task.group(2)), kind);
  }
}
