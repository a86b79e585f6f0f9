package barnabas.schemas.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;
import org.jspecify.annotations.Nullable;

/// Converts a generic datum to plain JSON. It differs from Avro's JSON encoding in that it names a
/// union's branch only where [JsonToDatum] needs the name, and in its logical types.
final class DatumToJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private DatumToJson() {}

  static JsonNode convert(Schema schema, @Nullable Object datum) {
    if (datum == null) {
      return NODES.nullNode();
    }
    return switch (schema.getType()) {
      case NULL -> NODES.nullNode();
      case BOOLEAN -> NODES.booleanNode((Boolean) datum);
      case INT, LONG -> integer(schema, ((Number) datum).longValue());
      case FLOAT, DOUBLE -> fraction((Number) datum);
      case STRING, ENUM -> string(schema, datum.toString());
      case BYTES -> bytes(schema, ((ByteBuffer) datum).array());
      case FIXED -> bytes(schema, ((GenericFixed) datum).bytes());
      case UNION -> union(schema, datum);
      case ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        ((List<?>) datum).forEach(item -> array.add(convert(schema.getElementType(), item)));
        yield array;
      }
      case MAP -> {
        ObjectNode object = NODES.objectNode();
        ((Map<?, ?>) datum)
            .forEach(
                (key, value) -> object.set((String) key, convert(schema.getValueType(), value)));
        yield object;
      }
      case RECORD -> {
        ObjectNode object = NODES.objectNode();
        GenericRecord record = (GenericRecord) datum;
        for (Schema.Field field : schema.getFields()) {
          object.set(field.name(), convert(field.schema(), record.get(field.pos())));
        }
        yield object;
      }
    };
  }

  /// The kind of JSON value that a type usually becomes.
  static JsonNodeType usualKind(Schema schema) {
    return switch (schema.getType()) {
      case NULL -> JsonNodeType.NULL;
      case BOOLEAN -> JsonNodeType.BOOLEAN;
      case INT, LONG, FLOAT, DOUBLE ->
          LogicalValues.time(schema) == null ? JsonNodeType.NUMBER : JsonNodeType.STRING;
      case STRING, ENUM, BYTES, FIXED ->
          LogicalBytes.of(schema) instanceof LogicalBytes logical
              ? logical.kind()
              : JsonNodeType.STRING;
      case ARRAY -> JsonNodeType.ARRAY;
      case MAP, RECORD, UNION -> JsonNodeType.OBJECT;
    };
  }

  private static JsonNode union(Schema union, Object datum) {
    Schema branch = union.getTypes().get(GenericData.get().resolveUnion(union, datum));
    JsonNode value = convert(branch, datum);
    JsonNodeType kind = value.getNodeType();
    boolean ambiguous =
        usualKind(branch) != kind
            || union.getTypes().stream().filter(each -> usualKind(each) == kind).limit(2).count()
                > 1
            || JsonToDatum.namedBranch(union, value) != null;
    return ambiguous ? NODES.objectNode().set(branch.getFullName(), value) : value;
  }

  private static JsonNode integer(Schema schema, long value) {
    LogicalValues.Time time = LogicalValues.time(schema);
    if (time == null) {
      return NODES.numberNode(value);
    }
    String text = time.format(value);
    return text == null ? NODES.objectNode().put(JsonToDatum.RAW, value) : NODES.textNode(text);
  }

  private static JsonNode fraction(Number value) {
    if (!Double.isFinite(value.doubleValue())) {
      return NODES.textNode(value.toString());
    }
    return value instanceof Float single
        ? NODES.numberNode(single)
        : NODES.numberNode(value.doubleValue());
  }

  private static JsonNode bytes(Schema schema, byte[] bytes) {
    LogicalBytes logical = LogicalBytes.of(schema);
    if (logical == null) {
      return NODES.textNode(new String(bytes, ISO_8859_1));
    }
    JsonNode value = logical.format(bytes);
    return value == null ? raw(new String(bytes, ISO_8859_1)) : value;
  }

  private static JsonNode string(Schema schema, String text) {
    return LogicalValues.isInvalidUuid(schema, text) ? raw(text) : NODES.textNode(text);
  }

  private static JsonNode raw(String text) {
    return NODES.objectNode().put(JsonToDatum.RAW, text);
  }
}
