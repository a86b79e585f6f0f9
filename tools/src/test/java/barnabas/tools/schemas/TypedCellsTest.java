package barnabas.tools.schemas;

import static barnabas.tools.schemas.Fixtures.file;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The conversion of a table's cells to the types of a schema.
class TypedCellsTest {
  private static final String DECIMAL =
      "avsc {'type':'bytes','logicalType':'decimal','precision':10,'scale':2}";
  private static final String DATE = "avsc {'type':'int','logicalType':'date'}";

  @TempDir static Path folder;
  @AutoClose private static Broker broker;
  private static int topicCount;

  private final String topic = "cells" + topicCount++;

  @BeforeAll
  static void start() throws Exception {
    broker = Fixtures.broker(folder.resolve("data"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        DECIMAL,
        "avsc 'double'",
        "proto double",
        "proto int64",
        "proto google.protobuf.FloatValue",
        "json {'type':'number'}"
      })
  void textAndThousandsPointsAreNoNumbers(String type) {
    for (String cell : new String[] {"1.000", "+1.000", "n/a"}) {
      CommandResult result = produce(type, cell, "--decimal-comma");

      assertThat(result.code()).as(cell).isOne();
      assertThat(result.err()).contains("line 2: field v: ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {DECIMAL, "avsc 'long'", "proto int32", "json {'type':'integer'}"})
  void threeDecimalsThatTheTypeLacksCauseAWarning(String type) {
    assertThat(produce(type, "2.000", "--as-value").err()).contains("the number 2, not 2000");
  }

  @Test
  void aLateDecimalCommaNamesAnEarlierThousandsPoint() {
    assertThat(produce(DECIMAL, "1.200\n7,5", "--as-value").err())
        .contains("line 3", "needs --decimal-comma", "'1.200' was read as 1.2");
  }

  @Test
  void aCellThatTheSchemaReadsAsANumberIsNotCalledAString() {
    assertThat(produce(DECIMAL, "1\n007", "--as-value").err()).doesNotContain("string");
    assertThat(broker.run("consume", topic, "--decode").done()).contains("{\"v\":7.00}");
  }

  @Test
  void aNumberInADateIsRefusedOrReportedWithItsMeaning() {
    assertThat(produce(DATE, "20261220", "--as-value").err()).contains("line 2: field v: ");
    assertThat(produce(DATE, "2026-12-20\n46376", "--as-value").err())
        .contains("'46376' in the column v was written as 2096-12-21")
        .doesNotContain("strings");
  }

  @Test
  void aNumberInADateOfJsonSchemaIsReported() {
    assertThat(produce("json {'type':'string','format':'date'}", "46376", "--as-value").err())
        .contains("a string that is no date");
  }

  @Test
  void aNegativeZeroSurvivesACopyThroughDecodedJson() {
    produce("avsc 'double'", "-0.0", "--as-value").done();
    String decoded = broker.run("consume", topic, "--json", "--decode").out();

    broker.input(decoded, "produce", topic, "--json", "--value-subject", topic + "-value").done();

    assertThat(broker.run("consume", topic, "--decode").done())
        .containsExactly("{\"v\":-0.0}", "{\"v\":-0.0}");
  }

  @Test
  void theBytesOfADecimalAreReadOnRequest() {
    produce(DECIMAL, "$7", "--avro-json").done();

    assertThat(broker.run("consume", topic, "--decode").done()).containsExactly("{\"v\":92.71}");
  }

  @ParameterizedTest
  @ValueSource(strings = {";", "\t", "|"})
  void aHeaderWithFieldsOfTheSchemaNeedsNoSeparatorOption(String separator) {
    String schema = "syntax = 'proto3'; message R { int32 id = 1; string name = 2; }";
    String path = file(folder, topic + ".proto", schema);
    String table = "id;name\n1;Anna\n".replace(";", separator);

    broker.input(table, "produce", topic, "--csv", "--value-schema", path).done();

    assertThat(broker.run("consume", topic, "--decode").done())
        .containsExactly("{\"id\":1,\"name\":\"Anna\"}");
  }

  /// @param type a schema file's extension, and the type of its field `v`
  private CommandResult produce(String type, String cells, String option) {
    String[] parts = type.split(" ", 2);
    String schema =
        switch (parts[0]) {
          case "avsc" -> "{'type':'record','name':'R','fields':[{'name':'v','type':['null',%s]}]}";
          case "proto" ->
              "syntax = 'proto3'; import 'google/protobuf/wrappers.proto'; message R { %s v = 1; }";
          default -> "{'type':'object','properties':{'v':{'oneOf':[{'type':'null'},%s]}}}";
        };
    String path = file(folder, topic + "." + parts[0], schema.formatted(parts[1]));
    return broker.input(
        "v\n" + cells + "\n",
        "produce",
        topic,
        "--csv",
        "--separator=;",
        "--columns=v",
        "--value-schema",
        path,
        option);
  }
}
