package barnabas.console.http;

import barnabas.world.Invariant;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Describes the routes as OpenAPI 3.1, from their records. Owned by one thread.
public final class OpenApi {
  private final Map<String, Class<?>> records = new HashMap<>();
  private final Map<String, ObjectNode> schemas = new TreeMap<>();

  private OpenApi() {}

  public static ObjectNode of(Routes routes) {
    var api = new OpenApi();
    ObjectNode root = object().put("openapi", "3.1.0");
    root.putObject("info").put("title", "Barnabas console API").put("version", "1");
    root.putArray("servers").addObject().put("url", ApiHandler.ROOT);
    ArrayNode security = root.putArray("security");
    ObjectNode paths = root.putObject("paths");
    for (Route<?, ?> route : routes.all()) {
      paths
          .withObjectProperty("/" + route.path())
          .set(route.method().toLowerCase(Locale.ROOT), api.operation(route));
    }
    ObjectNode components = root.putObject("components");
    for (String scheme : List.of("basic", "bearer")) {
      security.addObject().putArray(scheme);
      components
          .withObjectProperty("securitySchemes")
          .putObject(scheme)
          .put("type", "http")
          .put("scheme", scheme);
    }
    components.putObject("schemas").setAll(api.schemas);
    return root;
  }

  private ObjectNode operation(Route<?, ?> route) {
    ObjectNode operation = object().put("summary", route.summary());
    operation.put(
        "operationId",
        (route.method().toLowerCase(Locale.ROOT) + "/" + route.path())
            .replaceAll("[{}]", "")
            .replaceAll("\\W", "_"));
    if (route.kind() == Route.Kind.OPEN) {
      operation.putArray("security");
    }
    for (String part : route.path().split("/", -1)) {
      if (part.startsWith("{")) {
        parameter(operation, part.substring(1, part.length() - 1), "path", true)
            .set("schema", typed("string"));
      }
    }
    if (!route.hasBody()) {
      for (RecordComponent field : route.input().getRecordComponents()) {
        boolean required =
            !Binding.isNullable(field.getAnnotatedType()) && field.getType() != boolean.class;
        parameter(operation, field.getName(), "query", required)
            .set("schema", schema(field.getType()));
      }
    } else if (route.input() != Route.None.class) {
      content(operation.putObject("requestBody").put("required", true), route.input());
    }
    ObjectNode responses = operation.putObject("responses");
    content(responses.putObject("200").put("description", "Done."), route.output());
    content(
        responses.putObject("default").put("description", "Refused or failed."),
        ApiHandler.Failure.class);
    return operation;
  }

  private static ObjectNode parameter(
      ObjectNode operation, String name, String in, boolean required) {
    return operation
        .withArrayProperty("parameters")
        .addObject()
        .put("name", name)
        .put("in", in)
        .put("required", required);
  }

  private void content(ObjectNode owner, Class<?> type) {
    boolean stream = type == Route.Download.class;
    owner
        .putObject("content")
        .putObject(stream ? "*/*" : "application/json")
        .set("schema", stream ? typed("string") : schema(type));
  }

  private ObjectNode schema(AnnotatedType type) {
    AnnotatedType element = Binding.elementOf(type);
    ObjectNode schema;
    if (element == null) {
      schema = schema((Class<?>) type.getType());
    } else if (Map.class.isAssignableFrom(
        (Class<?>) ((ParameterizedType) type.getType()).getRawType())) {
      schema = typed("object").set("additionalProperties", schema(element));
    } else {
      schema = typed("array").set("items", schema(element));
    }
    if (!Binding.isNullable(type)) {
      return schema;
    }
    ObjectNode either = object();
    either.putArray("anyOf").add(schema).add(typed("null"));
    return either;
  }

  private ObjectNode schema(Class<?> type) {
    if (type.isRecord()) {
      return reference(type);
    } else if (type.isEnum()) {
      return typed("string").set("enum", Binding.JSON.valueToTree(type.getEnumConstants()));
    }
    return switch (type.getSimpleName()) {
      case "String" -> typed("string");
      case "boolean", "Boolean" -> typed("boolean");
      case "int", "Integer" -> typed("integer").put("format", "int32");
      case "long", "Long" -> typed("integer").put("format", "int64");
      case "double", "Double" -> typed("number");
      case "JsonNode" -> object();
      default -> throw new IllegalArgumentException("the API has no schema for " + type);
    };
  }

  private ObjectNode reference(Class<?> record) {
    String name = record.getSimpleName();
    Class<?> known = records.putIfAbsent(name, record);
    Invariant.check(
        known == null || known == record, "the API's records have distinct names", name);
    if (known == null) {
      ObjectNode schema = typed("object");
      ObjectNode properties = schema.putObject("properties");
      for (RecordComponent field : record.getRecordComponents()) {
        properties.set(field.getName(), schema(field.getAnnotatedType()));
        if (!Binding.isNullable(field.getAnnotatedType())) {
          schema.withArrayProperty("required").add(field.getName());
        }
      }
      schemas.put(name, schema);
    }
    return object().put("$ref", "#/components/schemas/" + name);
  }

  private static ObjectNode typed(String type) {
    return object().put("type", type);
  }

  private static ObjectNode object() {
    return Binding.JSON.createObjectNode();
  }
}
