package barnabas.sql.syntax;

import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The syntax tree of a statement. Property keys are in upper case.
public sealed interface Statement
    permits Select,
        Statement.Create,
        Statement.InsertSelect,
        Statement.InsertValues,
        Statement.Drop,
        Statement.Alter,
        Statement.CreateType,
        Statement.DropType,
        Statement.Control,
        Statement.Show,
        Statement.Describe,
        Statement.DescribeFunction,
        Statement.Explain,
        Statement.ExplainQuery,
        Statement.Print,
        Statement.Assign,
        Statement.Assertion {

  /// CREATE STREAM or TABLE, with columns or with a query.
  record Create(
      boolean table,
      boolean readOnly,
      Existing existing,
      String name,
      List<ColumnDefinition> columns,
      Map<String, String> properties,
      @Nullable Select query,
      Language language)
      implements Statement {

    /// Sets KEY_FORMAT and VALUE_FORMAT, unless it has these or FORMAT.
    public Create withDefaultFormats(@Nullable String key, @Nullable String value) {
      Map<String, String> all = new LinkedHashMap<>(properties);
      if (!properties.containsKey("FORMAT")) {
        all.computeIfAbsent("KEY_FORMAT", _ -> key);
        all.computeIfAbsent("VALUE_FORMAT", _ -> value);
      }
      return new Create(table, readOnly, existing, name, columns, all, query, language);
    }
  }

  /// The behaviour of CREATE if the name already exists.
  enum Existing {
    REFUSE,
    REPLACE,
    KEEP
  }

  /// A column in a CREATE statement.
  ///
  /// @param role empty, KEY, PRIMARY KEY, HEADERS or HEADER
  /// @param header the key after HEADER
  record ColumnDefinition(String name, SqlType type, String role, @Nullable String header) {}

  record InsertSelect(String target, Map<String, String> properties, Select query)
      implements Statement {}

  /// INSERT INTO … VALUES.
  ///
  /// @param columns empty for all
  record InsertValues(String target, List<String> columns, List<List<Expression>> rows)
      implements Statement {}

  record Drop(boolean table, String name, boolean ifExists, boolean deleteTopic)
      implements Statement {}

  record Alter(boolean table, String name, List<Field> added) implements Statement {}

  record CreateType(String name, SqlType type, boolean ifNotExists) implements Statement {}

  record DropType(String name, boolean ifExists) implements Statement {}

  /// A statement that controls a query, such as TERMINATE.
  ///
  /// @param query null for all
  record Control(Verb verb, @Nullable String query) implements Statement {}

  /// The commands that control a query.
  enum Verb {
    TERMINATE,
    PAUSE,
    RESUME
  }

  /// A SHOW statement.
  ///
  /// @param described whether it began with DESCRIBE
  record Show(Listing what, boolean extended, boolean described) implements Statement {}

  /// The kinds of object that SHOW can list.
  enum Listing {
    STREAMS,
    TABLES,
    TOPICS,
    ALL_TOPICS,
    QUERIES,
    FUNCTIONS,
    PROPERTIES,
    TYPES,
    VARIABLES
  }

  record Describe(String name, boolean extended) implements Statement {}

  record DescribeFunction(String name) implements Statement {}

  record Explain(Statement statement) implements Statement {}

  record ExplainQuery(String id) implements Statement {}

  /// A PRINT statement.
  ///
  /// @param interval every nth record is shown
  /// @param limit -1 if there is none
  record Print(String topic, boolean fromBeginning, int interval, int limit) implements Statement {}

  /// SET and UNSET, or DEFINE and UNDEFINE.
  record Assign(boolean variable, String name, @Nullable String value) implements Statement {}

  /// An ASSERT statement, which waits at most `timeoutMs` for its condition.
  sealed interface Assertion extends Statement {
    long timeoutMs();
  }

  record AssertTopic(String topic, boolean exists, Map<String, String> properties, long timeoutMs)
      implements Assertion {}

  /// ASSERT SCHEMA, with a subject, an id or both.
  record AssertSchema(
      @Nullable String subject, @Nullable Integer id, boolean exists, long timeoutMs)
      implements Assertion {}
}
