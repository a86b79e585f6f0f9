package barnabas.tools.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.Main;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Text that other users chose can't control the terminal or add lines to a command's output.
class ControlCharactersTest {
  private static final String NAME = "a\033[2J\nforged\u009b\u202e";
  private static final String ESCAPED = "a\\u001b[2J\\nforged\\u009b\\u202e";

  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = new Broker(folder);
    String record = "{\"value\":\"\\u001b]0;title\\u0007\\n\\tend\"}\n";
    broker
        .input(record, "produce", "t", "--json", "--as-record", "-k", NAME, "-H", NAME + "=" + NAME)
        .done();
    broker.run("consume", "t", "-g", NAME).done();
  }

  @Test
  void aTableHasOneAlignedLineForEachRow() {
    assertThat(broker.run("groups", "list").done())
        .containsExactly(
            "GROUP" + " ".repeat(ESCAPED.length() - 5) + "  STATE  PROTOCOL  TYPE",
            ESCAPED + "  Empty  consumer  classic");
  }

  @Test
  void linesOutsideOfTablesAndErrorsAreEscapedToo() {
    assertThat(broker.run("groups", "describe", NAME).done().getFirst())
        .startsWith(ESCAPED + "  Empty");
    assertThat(broker.run("consume", "a\033[2J").refused()).contains("'a\\u001b[2J'");
  }

  @Test
  void argumentsOfAFormatAreEscaped() {
    var out = new ByteArrayOutputStream();

    try (ResultStream results = ResultStream.to(out)) {
      results.printf("%s has %d%n", NAME, 2);
    }

    assertThat(out.toString(UTF_8)).isEqualTo(ESCAPED + " has 2\n");
  }

  @Test
  void jsonHasTheSameValuesWithoutRawControlCharacters() {
    String groups = broker.run("groups", "list", "--json").out();
    String record = broker.run("consume", "t", "--json").out();

    assertThat(groups).contains(ESCAPED);
    assertThat(record).contains("\"key\":\"" + ESCAPED);
    assertThat(JsonValue.of(groups).elements().getFirst().at("group").text()).isEqualTo(NAME);
  }

  @Test
  void recordsAreEscapedOnATerminalAndUnchangedInAPipe() {
    var out = new ByteArrayOutputStream();
    var screen = new Terminal.Interactive(false, true, false);
    var terminal =
        new Terminal(InputStream.nullInputStream(), ResultStream.to(out), System.err, screen);

    Main.run(terminal, "consume", "t", "--format", "%k %h %s", "-b", broker.address);

    assertThat(out.toString(UTF_8))
        .isEqualTo(ESCAPED + " " + ESCAPED + "=" + ESCAPED + " \\u001b]0;title\\u0007\n\tend");
    assertThat(broker.run("consume", "t", "--format", "%k").out()).isEqualTo(NAME);
  }
}
