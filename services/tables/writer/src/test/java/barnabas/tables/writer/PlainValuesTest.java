package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import barnabas.schemas.Schemas;
import barnabas.schemas.data.ReadReport;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Format;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Statement;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.columns.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The one set of cases for plain values: `produce`, SQL and tables read each in the same way.
class PlainValuesTest {
  /// A type, a value in JSON, and its meaning. `-` stands for a refusal.
  private static final String CASES =
      """
      TIMESTAMP | '2026-12-20T10:00:00Z'                 | 2026-12-20T10:00:00Z
      TIMESTAMP | '2026-12-20t10:00:00z'                 | 2026-12-20T10:00:00Z
      TIMESTAMP | '2026-12-20 10:00:00+02'               | 2026-12-20T08:00:00Z
      TIMESTAMP | '2026-12-20T10:00:00+0200'             | 2026-12-20T08:00:00Z
      TIMESTAMP | '2026-12-20 10:00:00.5 -02:30'         | 2026-12-20T12:30:00.500Z
      TIMESTAMP | '2026-12-20T10:00:00,25 UTC'           | 2026-12-20T10:00:00.250Z
      TIMESTAMP | '2026-12-20T10:00+01:00[Europe/Paris]' | 2026-12-20T09:00:00Z
      TIMESTAMP | '2026-12-20T10:00[Europe/Paris]'       | 2026-12-20T09:00:00Z
      TIMESTAMP | '2026/1/2 3:04'                        | 2026-01-02T03:04:00Z
      TIMESTAMP | '2026-12-20'                           | 2026-12-20T00:00:00Z
      TIMESTAMP | '2026-12-20T24:00:00Z'                 | 2026-12-21T00:00:00Z
      TIMESTAMP | '2016-12-31T23:59:60Z'                 | 2016-12-31T23:59:59Z
      TIMESTAMP | '9999-12-31T23:59:59.999Z'             | 9999-12-31T23:59:59.999Z
      TIMESTAMP | 1766224800000                          | 2025-12-20T10:00:00Z
      TIMESTAMP | 1766224800000000                       | -
      TIMESTAMP | 1766224800000000000                    | -
      TIMESTAMP | '12026-12-20T10:00:00Z'                | -
      TIMESTAMP | '2026-02-30T10:00:00Z'                 | -
      TIMESTAMP | '2026-12-20T25:00:00Z'                 | -
      TIMESTAMP | '2026-12-20T10:00:00+25'               | -
      TIMESTAMP | '12/20/2026'                           | -
      TIMESTAMP | ''                                     | -
      DATE      | '2026-12-20'                           | 2026-12-20
      DATE      | '2026-12-20+02:00'                     | 2026-12-20
      DATE      | '2026-12-20T00:00:00Z'                 | 2026-12-20
      DATE      | 20807                                  | 2026-12-20
      DATE      | 20261220                               | -
      DATE      | '20261220'                             | -
      DATE      | 1766224800                             | -
      DATE      | '20.12.2026'                           | -
      TIME      | '09:30'                                | 09:30
      TIME      | '9:30:01.5'                            | 09:30:01.500
      TIME      | '00:30:00+01:00'                       | 23:30
      TIME      | 60000                                  | 00:01
      TIME      | 86400000                               | -
      TIME      | '24:00:00'                             | -
      DECIMAL   | 7.5                                    | 7.50
      DECIMAL   | '-7.50'                                | -7.50
      DECIMAL   | '+.5'                                  | 0.50
      DECIMAL   | ' 7 '                                  | 7.00
      DECIMAL   | '1e2'                                  | 100.00
      DECIMAL   | '10,5'                                 | -
      DECIMAL   | '0x10'                                 | -
      DECIMAL   | '1e999999999'                          | -
      DECIMAL   | 'NaN'                                  | -
      """;

  private static final Map<String, String> AVRO =
      Map.of(
          "TIMESTAMP", "{'type':'long','logicalType':'timestamp-millis'}",
          "DATE", "{'type':'int','logicalType':'date'}",
          "TIME", "{'type':'int','logicalType':'time-millis'}",
          "DECIMAL", "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}");

  @TempDir static Path folder;
  @AutoClose private static TableRig rig;

  private record Case(String type, String json, String meaning) {
    String record() {
      return ("{'v':" + json + "}").replace('\'', '"');
    }

    String declaration() {
      return type.equals("DECIMAL") ? "DECIMAL(9,2)" : type;
    }

    /// The same text for the values of each reader.
    String shown(Object value) {
      return switch (type) {
        case "TIMESTAMP" -> OffsetDateTime.parse(value.toString()).toInstant().toString();
        case "TIME" -> LocalTime.parse(value.toString()).toString();
        default -> value.toString();
      };
    }
  }

  @BeforeAll
  static void start() throws IOException {
    rig = new TableRig(folder);
  }

  static List<Case> cases() {
    return CASES
        .lines()
        .map(line -> line.split(" *\\| *", -1))
        .map(parts -> new Case(parts[0], parts[1], parts[2]))
        .toList();
  }

  static Stream<Case> timestampTexts() {
    return cases().stream()
        .filter(each -> each.type.equals("TIMESTAMP") && each.json.startsWith("'"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void produceReadsItForAvro(Case given) {
    String schema = "{'type':'record','name':'R','fields':[{'name':'v','type':%s}]}";

    assertThat(produced(SchemaType.AVRO, schema.formatted(AVRO.get(given.type)), given))
        .isEqualTo(given.meaning);
  }

  @ParameterizedTest
  @MethodSource("timestampTexts")
  void produceReadsItForProtobufAndAsARecordsTimestamp(Case given) {
    String schema =
        "syntax='proto3'; import 'google/protobuf/timestamp.proto'; message M { google.protobuf.Timestamp v=1; }";
    String stamped;
    try {
      stamped = "" + Instant.ofEpochMilli(Times.milliseconds("", given.json.replace("'", ""), 0));
    } catch (ToolFailure _) {
      stamped = "-";
    }

    assertThat(List.of(produced(SchemaType.PROTOBUF, schema, given), stamped))
        .containsOnly(given.meaning);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void sqlReadsIt(Case given) {
    SqlType type =
        given.type.equals("DECIMAL")
            ? new SqlType.Decimal(9, 2)
            : SqlType.Simple.valueOf(given.type);
    var codec = Codecs.of(new Format("JSON", ',', true), List.of(new Field("V", type)));
    String read;
    try {
      read = given.shown(codec.read(UTF_8.encode(given.record()))[0]);
    } catch (SqlRefusal _) {
      read = "-";
    }

    assertThat(read).isEqualTo(given.meaning);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TIMESTAMP", "DATE", "TIME", "DECIMAL"})
  void aTableReadsThem(String type) {
    List<Case> cases = cases().stream().filter(each -> each.type.equals(type)).toList();
    var topic = rig.topic("iceberg.json.columns=v " + cases.getFirst().declaration());
    cases.forEach(each -> topic.send(null, each.record()));

    List<String> read = new ArrayList<>(Collections.nCopies(cases.size(), "-"));
    for (var row : TableRig.read(topic.write().table())) {
      read.set(
          ((Long) TableRig.kafka(row, "offset")).intValue(), cases.getFirst().shown(row.get(1)));
    }

    assertThat(read).isEqualTo(cases.stream().map(Case::meaning).toList());
  }

  @Test
  void aTableTakesTheFirstAndTheLastTimeOfEachZone() {
    var topic = rig.topic("iceberg.json.columns=v TIMESTAMP");

    topic.send(null, "{'v':'9999-12-31T23:59:59-05:00'}");
    topic.send(null, "{'v':'0001-01-01T00:00:00+01:00'}");
    topic.send(null, "{'v':'0000-12-30T00:00:00Z'}");
    topic.send(null, "{'v':-9223372036832400}");

    assertThat(topic.write().rows())
        .containsExactly("9999-12-31T23:59:59.999999Z", "0001-01-01T00:00Z", "0001-01-01T00:00Z");
  }

  @Test
  void secondsThatWouldBeJanuary1970NeedAUnit() {
    var topic = rig.topic("iceberg.json.columns=v TIMESTAMP");
    topic.send(null, "{'v':1766224800}");
    assertThatThrownBy(() -> topic.change(null, Inspection.Inference.NEVER, false))
        .hasMessageContaining("--timestamp-unit");
    assertThat(topic.run(topic.writer).state()).isEqualTo(TableStatus.State.BLOCKED);

    topic.configs.put("iceberg.json.timestamp.unit", "seconds");

    assertThat(topic.write().rows()).containsExactly("2025-12-20T10:00Z");
    assertThat(topic.writer.status().warning()).isNull();
  }

  @Test
  void aTableWarnsOfJanuary1970InAUnitThatWasChosen() {
    var topic = rig.topic("iceberg.json.columns=v TIMESTAMP", "iceberg.json.timestamp.unit=millis");

    topic.send(null, "{'v':1766224800}");

    assertThat(topic.write().writer.status().warning()).contains("January 1970", "timestamp.unit");
  }

  /// A table never rounds, so the values are those that fit exactly, or not at all.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void sqlAndATableReadTheSameJson(long seed) {
    var random = new Random(seed);
    String list = "`pod` STRING, `n` BIGINT, `ok` BOOLEAN, `x` DOUBLE, `tags` MAP<STRING, STRING>";
    var type =
        (Statement.CreateType) Parser.parse("CREATE TYPE t AS STRUCT<" + list + ">", Map.of());
    var sql = Codecs.of(new Format("JSON", ',', true), ((SqlType.Struct) type.type()).fields());
    var table = new RecordReader("t", null, list, ChronoUnit.MILLIS);
    int readCount = 0;

    for (int i = 0; i < 3_000; i++) {
      byte[] json = mutated(random, jsonObject(random, 0).replace('\'', '"'));
      List<Object> read = new ArrayList<>();
      String bySql;
      try {
        bySql = Arrays.toString(sql.read(ByteBuffer.wrap(json)));
        readCount++;
      } catch (SqlRefusal _) {
        bySql = "-";
      }
      var record = new Record(0, 0, null, ByteBuffer.wrap(json), List.of());
      String failure =
          RowMapper.attempt(
              record, new ReadReport(), () -> read.add(table.read(record, false).value()));

      assertThat(failure == null ? Arrays.toString((Object[]) read.getFirst()) : "-")
          .as("%s: %s", new String(json, UTF_8), failure)
          .isEqualTo(bySql);
    }
    assertThat(readCount).isBetween(500, 2_500);
  }

  @Test
  void aRepeatedNameGivesItsLastValueAndKeepsTheRecord() {
    var topic = rig.topic();
    topic.send(null, "{'pod':'a','pod':'b'}");
    topic.change(null, Inspection.Inference.ALWAYS, false);
    topic.send(null, "{'pod':{'x':1,'x':2}}");

    assertThat(topic.write().rows()).containsExactly("b", "{\"x\":2}");
    assertThat(TableRig.read(topic.table())).allMatch(row -> TableRig.kafka(row, "value") != null);
  }

  private static String jsonObject(Random random, int depth) {
    List<String> names =
        List.of("pod", "Pod", "POD", "n", "N", "ok", "x", "tags", "other", "p\\u006fd");
    List<String> values =
        List.of(
            "'a'",
            "'é\\n'",
            "'7'",
            "' 7 '",
            "'true'",
            "'NaN'",
            "7",
            "-0",
            "-0.0",
            "1e2",
            "7.00",
            "true",
            "null",
            "[1E2, {}]",
            "{}");
    return Stream.generate(
            () ->
                "'%s': %s"
                    .formatted(
                        names.get(random.nextInt(names.size())),
                        depth < 2 && random.nextInt(6) == 0
                            ? jsonObject(random, depth + 1)
                            : values.get(random.nextInt(values.size()))))
        .limit(random.nextInt(5))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static byte[] mutated(Random random, String json) {
    return switch (random.nextInt(20)) {
      case 0 -> ("\uFEFF" + json).getBytes(UTF_8);
      case 1 -> json.getBytes(StandardCharsets.UTF_16LE);
      case 2 -> json.getBytes(StandardCharsets.ISO_8859_1);
      case 3 -> (json + json).getBytes(UTF_8);
      case 4 -> json.substring(0, random.nextInt(json.length())).getBytes(UTF_8);
      case 5 -> json.replace("[", "[".repeat(150)).replace("]", "]".repeat(150)).getBytes(UTF_8);
      case 6 -> json.replace("[", "[".repeat(250)).replace("]", "]".repeat(250)).getBytes(UTF_8);
      default -> json.getBytes(UTF_8);
    };
  }

  private static String produced(SchemaType type, String schema, Case given) {
    PayloadCodec codec =
        Schemas.parse(new SchemaSource(type, schema.replace('\'', '"'))).codec(null);
    try {
      String json = codec.toJson(ByteBuffer.wrap(codec.fromJson(given.record())));
      return given.shown(json.replaceAll("^\\{\"v\":\"?|\"?}$", ""));
    } catch (InvalidPayloadException _) {
      return "-";
    }
  }
}
