package barnabas.sql.rest;

import static barnabas.sql.rest.JsonTrees.object;

import barnabas.sql.expression.Source;
import barnabas.sql.function.Definition;
import barnabas.sql.service.Answer;
import barnabas.sql.service.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts statement results to the JSON entities that `/ksql` returns.
final class Entities {
  private Entities() {}

  static Object of(Answer answer, String statement) {
    Map<String, @Nullable Object> entity = fields(answer);
    entity.put("statementText", statement);
    List<String> warnings = answer instanceof Answer.Done done ? done.warnings() : List.of();
    entity.put("warnings", all(warnings, each -> object("message", each)));
    return entity;
  }

  static Object warning(String message, String statement) {
    var entity = entity("warning_entity", "message", message);
    entity.put("statementText", statement);
    entity.put("warnings", List.of());
    return entity;
  }

  static Object status(Answer.Done done) {
    return object("status", "SUCCESS", "message", done.message(), "queryId", done.queryId());
  }

  /// What `barnabas sql` sends with its next requests.
  static Object session(Session session) {
    var entity = entity("session", "properties", new TreeMap<>(session.properties()));
    entity.put("variables", new TreeMap<>(session.variables()));
    return entity;
  }

  private static Map<String, @Nullable Object> fields(Answer answer) {
    return switch (answer) {
      case Answer.Done done -> done(done);
      case Answer.Sources it -> {
        String type = it.tables() ? "tables" : "streams";
        yield entity(type, type, all(it.sources(), Entities::source));
      }
      case Answer.Described it ->
          entity(
              "sourceDescription",
              "sourceDescription",
              Descriptions.source(it.description(), it.extended()));
      case Answer.Descriptions it ->
          entity(
              "source_descriptions",
              "sourceDescriptions",
              all(it.descriptions(), each -> Descriptions.source(each, it.extended())));
      case Answer.Queries it when it.extended() ->
          entity("query_descriptions", "queryDescriptions", all(it.queries(), Descriptions::query));
      case Answer.Queries it ->
          entity("queries", "queries", all(it.queries(), Descriptions::running));
      case Answer.Explained it ->
          entity("queryDescription", "queryDescription", Descriptions.query(it.query()));
      case Answer.Topics it ->
          entity(
              "kafka_topics",
              "topics",
              all(
                  it.topics(),
                  each -> object("name", each.name(), "replicaInfo", each.replicas())));
      case Answer.FunctionList it ->
          entity("function_names", "functions", all(it.functions(), Entities::functionName));
      case Answer.FunctionDescribed it -> function(it.function());
      case Answer.PropertyList it -> properties(it);
      case Answer.VariableList it -> entity("variables", "variables", named(it.variables()));
      case Answer.TypeList it -> {
        var types = new TreeMap<String, Object>();
        it.types().forEach((name, type) -> types.put(name, Descriptions.schema(type)));
        yield entity("type_list", "types", types);
      }
      case Answer.Asserted it ->
          object("@type", "assert_topic", "topicName", it.topic(), "exists", it.exists());
      case Answer.SchemaAsserted it ->
          object(
              "@type",
              "assert_schema",
              "subject",
              it.subject(),
              "id",
              it.id(),
              "exists",
              it.exists());
      case Answer.Rows rows -> {
        rows.cursor().close();
        throw new IllegalStateException("a statement other than a query returned rows");
      }
    };
  }

  private static Map<String, @Nullable Object> done(Answer.Done done) {
    var entity = entity("currentStatus", "commandId", done.commandId());
    entity.put("commandStatus", status(done));
    entity.put("commandSequenceNumber", done.sequence());
    return entity;
  }

  private static Object source(Source source) {
    var fields = object("type", source.kind(), "name", source.name(), "topic", source.topic());
    fields.put("keyFormat", source.keyFormat().name());
    fields.put("valueFormat", source.valueFormat().name());
    fields.put("isWindowed", source.window() != null);
    // Before keys had formats.
    fields.put("format", source.valueFormat().name());
    return fields;
  }

  private static Object functionName(Definition function) {
    return object(
        "name", function.name(), "type", function.kind(), "category", function.category());
  }

  private static Map<String, @Nullable Object> function(Definition function) {
    var entity = entity("describe_function", "name", function.name());
    entity.put("description", function.description());
    Definition.Origin from = function.origin();
    entity.putAll(object("author", from.author(), "version", from.version(), "path", from.path()));
    entity.put("functions", all(function.signatures(), Entities::variant));
    entity.put("type", function.kind());
    return entity;
  }

  /// @param signature such as `ABS(value DOUBLE) -> DOUBLE`
  private static Object variant(String signature) {
    int arrow = signature.lastIndexOf("->");
    String call = arrow < 0 ? signature : signature.substring(0, arrow);
    List<Object> arguments = new ArrayList<>();
    int depth = 0;
    int from = call.indexOf('(') + 1;
    for (int i = from; i < call.length() && depth >= 0; i++) {
      char letter = call.charAt(i);
      boolean ofArrow = letter == '>' && i > 0 && "=-".indexOf(call.charAt(i - 1)) >= 0;
      depth += letter == '(' || letter == '<' ? 1 : 0;
      depth -= letter == ')' || (letter == '>' && !ofArrow) ? 1 : 0;
      if (i > from && (depth < 0 || (depth == 0 && letter == ','))) {
        arguments.add(argument(call.substring(from, i).strip()));
        from = i + 1;
      }
    }
    String result = arrow < 0 ? "" : signature.substring(arrow + 2).strip();
    return object(
        "arguments", arguments, "returnType", result, "description", "", "signature", signature);
  }

  private static Object argument(String text) {
    String plain = text.replace("...", "").replace("…", "").strip();
    int blank = plain.indexOf(' ');
    var argument = object("name", plain.substring(0, Math.max(blank, 0)));
    argument.put("type", plain.substring(blank + 1));
    argument.put("description", "");
    argument.put("isVariadic", !plain.equals(text));
    return argument;
  }

  private static Map<String, @Nullable Object> properties(Answer.PropertyList list) {
    List<Map<String, @Nullable Object>> properties = named(list.properties());
    properties.forEach(each -> each.put("scope", "KSQL"));
    var entity = entity("properties", "properties", properties);
    entity.put("overwrittenProperties", list.overridden());
    entity.put(
        "defaultProperties",
        list.properties().keySet().stream().filter(it -> !list.overridden().contains(it)).toList());
    return entity;
  }

  private static List<Map<String, @Nullable Object>> named(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each -> object("name", each.getKey(), "value", each.getValue()))
        .toList();
  }

  private static Map<String, @Nullable Object> entity(String type, String field, Object value) {
    return object("@type", type, field, value);
  }

  private static <T> List<Object> all(List<T> all, Function<T, Object> form) {
    return all.stream().map(form).toList();
  }
}
