package barnabas.schemas.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.schemas.format.JsonText;
import barnabas.schemas.json.JsonSchema;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema.Type;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Maps a JSON Schema. A datum is made of maps, lists, strings, numbers and booleans.
final class JsonMapper {
  static final String UNION = "io.confluent.connect.json.OneOf";
  static final String INDEX = "connect.index";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int PARTS_MAX = 100;

  private final Nesting nesting = new Nesting();
  private final JsonSchema schema;
  private final Set<DataOption> options;

  /// An alternative of a union.
  private record Branch(JsonNode node, String type, Set<String> properties) {
    boolean hasTypeOf(Object datum) {
      return switch (type) {
        case "boolean" -> datum instanceof Boolean;
        case "string" -> datum instanceof String;
        case "integer" -> datum instanceof Integer || datum instanceof Long;
        case "number" -> datum instanceof Number;
        case "array" -> datum instanceof Collection;
        case "object" -> datum instanceof Map;
        default -> true;
      };
    }

    /// A score: the number of matching properties, or 1 if only an integer keeps all digits.
    long fit(Object datum) {
      if (datum instanceof Long whole && (whole > 1L << 53 || whole < -(1L << 53))) {
        return type.equals("integer") ? 1 : 0;
      }
      return datum instanceof Map<?, ?> map
          ? properties.stream().filter(map::containsKey).count()
          : 0;
    }
  }

  private JsonMapper(JsonSchema schema, Set<DataOption> options) {
    this.schema = schema;
    this.options = options;
  }

  static DataCodec codec(JsonSchema schema, Set<DataOption> options) {
    return new DataCodec(
        new JsonMapper(schema, options).map(schema.document()),
        payload -> {
          String text = UTF_8.decode(payload.duplicate()).toString();
          if (options.contains(DataOption.REPORT_LOSSES) && !UTF_8.encode(text).equals(payload)) {
            throw new DataException("the payload is not UTF-8");
          }
          return parse(text);
        },
        datum -> print(datum).getBytes(UTF_8));
  }

  private Mapping map(JsonNode node) {
    return nesting.expand(node, () -> expand(node), JsonMapper::text);
  }

  private Mapping expand(JsonNode node) {
    JsonNode target = schema.target(node);
    if (target != null && !node.has("properties")) {
      return map(target);
    }
    List<JsonNode> alternatives = alternatives(node);
    if (!alternatives.isEmpty()) {
      return withDefault(union(alternatives), node);
    } else if (node.path("allOf").size() == 1 && !node.has("properties")) {
      return map(node.path("allOf").get(0));
    }
    Mapping mapping = plain(node);
    if (DataCodec.JSON_TEXT.equals(mapping.builder().name())) {
      return mapping;
    } else if (node.has("description")) {
      mapping.builder().doc(node.path("description").asText());
    }
    return withDefault(mapping.annotated(node).named(node.path("title").asText(null)), node);
  }

  private Mapping plain(JsonNode node) {
    String refined = node.path("connect.type").asText();
    if (refined.equals("bytes")) {
      return bytes(node);
    }
    return switch (type(node)) {
      case "boolean" -> Mapping.primitive(Type.BOOLEAN);
      case "string" ->
          node.path("enum").valueStream().anyMatch(JsonNode::isNull)
              ? Mapping.primitive(Type.STRING).optional()
              : Mapping.primitive(Type.STRING);
      case "integer" ->
          Mapping.primitive(
              switch (refined) {
                case "int8" -> Type.INT8;
                case "int16" -> Type.INT16;
                case "int32" -> Type.INT32;
                default -> Type.INT64;
              });
      case "number" ->
          (options.contains(DataOption.EXACT_NUMBERS) && refined.isEmpty()
                  ? Mapping.digits(Type.FLOAT64)
                  : Mapping.primitive(refined.equals("float32") ? Type.FLOAT32 : Type.FLOAT64))
              .encoded(datum -> datum, JsonMapper::finite);
      case "array" ->
          refined.equals("map")
              ? entries(node.path("items").path("properties"))
              : Mapping.array(node.has("prefixItems") ? text() : map(node.path("items")));
      case "object" -> object(node);
      default -> text();
    };
  }

  /// The first type that a schema or a part of it names, or that its keywords imply.
  private String type(JsonNode node) {
    for (JsonNode part : withAllOf(node)) {
      JsonNode symbols = part.path("enum");
      if (part.path("type").isTextual()) {
        return part.path("type").asText();
      } else if (part.has("properties")) {
        return "object";
      } else if (part.path("const").isTextual()
          || (symbols.isArray()
              && symbols.valueStream().allMatch(it -> it.isTextual() || it.isNull()))) {
        return "string";
      }
    }
    return "";
  }

  /// A Decimal may be a number, whichever type its schema names.
  private Mapping bytes(JsonNode node) {
    boolean decimal = node.path("title").asText().equals(Decimal.LOGICAL_NAME);
    int scale = node.path("connect.parameters").path(Decimal.SCALE_FIELD).asInt();
    boolean numeric = decimal && type(node).equals("number");
    return Mapping.primitive(Type.BYTES)
        .encoded(
            datum -> {
              try {
                return decimal && datum instanceof Number number
                    ? Mapping.unscaled(new BigDecimal(number.toString()), scale)
                    : Base64.getDecoder().decode(Mapping.as(String.class, datum));
              } catch (IllegalArgumentException e) {
                throw new DataException("expected Base64", e);
              }
            },
            bytes ->
                numeric
                    ? new BigDecimal(new BigInteger((byte[]) bytes), scale)
                    : Base64.getEncoder().encodeToString((byte[]) bytes));
  }

  private static Object finite(Object number) {
    if (!(number instanceof BigDecimal) && !Double.isFinite(((Number) number).doubleValue())) {
      throw new DataException(number + " is not possible in JSON");
    }
    return number;
  }

  private Mapping entries(JsonNode entry) {
    return Mapping.entries(
        map(entry.path("key")),
        map(entry.path("value")),
        (datum, index) -> Mapping.as(Map.class, datum).get(index == 0 ? "key" : "value"),
        (key, value) -> {
          Map<String, @Nullable Object> datum = new LinkedHashMap<>();
          datum.put("key", key);
          datum.put("value", value);
          return datum;
        });
  }

  /// A property may be missing unless it is required, or is a field of a Connect schema.
  @SuppressWarnings({"unchecked", "rawtypes"})
  private Mapping object(JsonNode node) {
    Map<String, JsonNode> properties = properties(node);
    Set<String> required = new HashSet<>();
    for (JsonNode part : withAllOf(node)) {
      part.path("required").forEach(name -> required.add(name.asText()));
    }
    JsonNode values = node.path("additionalProperties");
    if (properties.isEmpty() && (values.isObject() || !node.has("properties"))) {
      return values.isObject() ? Mapping.map(Mapping.primitive(Type.STRING), map(values)) : text();
    }
    List<Map.Entry<String, JsonNode>> ordered = new ArrayList<>(properties.entrySet());
    ordered.sort(
        Comparator.comparing(each -> each.getValue().path(INDEX).asInt(Integer.MAX_VALUE)));
    List<Member<Map>> members = new ArrayList<>();
    Map<String, @Nullable Object> nulls = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> property : ordered) {
      String name = property.getKey();
      Mapping mapping = map(property.getValue());
      boolean present = required.contains(name) || property.getValue().has(INDEX);
      if (present) {
        nulls.put(name, null);
      }
      members.add(
          new Member<>(
              name,
              present ? mapping : mapping.optional(),
              datum -> datum.get(name),
              (datum, value) -> datum.put(name, value)));
    }
    return Member.struct(Map.class, () -> new LinkedHashMap<>(nulls), members, options)
        .checked(options, datum -> noteUnknown(Mapping.as(Map.class, datum), properties.keySet()));
  }

  private static void noteUnknown(Map<?, ?> object, Set<String> known) {
    object.forEach(
        (name, value) -> {
          if (value != null && !known.contains(name)) {
            ReadReport.noteLoss("the schema lacks the property " + name);
          }
        });
  }

  /// Those of an object, and of the alternatives beside them.
  private Map<String, JsonNode> properties(JsonNode node) {
    Map<String, JsonNode> properties = new LinkedHashMap<>();
    List<JsonNode> parts = withAllOf(node);
    Stream<JsonNode> alternatives =
        parts.stream()
            .flatMap(part -> Stream.of(part.path("oneOf"), part.path("anyOf")))
            .flatMap(JsonNode::valueStream)
            .limit(PARTS_MAX)
            .flatMap(each -> withAllOf(each).stream());
    Stream.concat(parts.stream(), alternatives)
        .forEach(part -> part.path("properties").forEachEntry(properties::putIfAbsent));
    return properties;
  }

  /// A schema and those of its `allOf`, with references followed.
  private List<JsonNode> withAllOf(JsonNode node) {
    List<JsonNode> parts = new ArrayList<>(List.of(node));
    for (int i = 0; i < parts.size() && i < PARTS_MAX; i++) {
      JsonNode target = schema.target(parts.get(i));
      if (target != null) {
        parts.add(target);
      }
      parts.get(i).path("allOf").forEach(parts::add);
    }
    return parts;
  }

  /// Those of `oneOf`, `anyOf` or a list of types. Beside properties, the first two only add
  /// conditions.
  private static List<JsonNode> alternatives(JsonNode node) {
    if (node.path("type").isArray()) {
      List<JsonNode> alternatives = new ArrayList<>();
      for (JsonNode type : node.path("type")) {
        ObjectNode copy = Annotations.NODES.objectNode().setAll((ObjectNode) node);
        alternatives.add(copy.set("type", type));
      }
      return alternatives;
    }
    return node.has("type") || node.has("properties")
        ? List.of()
        : node.path(node.has("oneOf") ? "oneOf" : "anyOf").valueStream().toList();
  }

  private Mapping union(List<JsonNode> all) {
    List<JsonNode> branches = all.stream().filter(each -> !type(each).equals("null")).toList();
    Mapping mapping;
    if (branches.size() <= 1) {
      mapping = branches.isEmpty() ? text() : map(branches.getFirst());
    } else {
      String prefix =
          options.contains(DataOption.PLAIN_UNION_NAMES)
              ? "connect_union_field_"
              : UNION + ".field.";
      Map<String, Mapping> alternatives = new LinkedHashMap<>();
      branches.forEach(branch -> alternatives.put(prefix + alternatives.size(), map(branch)));
      List<Branch> choices = branches.stream().map(this::branch).toList();
      mapping = Member.union(alternatives, datum -> choose(choices, datum)).named(UNION);
    }
    return branches.size() < all.size() ? mapping.optional() : mapping;
  }

  private Branch branch(JsonNode node) {
    return new Branch(node, type(node), properties(node).keySet());
  }

  /// The index of a datum's alternative. Of several with its type, that is a valid one, and then
  /// the one that keeps most of it.
  private int choose(List<Branch> branches, Object datum) {
    List<Branch> typed = branches.stream().filter(each -> each.hasTypeOf(datum)).toList();
    if (typed.size() > 1) {
      JsonNode value = JSON.valueToTree(datum);
      typed = typed.stream().filter(each -> schema.accepts(each.node, value)).toList();
    }
    return typed.stream()
        .max(Comparator.comparingLong(each -> each.fit(datum)))
        .map(branches::indexOf)
        .orElseThrow(() -> new DataException("no alternative matches"));
  }

  private static Mapping withDefault(Mapping mapping, JsonNode node) {
    return mapping.withDefault(datum(node.path("default")));
  }

  /// JSON of any shape.
  private static Mapping text() {
    return new Mapping(
        SchemaBuilder.string().name(DataCodec.JSON_TEXT).optional(),
        (_, datum) -> print(datum),
        value ->
            parse(Mapping.as(String.class, value)) instanceof Object datum
                ? datum
                : Annotations.NODES.nullNode());
  }

  private static @Nullable Object parse(String json) {
    return datum(JsonText.readPayload(json));
  }

  private static @Nullable Object datum(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        node.forEachEntry((name, value) -> members.put(name, datum(value)));
        yield members;
      }
      case ARRAY -> node.valueStream().map(JsonMapper::datum).toList();
      case NUMBER -> node.numberValue();
      case BOOLEAN -> node.booleanValue();
      case STRING -> node.textValue();
      case NULL, MISSING, BINARY, POJO -> null;
    };
  }

  private static String print(@Nullable Object datum) {
    try {
      return JSON.writeValueAsString(datum);
    } catch (JacksonException e) {
      throw new DataException("not possible in JSON: " + e.getOriginalMessage(), e);
    }
  }
}
