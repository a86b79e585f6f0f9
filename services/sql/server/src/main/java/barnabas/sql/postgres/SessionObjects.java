package barnabas.sql.postgres;

import barnabas.sql.type.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The prepared statements and portals of a session. The unnamed statement or portal is replaced by
/// the next one. Owned by the connection's thread.
final class SessionObjects {
  private static final int STATEMENTS_MAX = 1_024;
  private static final int WEIGHT_MAX = 2 << 20;
  private static final int PORTALS_MAX = 32;

  private final Map<String, Prepared> statements = new HashMap<>();
  private final Map<String, List<Field>> promises = new HashMap<>();
  private final Map<String, Portal> portals = new HashMap<>();

  /// The total characters and parameters of all statements.
  private long weight;

  void prepare(String name, Prepared statement) {
    if (name.isEmpty()) {
      deallocate(name);
    } else if (statements.containsKey(name)) {
      throw new PostgresError("42P05", "The prepared statement \"" + name + "\" already exists.");
    } else if (statements.size() >= STATEMENTS_MAX
        || weight + weight(name, statement) > WEIGHT_MAX) {
      throw new PostgresError(
          PostgresError.LIMIT,
          "A session can have at most %d prepared statements, with %d characters in total."
              .formatted(STATEMENTS_MAX, WEIGHT_MAX));
    }
    statements.put(name, statement);
    weight += weight(name, statement);
  }

  Prepared statement(String name) {
    Prepared statement = statements.get(name);
    if (statement == null) {
      throw new PostgresError("26000", "The prepared statement \"" + name + "\" does not exist.");
    }
    return statement;
  }

  /// Notes which columns the client expects of a statement from now on.
  void promise(String name, List<Field> columns) {
    promises.put(name, columns);
  }

  @Nullable List<Field> promised(String name) {
    return promises.get(name);
  }

  void deallocate(String name) {
    Prepared statement = statements.remove(name);
    promises.remove(name);
    if (statement != null) {
      weight -= weight(name, statement);
    }
  }

  void deallocateAll() {
    statements.clear();
    promises.clear();
    weight = 0;
  }

  void open(String name, Portal portal) {
    if (name.isEmpty()) {
      close(name);
    } else if (portals.containsKey(name)) {
      throw new PostgresError("42P03", "The cursor \"" + name + "\" already exists.");
    } else if (portals.size() >= PORTALS_MAX) {
      throw new PostgresError(
          PostgresError.LIMIT, "A session can have at most " + PORTALS_MAX + " cursors.");
    }
    portals.put(name, portal);
  }

  Portal portal(String name) {
    Portal portal = portals.get(name);
    if (portal == null) {
      throw new PostgresError("34000", "The cursor \"" + name + "\" does not exist.");
    }
    return portal;
  }

  List<String> cursorNames() {
    return portals.keySet().stream().filter(name -> !name.isEmpty()).sorted().toList();
  }

  void close(String name) {
    Portal portal = portals.remove(name);
    if (portal != null) {
      portal.close();
    }
  }

  /// @param alsoHeld whether to close those that outlast a transaction, too
  void closeAll(boolean alsoHeld) {
    for (String name : List.copyOf(portals.keySet())) {
      if (alsoHeld || !portal(name).held) {
        close(name);
      }
    }
  }

  private static int weight(String name, Prepared statement) {
    return name.length() + statement.text().length() + statement.oids().size();
  }
}
