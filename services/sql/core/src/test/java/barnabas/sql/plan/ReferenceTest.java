package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the behaviour that ksqlDB's reference documents. The files in `reference` have the cases,
/// and describe their own syntax. docs/reference/sql-differences.md lists the exceptions.
class ReferenceTest {
  private static final Path FOLDER = Path.of("src/test/resources/reference");

  @ParameterizedTest
  @MethodSource("expressions")
  void anExpressionGivesWhatIsDocumented(String line) {
    String[] parts = line.split(" ¦ ", 2);

    String result = evaluate(parts[0], parts[1].contains(" : "));

    assertThat(result).as(parts[0]).isEqualTo(parts[1]);
  }

  @ParameterizedTest
  @MethodSource("queries")
  void aQueryGivesWhatIsDocumented(Case given) {
    for (String words : given.marked("!")) {
      assertThatThrownBy(() -> new MemoryEngine(given.script()), given.title())
          .isInstanceOf(SqlRefusal.class)
          .hasMessageContaining(words);
    }
    if (given.marked("!").isEmpty()) {
      assertResults(given);
    }
  }

  static Stream<String> expressions() throws IOException {
    return Files.readAllLines(FOLDER.resolve("expressions.txt")).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }

  static Stream<Named<Case>> queries() throws IOException {
    return Stream.of(Files.readString(FOLDER.resolve("queries.txt")).split("\n\n", -1))
        .skip(1)
        .map(text -> new Case(text.lines().toList()))
        .map(each -> Named.of(each.title(), each));
  }

  private static String evaluate(String text, boolean withType) {
    TypedExpression typed;
    try {
      typed =
          new Compiler(Scope.EMPTY)
              .compile(Projection.expressions(Script.select("SELECT " + text)).getFirst());
    } catch (SqlRefusal _) {
      return "refused";
    }
    List<String> failures = new ArrayList<>();
    Object value = typed.orNull(new Object[0], failures::add);
    return value == null && !failures.isEmpty()
        ? "failed"
        : Values.text(value, typed.type()) + (withType ? " : " + typed.type() : "");
  }

  private static void assertResults(Case given) {
    Jobs.Parsed job = Script.job(given.script());
    var engine = new MemoryEngine(job);

    for (String record : given.marked(">")) {
      String[] words = record.split(" ", 4);
      engine.send(words[0], orNull(words[2]), orNull(words[3]), Long.parseLong(words[1]));
      engine.catchUp();
    }

    for (String part : given.marked("=")) {
      assertThat(Sources.text(requireNonNull(job.sink()))).as(given.title()).contains(part);
    }
    if (!given.marked("<<").isEmpty()) {
      assertThat(engine.writtenTexts()).as(given.title()).isEqualTo(given.marked("<<"));
    } else if (!given.marked("<=").isEmpty()) {
      assertThat(engine.takeTexts()).as(given.title()).endsWith(given.marked("<=").getFirst());
    } else {
      assertThat(engine.takeTexts()).as(given.title()).isEqualTo(given.marked("<"));
    }
  }

  private static @Nullable String orNull(String text) {
    return text.equals("null") ? null : text;
  }

  /// A paragraph of queries.txt.
  record Case(List<String> lines) {
    String title() {
      return lines.getFirst();
    }

    String script() {
      return lines.stream()
          .filter(line -> !line.matches("[#<>=!].*"))
          .collect(Collectors.joining("\n"));
    }

    List<String> marked(String mark) {
      return lines.stream()
          .filter(line -> line.startsWith(mark + " "))
          .map(line -> line.substring(mark.length() + 1))
          .toList();
    }
  }
}
