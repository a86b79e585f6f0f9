package barnabas.sql.plan;

import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.Source.Column;
import barnabas.sql.expression.Source.Place;
import barnabas.sql.expression.SourceDefaults;
import barnabas.sql.format.ChangeCodec;
import barnabas.sql.format.Format;
import barnabas.sql.syntax.Durations;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Statement;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts between CREATE statements and [Source]s.
public final class Sources {
  private static final Set<String> PROPERTIES =
      Set.of(
          "KAFKA_TOPIC",
          "FORMAT",
          "KEY_FORMAT",
          "VALUE_FORMAT",
          "KEY_DELIMITER",
          "VALUE_DELIMITER",
          "KEY_SCHEMA_ID",
          "VALUE_SCHEMA_ID",
          "KEY_SCHEMA_FULL_NAME",
          "VALUE_SCHEMA_FULL_NAME",
          "VALUE_AVRO_SCHEMA_FULL_NAME",
          "KEY_PROTOBUF_NULLABLE_REPRESENTATION",
          "VALUE_PROTOBUF_NULLABLE_REPRESENTATION",
          "WRAP_SINGLE_VALUE",
          "PARTITIONS",
          "REPLICAS",
          "RETENTION_MS",
          "CLEANUP_POLICY",
          "TIMESTAMP",
          "TIMESTAMP_FORMAT",
          "WINDOW_TYPE",
          "WINDOW_SIZE",
          "DEAD_LETTER_TOPIC");
  private static final Format KAFKA = new Format("KAFKA", ',', false);
  private static final SqlType HEADERS =
      new SqlType.ArrayOf(
          new SqlType.Struct(
              List.of(new Field("KEY", Simple.STRING), new Field("VALUE", Simple.BYTES))));

  private final Statement.Create create;
  private final Map<String, String> properties;
  private final SourceDefaults defaults;

  private Sources(Statement.Create create, SourceDefaults defaults) {
    this.defaults = defaults;
    this.create = create;
    this.properties = create.properties();
    for (String key : properties.keySet()) {
      if (key.equals("KEY")) {
        throw SqlRefusal.invalid(
            "The property KEY is KSQL 5 syntax. Write KEY or PRIMARY KEY after the column's"
                + " type.");
      } else if (!PROPERTIES.contains(key)) {
        throw SqlRefusal.invalid(
            "Invalid config variable in the WITH clause: "
                + key
                + ". Valid properties: "
                + new TreeSet<>(PROPERTIES)
                + ".");
      }
    }
    if (properties.containsKey("FORMAT")
        && (properties.containsKey("KEY_FORMAT") || properties.containsKey("VALUE_FORMAT"))) {
      throw SqlRefusal.invalid(
          "FORMAT sets both KEY_FORMAT and VALUE_FORMAT, and cannot be combined with them.");
    }
  }

  /// The source that a statement with columns declares.
  public static Source declared(Statement.Create create) {
    return declared(create, RegisteredColumns.NONE, SourceDefaults.NONE);
  }

  /// The source of a statement that may leave its key or value columns to the schema registry.
  static Source declared(
      Statement.Create create, RegisteredColumns registered, SourceDefaults defaults) {
    create.columns().forEach(column -> requireUnreserved(column.name()));
    return new Sources(create, defaults).declared(registered);
  }

  /// The source of a stored [#text]. Its key may have a pseudo column's name if a query produced
  /// it.
  static Source restored(Statement.Create create) {
    return new Sources(create, SourceDefaults.NONE).declared(RegisteredColumns.NONE);
  }

  /// The source that a statement with a query creates. Unspecified properties come from the query's
  /// first source.
  public static Source derived(Statement.Create create, Planner query, SourceDefaults defaults) {
    return new Sources(create, defaults).derived(query);
  }

  /// A statement that declares the same source, and names no type of CREATE TYPE. It has the
  /// source's language version, as [Language#stored] gives it.
  public static String text(Source source) {
    var columns = new StringJoiner(", ", " (", ")");
    for (Column column : source.columns()) {
      columns.add(
          column.field()
              + switch (column.place()) {
                case KEY -> source.table() ? " PRIMARY KEY" : " KEY";
                case VALUE -> "";
                case HEADER ->
                    column.header() == null
                        ? " HEADERS"
                        : " HEADER(" + quoted(column.header()) + ")";
              });
    }
    var with = new StringJoiner(", ", " WITH (", ")");
    BiConsumer<String, @Nullable Object> add =
        (key, value) -> {
          if (value != null) {
            with.add(key + "=" + quoted(value.toString()));
          }
        };
    add.accept("KAFKA_TOPIC", source.topic());
    FormatProperties.write("KEY", source.keyFormat(), add);
    FormatProperties.write("VALUE", source.valueFormat(), add);
    add.accept("WRAP_SINGLE_VALUE", source.valueFormat().wrapped() ? null : false);
    Source.KeyWindow window = source.window();
    if (window != null) {
      add.accept("WINDOW_TYPE", window.type());
      add.accept("WINDOW_SIZE", window.isSession() ? null : Durations.text(window.sizeMs()));
    }
    Source.TimestampColumn timestamp = source.timestamp();
    if (timestamp != null) {
      add.accept("TIMESTAMP", Field.quoted(timestamp.name()));
      add.accept("TIMESTAMP_FORMAT", timestamp.format());
    }
    add.accept("DEAD_LETTER_TOPIC", source.deadLetters());
    String head =
        "CREATE "
            + (source.readOnly() ? "SOURCE " : "")
            + source.kind()
            + " "
            + Field.quoted(source.name());
    return source.language().stored(head + columns + with);
  }

  /// The source of such a [#text].
  public static Source parse(String text) {
    return restored((Statement.Create) Parser.parseStored(text, Map.of()));
  }

  /// The source for an undeclared topic: its key as text, and the fields of its JSON or else its
  /// value as text.
  static Source ofTopic(String topic, List<Field> fields) {
    List<Column> columns =
        new ArrayList<>(List.of(new Column("ROWKEY", Simple.STRING, Place.KEY, null)));
    fields.forEach(field -> columns.add(new Column(field.name(), field.type(), Place.VALUE, null)));
    boolean json = columns.size() > 1;
    if (!json) {
      columns.add(new Column("ROWVALUE", Simple.STRING, Place.VALUE, null));
    }
    return new Source(
        topic,
        false,
        columns,
        topic,
        RawTextCodec.FORMAT,
        json ? new Format("JSON", ',', true) : RawTextCodec.FORMAT,
        null,
        null,
        true,
        null,
        Language.NEWEST);
  }

  private Source declared(RegisteredColumns registered) {
    String topic = properties.get("KAFKA_TOPIC");
    if (topic == null
        || !(properties.containsKey("VALUE_FORMAT") || properties.containsKey("FORMAT"))) {
      throw SqlRefusal.invalid(
          "Missing required property "
              + (topic == null ? "KAFKA_TOPIC" : "VALUE_FORMAT")
              + " in the WITH clause.");
    }
    List<Column> columns = new ArrayList<>(create.columns().stream().map(this::column).toList());
    Format value = valueFormat(KAFKA, columns);
    Format usualKey = value.isDebezium() ? value : KAFKA;
    infer(columns, Place.KEY, format("KEY", usualKey, false), topic, registered);
    infer(columns, Place.VALUE, value, topic, registered);
    if (columns.isEmpty()) {
      throw SqlRefusal.invalid(
          "The statement does not define any columns. They are inferred only for AVRO, PROTOBUF, JSON_SR, CONNECT_JSON, DEBEZIUM_JSON and DEBEZIUM_AVRO, not for "
              + value.name()
              + ".");
    } else if (create.table() && keyCount(columns) == 0) {
      throw SqlRefusal.invalid("Tables require a PRIMARY KEY. Please define the PRIMARY KEY.");
    }
    return source(columns, topic, format("KEY", usualKey, keyCount(columns) > 1), value, window());
  }

  /// Adds the columns of a schema if that part of the record has none. A field is left out if there
  /// is a column of its name already, since a value often repeats its key.
  private void infer(
      List<Column> columns,
      Place place,
      Format format,
      String topic,
      RegisteredColumns registered) {
    if ((format.usesRegistry() || format.hasEnvelope())
        && columns.stream().noneMatch(column -> column.place() == place)) {
      List<Field> fields = registered.of(topic, place == Place.KEY, format);
      if (place == Place.VALUE && create.table() && format.isDebezium() && !fields.isEmpty()) {
        fields = ChangeCodec.columns(fields);
      } else if (place == Place.KEY && !create.table() && format.isDebezium()) {
        fields = ChangeCodec.streamKey(fields);
      }
      List<Column> inferred =
          fields.stream()
              .map(field -> format.isDebezium() || format.hasEnvelope() ? unreserved(field) : field)
              .filter(field -> columns.stream().noneMatch(it -> it.name().equals(field.name())))
              .map(field -> new Column(field.name(), field.type(), place, null))
              .toList();
      columns.addAll(place == Place.KEY ? 0 : columns.size(), inferred);
    }
  }

  private Source derived(Planner query) {
    if (query.isTable() != create.table()) {
      String kind = query.isTable() ? "TABLE" : "STREAM";
      throw SqlRefusal.invalid(
          "Invalid result type. Your SELECT query produces a "
              + kind
              + ". Please use CREATE "
              + kind
              + " AS SELECT statement instead.");
    } else if (properties.containsKey("WINDOW_TYPE") || properties.containsKey("WINDOW_SIZE")) {
      throw SqlRefusal.invalid("The query decides the window, not the WITH clause.");
    }
    List<Column> columns = query.sinkColumns(create.name());
    List<SqlType> keys =
        columns.stream().filter(each -> each.place() == Place.KEY).map(Column::type).toList();
    return source(
        columns,
        properties.getOrDefault("KAFKA_TOPIC", defaults.topicPrefix() + create.name()),
        format("KEY", inheritedKeyFormat(query.first(), keys), keys.size() > 1),
        keepingNulls(valueFormat(query.first().valueFormat().ofResults(), columns)),
        query.window());
  }

  /// Only for a result: in the records of another producer, a missing field may stand for 0.
  private Format keepingNulls(Format format) {
    return format.name().equals("PROTOBUF_NOSR")
            && format.nullables() == null
            && create.language().isAtLeast(Language.V6)
        ? new Format(
            format.name(),
            format.delimiter(),
            format.wrapped(),
            format.schemaId(),
            format.fullName(),
            "OPTIONAL")
        : format;
  }

  private Format inheritedKeyFormat(Source first, List<SqlType> keys) {
    Format inherited = first.keyFormat().ofResults();
    if (keys.isEmpty()
        && keyCount(first.columns()) > 0
        && create.language().isAtLeast(Language.V3)) {
      return new Format("NONE", ',', false);
    } else if (inherited.name().equals("NONE") && !keys.isEmpty()) {
      String name = Objects.requireNonNullElse(defaults.keyFormat(), KAFKA.name());
      inherited = new Format(name.strip().toUpperCase(Locale.ROOT), ',', false);
    }
    boolean plain =
        keys.size() <= 1
            && List.of(Simple.INTEGER, Simple.BIGINT, Simple.DOUBLE, Simple.STRING, Simple.BYTES)
                .containsAll(keys);
    return !inherited.name().equals("KAFKA")
        ? inherited
        : plain ? KAFKA : new Format("JSON", ',', false);
  }

  private Format valueFormat(Format otherwise, List<Column> columns) {
    String wrap = properties.get("WRAP_SINGLE_VALUE");
    return wrap != null
        ? format("VALUE", otherwise, (Boolean) Casts.parse(wrap, Simple.BOOLEAN))
        : defaults.wrapping(
            format("VALUE", otherwise, true),
            columns.stream().filter(column -> column.place() == Place.VALUE).count());
  }

  private Source source(
      List<Column> columns,
      String topic,
      Format key,
      Format value,
      Source.@Nullable KeyWindow window) {
    Set<String> names = new HashSet<>();
    for (Column column : columns) {
      if (create.language() == Language.V1 || !Records.hidesPseudoColumn(column)) {
        requireUnreserved(column.name());
      }
      if (!names.add(column.name())) {
        throw SqlRefusal.invalid(
            "Duplicate column name: "
                + Field.shown(column.name())
                + ". Please remove or alias one.");
      } else if (column.type().toString().matches("(?s).*[< ]NULL[>,].*")
          || column.type() == Simple.NULL) {
        throw SqlRefusal.invalid("The type of " + column.name() + " is not known. Use CAST.");
      }
    }
    String deadLetters = properties.get("DEAD_LETTER_TOPIC");
    if (columns.stream().noneMatch(column -> column.place() == Place.VALUE)) {
      if (create.query() != null) {
        throw SqlRefusal.invalid(
            "There must be a column besides the key. AS_VALUE(key) copies it.");
      }
      create
          .language()
          .requireV2("A " + (create.table() ? "table" : "stream") + " with only a key");
    }
    if (window != null && keyCount(columns) == 0) {
      throw SqlRefusal.invalid("A window needs a key column.");
    } else if (topic.equals(deadLetters)) {
      throw SqlRefusal.invalid("DEAD_LETTER_TOPIC must differ from KAFKA_TOPIC.");
    }
    var source =
        new Source(
            create.name(),
            create.table(),
            columns,
            topic,
            key,
            value,
            window,
            timestamp(columns),
            create.readOnly(),
            deadLetters,
            create.language());
    var _ = new Records(source);
    return source;
  }

  private Column column(Statement.ColumnDefinition column) {
    String wrongKey = create.table() ? "KEY" : "PRIMARY KEY";
    if (column.role().equals(wrongKey)) {
      throw SqlRefusal.invalid(
          "Column "
              + column.name()
              + " is a '"
              + wrongKey
              + "' column: tables have PRIMARY KEY columns, and streams KEY columns.");
    }
    boolean header = column.role().startsWith("HEADER");
    SqlType wanted = column.header() == null ? HEADERS : Simple.BYTES;
    if (header && !column.type().equals(wanted)) {
      throw SqlRefusal.invalid(
          "The "
              + column.role()
              + " column "
              + column.name()
              + " must have the type "
              + wanted
              + ".");
    }
    return new Column(
        column.name(),
        column.type(),
        header ? Place.HEADER : column.role().isEmpty() ? Place.VALUE : Place.KEY,
        column.header());
  }

  /// @param part KEY or VALUE
  private Format format(String part, Format otherwise, boolean wrapped) {
    return new FormatProperties(part, properties).read(otherwise, wrapped, create.language());
  }

  private Source.@Nullable KeyWindow window() {
    String type = properties.getOrDefault("WINDOW_TYPE", "").toUpperCase(Locale.ROOT);
    String size = properties.get("WINDOW_SIZE");
    if (size == null ? !type.matches("|SESSION") : !type.matches("TUMBLING|HOPPING")) {
      throw SqlRefusal.invalid(
          "WINDOW_TYPE must be SESSION without a WINDOW_SIZE, or TUMBLING or HOPPING with one.");
    }
    return type.isEmpty()
        ? null
        : new Source.KeyWindow(type, size == null ? 0 : Durations.parse(size));
  }

  private Source.@Nullable TimestampColumn timestamp(List<Column> columns) {
    String given = properties.get("TIMESTAMP");
    if (given == null) {
      return null;
    }
    String name =
        given.matches("(?s)`.+`")
            ? given.substring(1, given.length() - 1).replace("``", "`")
            : given.toUpperCase(Locale.ROOT);
    int index =
        Field.indexOf(name, columns, Column::name)
            .orElseThrow(
                () ->
                    SqlRefusal.unknown(
                        SqlRefusal.Missing.COLUMN,
                        "The TIMESTAMP column " + given + " does not exist."));
    Column column = columns.get(index);
    String format = properties.get("TIMESTAMP_FORMAT");
    if (format == null
        ? column.type() != Simple.BIGINT && column.type() != Simple.TIMESTAMP
        : column.type() != Simple.STRING) {
      throw SqlRefusal.invalid(
          "The TIMESTAMP column must be a BIGINT, a TIMESTAMP, or a STRING with a TIMESTAMP_FORMAT.");
    }
    try {
      var _ = DateTimeFormatter.ofPattern(Objects.requireNonNullElse(format, ""));
    } catch (IllegalArgumentException e) {
      throw SqlRefusal.invalid("TIMESTAMP_FORMAT: " + e.getMessage());
    }
    return new Source.TimestampColumn(column.name(), format);
  }

  private static long keyCount(List<Column> columns) {
    return columns.stream().filter(column -> column.place() == Place.KEY).count();
  }

  private static void requireUnreserved(String name) {
    if (isReserved(name)) {
      throw SqlRefusal.invalid(
          "Reserved column name: " + name + ". Please remove or alias the column.");
    }
  }

  /// A database's column can't be renamed, so one with a reserved name gets it in lower case.
  private static Field unreserved(Field field) {
    return isReserved(field.name())
        ? new Field(field.name().toLowerCase(Locale.ROOT), field.type())
        : field;
  }

  private static boolean isReserved(String name) {
    return Stream.concat(Records.PSEUDO_COLUMNS.stream(), Records.WINDOW_COLUMNS.stream())
        .anyMatch(each -> each.name().equals(name));
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }
}
