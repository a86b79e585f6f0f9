package barnabas.sql.service;

import barnabas.sql.service.Caller.Permission;
import barnabas.sql.syntax.Durations;
import barnabas.sql.syntax.Statement;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes ASSERT statements: polls for a topic or a schema until the statement's timeout.
record Assertions(Topics topics, Caller caller) {
  private static final long PAUSE_NANOS = 50_000_000;
  private static final long TIMEOUT_MS_MAX = 300_000;

  Answer execute(Statement.Assertion assertion) {
    return switch (assertion) {
      case Statement.AssertTopic wanted -> {
        caller.require(Permission.DESCRIBE, wanted.topic());
        if (wanted.exists()
            && !Set.of("PARTITIONS", "REPLICAS").containsAll(wanted.properties().keySet())) {
          throw SqlRefusal.invalid("ASSERT TOPIC supports only PARTITIONS and REPLICAS.");
        }
        await(wanted.timeoutMs(), () -> failure(wanted));
        yield new Answer.Asserted(wanted.topic(), wanted.exists());
      }
      case Statement.AssertSchema wanted -> {
        await(wanted.timeoutMs(), () -> failure(wanted));
        yield new Answer.SchemaAsserted(wanted.subject(), wanted.id(), wanted.exists());
      }
    };
  }

  /// @param failure gives null once the assertion holds
  private static void await(long timeoutMs, Supplier<@Nullable SqlRefusal> failure) {
    if (timeoutMs > TIMEOUT_MS_MAX) {
      throw SqlRefusal.invalid("ASSERT waits at most " + Durations.text(TIMEOUT_MS_MAX) + ".");
    }
    long endNanos = System.nanoTime() + timeoutMs * 1_000_000;
    for (SqlRefusal last = failure.get(); last != null; last = failure.get()) {
      if (System.nanoTime() - endNanos >= 0) {
        throw last;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private @Nullable SqlRefusal failure(Statement.AssertTopic wanted) {
    Topics.Topic topic = topics.find(wanted.topic());
    if (topic == null) {
      return wanted.exists() ? Topics.missing(wanted.topic()) : null;
    }
    Map<String, String> found = new TreeMap<>();
    found.put("PARTITIONS", Integer.toString(topic.replicas().size()));
    found.put("REPLICAS", topic.replicas().getFirst().toString());
    return wanted.exists() && found.entrySet().containsAll(wanted.properties().entrySet())
        ? null
        : SqlRefusal.invalid("The topic '" + wanted.topic() + "' exists, with " + found + ".");
  }

  private @Nullable SqlRefusal failure(Statement.AssertSchema wanted) {
    if (new Subjects(topics.registry(), caller).has(wanted.subject(), wanted.id())
        == wanted.exists()) {
      return null;
    }
    String schema =
        (wanted.id() == null ? "" : " with the id " + wanted.id())
            + (wanted.subject() == null ? "" : " in the subject '" + wanted.subject() + "'");
    return wanted.exists()
        ? SqlRefusal.unknown(SqlRefusal.Missing.OTHER, "There is no schema" + schema + ".")
        : SqlRefusal.invalid("There is a schema" + schema + ".");
  }
}
