package barnabas.schemas.protobuf;

import static barnabas.schemas.format.InvalidPayloadException.mismatch;

import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.PlainValues;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.time.DateTimeException;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Map;

/// Prepares JSON for the library's parser, which would silently change some values: February 30 to
/// a day in March, `n/a` to two bytes, and -0.0 to 0.0. All other checks are left to that parser.
record StrictJson(MessageTypes types) {
  /// The parser reads a double as a `BigDecimal`, which has no negative zero. This rounds to it.
  private static final JsonNode NEGATIVE_ZERO = new TextNode("-1e-400");

  /// The value's field for a wrapper such as `DoubleValue`, and else the field itself.
  static FieldDescriptor unwrapped(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            && field.getMessageType().getFile().getName().equals("google/protobuf/wrappers.proto")
            && field.getMessageType().findFieldByName("value") instanceof FieldDescriptor value
        ? value
        : field;
  }

  /// Changes the tree in place.
  ///
  /// @return the tree, or the text that replaces a timestamp's
  /// @throws InvalidPayloadException if the parser would store another value than the given one
  JsonNode prepare(Descriptor message, JsonNode json) {
    switch (message.getFullName()) {
      case "google.protobuf.Timestamp" -> {
        return timestamp(json);
      }
      case "google.protobuf.Struct", "google.protobuf.Value", "google.protobuf.ListValue" -> {}
      case "google.protobuf.Any" -> {
        String url = json.path("@type").asText();
        if (types.registry().find(url.substring(url.lastIndexOf('/') + 1))
            instanceof Descriptor held) {
          if (!held.getFullName().startsWith("google.protobuf.")) {
            return prepare(held, json);
          } else if (json instanceof ObjectNode any && any.has("value")) {
            any.set("value", prepare(held, any.get("value")));
          }
        }
      }
      default -> {
        for (Map.Entry<String, JsonNode> member : json.properties()) {
          if (types.jsonField(message, member.getKey()) instanceof FieldDescriptor field) {
            member.setValue(prepared(field, member.getValue(), member.getKey()));
          }
        }
      }
    }
    return json;
  }

  private JsonNode prepared(FieldDescriptor field, JsonNode json, String name) {
    try {
      if (field.isMapField()) {
        FieldDescriptor values = field.getMessageType().getFields().getLast();
        json.properties()
            .forEach(
                entry ->
                    entry.setValue(prepared(values, entry.getValue(), "[" + entry.getKey() + "]")));
      } else if (json instanceof ArrayNode items) {
        for (int i = 0; i < items.size(); i++) {
          items.set(i, prepared(field, items.get(i), "[" + i + "]"));
        }
      } else if (!json.isNull()) {
        return single(unwrapped(field), json);
      }
      return json;
    } catch (InvalidPayloadException e) {
      throw e.within(name);
    }
  }

  private JsonNode single(FieldDescriptor field, JsonNode json) {
    switch (field.getJavaType()) {
      case MESSAGE -> {
        return prepare(field.getMessageType(), json);
      }
      case BYTE_STRING -> checkBase64(json);
      case DOUBLE -> {
        return json.asText().equals("-0.0") ? NEGATIVE_ZERO : json;
      }
      case INT, LONG, FLOAT, BOOLEAN, STRING, ENUM -> {}
    }
    return json;
  }

  private static JsonNode timestamp(JsonNode json) {
    try {
      if (PlainValues.isCount(json.asText())) {
        throw new DateTimeException("a count has no unit");
      }
      return new TextNode(PlainValues.timestamp(json.asText(), ZoneOffset.UTC).toString());
    } catch (DateTimeException _) {
      throw mismatch("a time such as \"1970-01-01T00:00:00Z\"", json);
    }
  }

  /// Both alphabets are allowed, with or without padding. No encoder sets the unused bits.
  private static void checkBase64(JsonNode json) {
    String text = json.asText().replace('-', '+').replace('_', '/');
    try {
      if (!json.isTextual()
          || !Base64.getEncoder()
              .encodeToString(Base64.getDecoder().decode(text))
              .startsWith(text)) {
        throw mismatch("bytes in Base64", json);
      }
    } catch (IllegalArgumentException _) {
      throw mismatch("bytes in Base64", json);
    }
  }
}
