package barnabas.sql.service;

import barnabas.sql.expression.Source;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.service.Catalog.QueryEntry;
import barnabas.sql.service.Catalog.SourceEntry;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Authorizes access to the catalogue's names and entries. An error reveals nothing about a stream
/// or table that the caller may not describe. Thread-safe.
final class Access {
  /// As for topics.
  private static final int NAME_LENGTH_MAX = 249;

  private static final int CHECKED_MAX = 10_000;
  private static final long CHECKED_NANOS_MAX = 1_000_000_000;

  private final Catalog catalog;
  private final Topics topics;

  /// When a name, as it was typed, was last found to hide no topic.
  private final Map<List<String>, Long> checked = new ConcurrentHashMap<>();

  Access(Catalog catalog, Topics topics) {
    this.catalog = catalog;
    this.topics = topics;
  }

  /// The stream or table that a statement reads or writes.
  ///
  /// @param typed the name in the letter case of the statement
  Source use(Caller caller, Permission right, String name, String typed) {
    SourceEntry entry = catalog.require(name);
    require(caller, right, entry.source());
    requireUnambiguous(caller, entry, typed);
    return entry.source();
  }

  static void require(Caller caller, Permission right, Source source) {
    try {
      caller.require(right, source.topic());
    } catch (SqlRefusal e) {
      if (e.kind() != SqlRefusal.Kind.FORBIDDEN || sees(caller, source)) {
        throw e;
      }
      throw new SqlRefusal(
          e.kind(),
          "%s lacks the permission %s on the topic of %s."
              .formatted(caller.principal(), right, Field.shown(source.name())));
    }
  }

  /// A user who may write a topic may also change what others have defined on it.
  static void requireOwner(Caller caller, String owner, Source source) {
    if (!owner.equals(caller.principal())) {
      require(caller, Permission.WRITE, source);
    }
  }

  /// A query after PAUSE or RESUME. One that was created without authentication gets the user who
  /// resumes it as its owner.
  static QueryEntry controlled(Caller caller, QueryEntry query, boolean paused) {
    if (paused || !query.owner().equals(Caller.ANONYMOUS) || caller.host().isEmpty()) {
      return new QueryEntry(query.job(), query.parsed(), paused, query.owner(), query.host());
    }
    query.parsed().sources().forEach(each -> caller.require(Permission.READ, each.topic()));
    caller.require(Permission.WRITE, query.sink().topic());
    return new QueryEntry(query.job(), query.parsed(), false, caller.principal(), caller.host());
  }

  /// After IF NOT EXISTS a script goes on to use the name, so another user's stream or table must
  /// be on the topic that the script names.
  static void requireExpected(Caller caller, SourceEntry existing, String topic) {
    if (isOfAnother(caller, existing) && !existing.source().topic().equals(topic)) {
      throw SqlRefusal.invalid(
          "%s exists, but it is another user's and is not on the topic '%s'. Use another name."
              .formatted(Field.shown(existing.source().name()), topic));
    }
  }

  /// A persistent query outlives its owner's token, so it runs without the token's groups.
  static void requireWithoutGroups(Caller caller, Permission right, Source source) {
    if (caller.hasGroups() && !caller.otherMay(caller.principal(), right, source.topic())) {
      throw SqlRefusal.forbidden(
          ("A persistent query would outlive the token that has your groups, so %s itself"
                  + " needs the permission %s on the topic %s.")
              .formatted(caller.principal(), right, source.topic()));
    }
  }

  static boolean sees(Caller caller, Source source) {
    return caller.may(Permission.DESCRIBE, source.topic());
  }

  static boolean administers(Caller caller) {
    return caller.may(Permission.WRITE, Catalog.TOPIC);
  }

  /// A new stream or table takes its name from topics and other sources that have it in any letter
  /// case. So its creator must be allowed to write those.
  void requireName(Caller caller, Source created) {
    requireShort(created.name());
    for (SourceEntry other : catalog.all(SourceEntry.class)) {
      if (other.source().name().equalsIgnoreCase(created.name())) {
        requireOwner(caller, other.owner(), other.source());
      }
    }
    for (String topic : Topics.await(topics.describe(null)).keySet()) {
      if (topic.equalsIgnoreCase(created.name()) && !topic.equals(created.topic())) {
        try {
          caller.require(Permission.WRITE, topic);
        } catch (SqlRefusal e) {
          throw new SqlRefusal(
              e.kind(),
              "The name %s would hide a topic. %s"
                  .formatted(Field.shown(created.name()), e.getMessage()));
        }
      }
    }
  }

  /// Types are for users who can create a stream, which takes READ on some topic.
  void requireType(Caller caller, String name) {
    if (!administers(caller)
        && Topics.await(topics.describe(null)).keySet().stream()
            .noneMatch(topic -> caller.may(Permission.READ, topic))) {
      caller.require(Permission.WRITE, Catalog.TOPIC);
    }
    requireShort(name);
  }

  private static boolean isOfAnother(Caller caller, SourceEntry entry) {
    return !entry.owner().equals(caller.principal()) && !entry.owner().equals(Caller.ANONYMOUS);
  }

  /// The topic may be younger than the stream, or the stream may be from before [#requireName].
  private void requireUnambiguous(Caller caller, SourceEntry entry, String typed) {
    Source source = entry.source();
    List<String> key = List.of(typed, entry.owner(), source.name(), source.topic());
    Long atNanos = checked.get(key);
    if (!isOfAnother(caller, entry)
        || (atNanos != null && System.nanoTime() - atNanos < CHECKED_NANOS_MAX)) {
      return;
    }
    List<String> hidden =
        Topics.await(topics.describe(null)).keySet().stream()
            .filter(topic -> topic.equalsIgnoreCase(typed) || topic.equalsIgnoreCase(source.name()))
            .filter(topic -> !topic.equals(source.topic()))
            .filter(topic -> !caller.otherMay(entry.owner(), Permission.WRITE, topic))
            .toList();
    for (String topic : hidden) {
      if (caller.may(Permission.DESCRIBE, topic)) {
        throw SqlRefusal.invalid(
            ("%s is ambiguous: it is the topic '%s', and a %s on '%s' of %s, who may not write that"
                    + " topic. DROP it, or use another name.")
                .formatted(
                    Field.shown(source.name()),
                    topic,
                    source.kind(),
                    source.topic(),
                    entry.owner()));
      }
    }
    if (!hidden.isEmpty()) {
      return;
    }
    if (checked.size() >= CHECKED_MAX) {
      checked.clear();
    }
    checked.put(key, System.nanoTime());
  }

  private static void requireShort(String name) {
    if (name.length() > NAME_LENGTH_MAX) {
      throw SqlRefusal.invalid("A name can have at most " + NAME_LENGTH_MAX + " characters.");
    }
  }
}
