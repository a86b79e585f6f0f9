package barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Main;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `produce --json` reads the export in JSON Lines.
class ExportCopyTest {
  /// The last value has a schema, and a field that the schema lacks.
  private static final String RECORDS =
      """
      {"key":"Jürgen","value":{"id":12345678901234567890},"headers":{"a":null,"b":{"base64":"/w=="}}}
      {"key":"Jürgen","value":null}
      {"key":{"base64":"/wA="},"value":""}
      {"value":{"base64":"AAAAAAEACAcQAQ=="}}
      """;

  @TempDir static Path folder;
  @AutoClose private static SingleNode node;

  @BeforeAll
  static void start() throws Exception {
    node = SingleNode.start(folder.resolve("data"), Map.of("num.partitions", "1"));
    Path schema =
        Files.writeString(
            folder.resolve("m.proto"), "syntax = \"proto3\"; message M { int32 n = 1; }");
    run(0, "{\"n\":1}\n{\"n\":2}", "produce typed --value-schema " + schema);
    run(0, RECORDS, "produce original --json --as-record");
  }

  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void aCopyHasTheSameBytesInTheSameOrder(String order) {
    run(0, export("original", order), "produce --json " + order);

    assertThat(run(0, "", "consume --json " + order))
        .isEqualTo(run(0, "", "consume --json original").replace("original", order));
  }

  @Test
  void decodedValuesNeedASchema() {
    String lines = node.api().send("GET topics/typed/records/export/decoded", "").text();

    assertThat(run(1, lines, "produce --json encoded")).contains("line 1", "--value-subject");
    run(0, lines, "produce --json encoded --value-subject typed-value");

    assertThat(run(0, "", "consume encoded")).isEqualTo(run(0, "", "consume typed"));
  }

  @Test
  void incompleteRecordsAreRefused() {
    String line = "{\"offset\":0,\"value\":null,\"exportProblem\":\"large\"}";

    assertThat(run(1, line, "produce --json cut")).contains("without its value");
  }

  @Test
  void anExportOfTheNewestEndsWhereItsQueryBegins() {
    assertThat(export("original", "newest&offset=1"))
        .hasLineCount(2)
        .isEqualTo(export("original", "oldest&limit=2"));
  }

  @Test
  void undecodedDataIsNotEncodedAgain() {
    assertThat(
            run(1, export("typed", "oldest"), "produce --json twice --value-subject typed-value"))
        .contains("was not decoded");
  }

  private static String export(String topic, String order) {
    return node.api().send("GET topics/" + topic + "/records/export?order=" + order, "").text();
  }

  /// A command's output and messages.
  private static String run(int exitCode, String input, String command) {
    var out = new ByteArrayOutputStream();
    var terminal =
        new Terminal(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            out,
            new PrintStream(out, true, UTF_8));
    String address = node.server().listeners().getFirst().replaceFirst(".*//", "");
    int code = Main.run(terminal, (command + " -b " + address).split(" ", -1));
    assertThat(code).as(out.toString(UTF_8)).isEqualTo(exitCode);
    return out.toString(UTF_8);
  }
}
