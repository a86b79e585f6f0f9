package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Job;
import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.SourceDefaults;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Select;
import barnabas.sql.syntax.Statement;
import barnabas.sql.type.Language;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Plans queries as the server does, on a few streams and tables whose topics have their names.
final class Script {
  private static final String SOURCES =
      """
      CREATE STREAM s (k STRING KEY, n INT, f STRING) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
      CREATE STREAM r (k STRING KEY, n INT, f STRING) WITH (KAFKA_TOPIC='r', VALUE_FORMAT='JSON');
      CREATE TABLE t (k STRING PRIMARY KEY, n INT, f STRING) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON');
      CREATE TABLE u (k STRING PRIMARY KEY, n INT, f STRING) WITH (KAFKA_TOPIC='u', VALUE_FORMAT='JSON');
      """;

  private Script() {}

  /// @param script further declarations, and then a query
  static Jobs.Parsed job(String script) {
    return job(script, Language.NEWEST);
  }

  static Jobs.Parsed job(String script, Language language) {
    return Jobs.parse(stored(script, language));
  }

  /// @param declaration a CREATE with columns
  static Source source(String declaration, Language language) {
    return Sources.declared((Statement.Create) Parser.parse(declaration, Map.of(), language));
  }

  /// As the catalogue has it.
  static Job stored(String script, Language language) {
    List<String> statements = Parser.split(SOURCES + script);
    String last = statements.removeLast();
    Map<String, Source> known = new HashMap<>();
    statements.stream()
        .map(each -> source(each, language))
        .forEach(each -> known.put(each.name(), each));
    Statement statement = Parser.parse(last, Map.of(), language);
    Select select = requireNonNull(Jobs.queryOf(statement));
    List<Source> sources = new ArrayList<>();
    select.sources().forEach(from -> sources.add(requireNonNull(known.get(from.name()))));
    if (statement instanceof Statement.Create create) {
      sources.add(
          Sources.derived(
              create, new Planner(select, List.copyOf(sources), true), SourceDefaults.NONE));
    }
    List<String> texts = Jobs.statements(last, language, Map.of(), sources);
    return new Job("Q", texts, statement instanceof Statement.Create, List.of());
  }

  static Select select(String text) {
    return (Select) Parser.parse(text, Map.of());
  }

  static TypedExpression compile(String text) {
    return new Compiler(Scope.EMPTY)
        .compile(Projection.expressions(select("SELECT " + text)).getFirst());
  }
}
