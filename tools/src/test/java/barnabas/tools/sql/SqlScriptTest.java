package barnabas.tools.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.tools.sql.SqlSplitter.Statement;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlScriptTest {

  @Test
  void aSemicolonInQuotesOrCommentsEndsNothing() {
    String text = "-- it's; first\n/* a;\n b */ SELECT 'a;''--', `;`, \";\" /* ; */\nFROM t;; X\n";

    assertThat(read(text.getBytes(UTF_8)))
        .containsExactly(
            new Statement("SELECT 'a;''--', `;`, \";\" /* ; */\nFROM t", 3), new Statement("X", 4));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "windows-1252"})
  void filesAreReadAsPeopleSaveThem(String encoding) {
    byte[] file = "A 'ü€';\r\n\r\nB\r\nC -- last".getBytes(Charset.forName(encoding));

    assertThat(read(file)).containsExactly(new Statement("A 'ü€'", 1), new Statement("B\nC", 3));
  }

  @Test
  void exitNeedsNoSemicolonUnlessItIsInAStatement() {
    assertThat(read("SELECT\nexit\nFROM t;\nexit\nB;".getBytes(UTF_8)))
        .extracting(Statement::text)
        .containsExactly("SELECT\nexit\nFROM t", "exit", "B");
  }

  @Test
  void clearAndPsqlsCommandsEndWithTheirLine() {
    assertThat(read("\\d it's\nclear\nA '\n\\q\n';\n\\q".getBytes(UTF_8)))
        .extracting(Statement::text)
        .containsExactly("\\d it's", "clear", "A '\n\\q\n'", "\\q");
  }

  @Test
  void anOpenQuoteIsToldWithItsLine() {
    assertThatThrownBy(() -> read("A;\nB\n'c;\nD;".getBytes(UTF_8)))
        .hasMessage("a.sql, line 3: the quote ' is not closed");
  }

  @Test
  void aLineWithinAStatementBecomesThatOfTheFile() {
    var script = new SqlScript("a.sql", new ByteArrayInputStream(new byte[0]));

    assertThat(script.placed(new Statement("A\nB", 12), "line 2:1: found B."))
        .isEqualTo("a.sql, line 13: found B.");
  }

  @Test
  void columnsLineUpAndHoldNoControlCharacters() {
    var out = new ByteArrayOutputStream();
    var columns = new SqlColumns(new PrintStream(out, true, UTF_8), List.of("A", "B"));

    columns.add(List.of("東京", "\u001b[2J\n\u009b"));
    columns.print();

    assertThat(out.toString(UTF_8)).isEqualTo("A     B\n東京  \\u001b[2J\\n\\u009b\n");
  }

  private static List<Statement> read(byte[] bytes) {
    List<Statement> all = new ArrayList<>();
    try (var script = new SqlScript("a.sql", new ByteArrayInputStream(bytes))) {
      for (Statement statement = script.next(); statement != null; statement = script.next()) {
        all.add(statement);
      }
    }
    return all;
  }
}
