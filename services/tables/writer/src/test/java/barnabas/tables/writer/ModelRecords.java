package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.schemas.format.SchemaType;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Draws the records of a [TableModel]. A value has one field, whose type changes. The registry
/// accepts each change, since no compatibility level applies between subjects.
final class ModelRecords {
  /// In each type, `#` stands for the record's serial number.
  private static final List<Type> AVRO =
      List.of(
          new Type("'int'", "#", "#"),
          new Type("'long'", "5000000#", "5000000#"),
          new Type("'float'", "#.5", "#.5"),
          new Type("'double'", "#.1", "#.1"),
          new Type("'string'", "'s#'", "s#"),
          new Type("'bytes'", "'b#'", "b#"),
          new Type("'boolean'", "true", "true"),
          new Type("['null','string']", "'s#'", "s#"),
          new Type("['null','string','long']", "'s#'", "s#"),
          new Type("['null','string','long']", "#", "#"),
          new Type("{'type':'enum','name':'E','symbols':['A']}", "'A'", "A"),
          new Type(avroDecimal(8, 2), "#.25", "#.25"),
          new Type(avroDecimal(12, 2), "9000#.25", "9000#.25"),
          new Type(avroDecimal(12, 3), "#.125", "#.125"),
          new Type("{'type':'int','logicalType':'date'}", "'2026-12-20'", "2026-12-20"),
          new Type("{'type':'array','items':'int'}", "[#]", "#"),
          new Type("{'type':'array','items':'double'}", "[#.5]", "#.5"),
          new Type("{'type':'map','values':'int'}", "{'k':#}", "#"),
          new Type("{'type':'map','values':'string'}", "{'k':'s#'}", "s#"),
          new Type(avroRecord("S", "'int'"), "{'v':#}", "#"),
          new Type(avroRecord("S", "'string'"), "{'v':'s#'}", "s#"));

  private static final List<Type> PROTOBUF =
      List.of(
          new Type("int32", "#", "#"),
          new Type("uint32", "4000000#", "4000000#"),
          new Type("uint64", "'#'", "#"),
          new Type("bool", "true", "true"),
          new Type("string", "'s#'", "s#"),
          new Type("repeated string", "['s#']", "s#"),
          new Type("map<int32,string>", "{'1':'s#'}", "s#"),
          new Type("map<int64,string>", "{'1':'s#'}", "s#"),
          new Type(
              "google.protobuf.Timestamp",
              "'2026-12-20T10:00:00.000001001Z'",
              "2026-12-20T10:00:00.000001Z"));

  private static final List<Type> JSON =
      List.of(
          new Type("{'type':'integer'}", "#", "#"),
          new Type("{'type':'number'}", "#.5", "#.5"),
          new Type("{'type':'string'}", "'s#'", "s#"),
          new Type("{'oneOf':[{'type':'string'},{'type':'integer'}]}", "#", "#"),
          new Type("{'type':'array','items':{'type':'string'}}", "['s#']", "s#"));

  private static final List<Type> CONNECT =
      List.of(
          new Type("'type':'int32'", "#", "#"),
          new Type("'type':'int64'", "5000000#", "5000000#"),
          new Type("'type':'double'", "#.5", "#.5"),
          new Type("'type':'string'", "'s#'", "s#"),
          new Type("'type':'int32','name':'io.debezium.time.Date'", "1", "1970-01-02"));

  private static final List<Type> COLUMNS =
      List.of(
          new Type("INT", "#", "#"),
          new Type("BIGINT", "#", "#"),
          new Type("DOUBLE", "#", "#"),
          new Type("DECIMAL(8,2)", "#", "#"),
          new Type("STRING", "#", "#"));

  private static final String CHANGE =
      """
      {'schema':{'type':'struct','fields':[{'field':'op','type':'string'},
        {'field':'source','type':'struct','fields':[{'field':'table','type':'string'}]},
        {'field':'after','type':'struct','fields':[{'field':'%s','type':'int32'},{'field':'v',%s}]}]},
       'payload':{'op':'%s','source':{'table':'%s'},'after':%s}}""";

  private final Random random;
  private final TableRig.Topic topic;
  private final Format format;

  /// The source tables of changes, whose keys have equal values.
  private final List<Source> sources;

  private Type type;
  private int serial = 100;

  enum Format {
    AVRO,
    PROTOBUF,
    JSON,
    COLUMNS,
    CHANGES
  }

  /// @param serial unique, and a part of the record's timestamp
  /// @param identity equal for the records of one row in a table with keys
  /// @param values those of its row; null if it deletes its key's row
  record Sent(
      int serial,
      int partition,
      String identity,
      String key,
      byte @Nullable [] value,
      @Nullable Set<String> values,
      boolean isBad) {
    static final long FIRST_MS = 1_700_000_000_000L;

    long timestampMs() {
      return FIRST_MS + serial;
    }

    @Override
    public String toString() {
      return "#" + serial + " " + identity + "=" + (isBad ? "bad" : values);
    }
  }

  private record Type(String schema, String json, String shown) {}

  private static final class Source {
    private final String table;
    private final String schemaName;
    private String field;
    private String keyType = "int32";

    Source(String table, String field, boolean isNamed) {
      this.table = table;
      this.field = field;
      schemaName = isNamed ? "'name':'db." + table + ".Key'," : "";
    }
  }

  ModelRecords(Random random, TableRig.Topic topic, Format format) {
    this.random = random;
    this.topic = topic;
    this.format = format;
    boolean named = random.nextBoolean();
    sources =
        List.of(
            new Source("users", named ? "id" : "user_id", named),
            new Source("orders", named ? "id" : "order_id", named));
    type = drawType();
  }

  String changeSchema() {
    type = drawType();
    return type.schema;
  }

  /// As a database does: the rows stay the same.
  String changeKeySchema() {
    Source source = sources.get(random.nextInt(sources.size()));
    source.keyType = "int64";
    source.field += random.nextBoolean() ? "x" : "";
    return source.table + "." + source.field;
  }

  /// One record, or Debezium's delete with its tombstone.
  ///
  /// @param isRow whether the record must give a row
  List<Sent> draw(boolean isRow) {
    int id = 1 + random.nextInt(4);
    int kind = isRow ? 9 : random.nextInt(10);
    if (format == Format.CHANGES) {
      Source source = sources.get(random.nextInt(sources.size()));
      return kind < 3
          ? List.of(change(source, id, "d"), change(source, id, null))
          : List.of(change(source, id, "u"));
    }
    serial++;
    byte[] value = kind == 0 ? "bad".getBytes(UTF_8) : kind < 3 ? null : value();
    Set<String> values = kind < 3 ? null : Set.of(numbered(type.shown));
    return List.of(new Sent(serial, id % 2, "k" + id, "k" + id, value, values, kind == 0));
  }

  private Type drawType() {
    List<Type> types =
        switch (format) {
          case AVRO -> AVRO;
          case PROTOBUF -> PROTOBUF;
          case JSON -> JSON;
          case COLUMNS -> COLUMNS;
          case CHANGES -> CONNECT;
        };
    Type drawn = types.get(random.nextInt(types.size()));
    if (format == Format.COLUMNS) {
      topic.configs.put("iceberg.json.columns", "v " + drawn.schema);
    }
    return drawn;
  }

  private byte[] value() {
    String json = "{'v':" + numbered(type.json) + "}";
    return switch (format) {
      case AVRO -> topic.encode(SchemaType.AVRO, avroRecord("R", type.schema), json);
      case JSON -> topic.encode(SchemaType.JSON, "{'properties':{'v':" + type.schema + "}}", json);
      case PROTOBUF ->
          topic.encode(
              SchemaType.PROTOBUF,
              "syntax='proto3'; import 'google/protobuf/timestamp.proto'; message M { %s v=1; }"
                  .formatted(type.schema),
              json);
      case COLUMNS, CHANGES -> json.replace('\'', '"').getBytes(UTF_8);
    };
  }

  /// @param operation null for a tombstone
  private Sent change(Source source, int id, @Nullable String operation) {
    serial++;
    boolean isRow = "u".equals(operation);
    String after = isRow ? "{'v':" + numbered(type.json) + "}" : "null";
    String key =
        "{'schema':{%s'type':'struct','fields':[{'field':'%s','type':'%s'}]},'payload':{'%2$s':%d}}"
            .formatted(source.schemaName, source.field, source.keyType, id);
    String value = CHANGE.formatted(source.field, type.schema, operation, source.table, after);
    return new Sent(
        serial,
        id % 2,
        source.table + id,
        key.replace('\'', '"'),
        operation == null ? null : value.replace('\'', '"').getBytes(UTF_8),
        isRow ? Set.of(numbered(type.shown)) : null,
        false);
  }

  private String numbered(String text) {
    return text.replace("#", "" + serial);
  }

  private static String avroDecimal(int precision, int scale) {
    return "{'type':'bytes','logicalType':'decimal','precision':%d,'scale':%d}"
        .formatted(precision, scale);
  }

  private static String avroRecord(String name, String type) {
    return "{'type':'record','name':'%s','fields':[{'name':'v','type':%s}]}".formatted(name, type);
  }
}
