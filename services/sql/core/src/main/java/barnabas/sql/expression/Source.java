package barnabas.sql.expression;

import barnabas.sql.format.Format;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stream or a table: a topic with columns.
///
/// @param window how the keys are windowed, if they are
/// @param timestamp the column that gives ROWTIME, if the record's timestamp does not
/// @param readOnly whether it was created as a SOURCE
/// @param deadLetters the topic for records that can't be read, if there is one
/// @param language the SQL language version, which decides the encoding and INSERT's column order
public record Source(
    String name,
    boolean table,
    List<Column> columns,
    String topic,
    Format keyFormat,
    Format valueFormat,
    @Nullable KeyWindow window,
    @Nullable TimestampColumn timestamp,
    boolean readOnly,
    @Nullable String deadLetters,
    Language language) {

  /// The part of a record that holds a column.
  public enum Place {
    KEY,
    VALUE,
    HEADER
  }

  /// A column of the source.
  ///
  /// @param header the header key, for the column of a single header; null for the column of all
  ///   headers
  public record Column(String name, SqlType type, Place place, @Nullable String header) {
    public Field field() {
      return new Field(name, type);
    }
  }

  /// The window of a windowed key.
  ///
  /// @param type TUMBLING, HOPPING or SESSION
  /// @param sizeMs 0 for sessions
  public record KeyWindow(String type, long sizeMs) {
    public boolean isSession() {
      return type.equals("SESSION");
    }
  }

  /// The column that supplies ROWTIME.
  ///
  /// @param format the time pattern of a STRING column
  public record TimestampColumn(String name, @Nullable String format) {}

  public List<Field> fields(Place place) {
    return columns.stream().filter(each -> each.place() == place).map(Column::field).toList();
  }

  public Source withFormats(Format key, Format value) {
    return new Source(
        name,
        table,
        columns,
        topic,
        key,
        value,
        window,
        timestamp,
        readOnly,
        deadLetters,
        language);
  }

  /// The dead-letter topic of the queries that write this source, unless they name another. It
  /// begins like the source's topic, so that an ACL for a prefix covers both.
  public String defaultDeadLetters() {
    return topic + ".dlq";
  }

  public Source withDeadLetters(String other) {
    return new Source(
        name,
        table,
        columns,
        topic,
        keyFormat,
        valueFormat,
        window,
        timestamp,
        readOnly,
        other,
        language);
  }

  /// Whether one of these positions in a row is that of a key column.
  public boolean hasKeyAmong(BitSet positions) {
    return positions.stream()
        .anyMatch(at -> at < columns.size() && columns.get(at).place() == Place.KEY);
  }

  /// Whether it is a table whose records are Debezium's changes.
  public boolean isTableOfChanges() {
    return table && valueFormat.isDebezium();
  }

  /// Whether its keys or its values have a format with a schema.
  public boolean hasSchema() {
    return keyFormat.hasSchema() || valueFormat.hasSchema();
  }

  public void requireWritableFormats() {
    valueFormat.requireWritable();
    keyFormat.requireWritable();
  }

  /// The number of bytes at the end of a key that don't count for its partition: its window's.
  public int unhashedKeyBytes() {
    return window == null || !language.isAtLeast(Language.V4)
        ? 0
        : (window.isSession() ? 2 : 1) * Long.BYTES;
  }

  /// STREAM or TABLE.
  public String kind() {
    return table ? "TABLE" : "STREAM";
  }
}
