package barnabas.schemas.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.util.List;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Prints a message in Protobuf's JSON mapping. A well-known type for whose value that mapping has
/// no form is printed as an ordinary message: an `Any` of an unknown type, or a `Value` with NaN.
final class ProtobufJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final JsonFormat.Printer printer;

  ProtobufJson(TypeRegistry types) {
    printer =
        JsonFormat.printer()
            .usingTypeRegistry(types)
            .preservingProtoFieldNames()
            .omittingInsignificantWhitespace();
  }

  /// @throws DataException if the message has an invalid `Timestamp`
  String print(Object datum) {
    var message = (Message) datum;
    return standard(message) instanceof String json ? json : fields(message).toString();
  }

  /// Null if the mapping has no form for a part of the message.
  private @Nullable String standard(Message message) {
    try {
      return printer.print(message);
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      if (message.getDescriptorForType().getFullName().equals(ProtobufMapper.TIMESTAMP)) {
        throw new DataException("not a valid time: " + e.getMessage(), e);
      }
      return null;
    }
  }

  private ObjectNode fields(Message message) {
    ObjectNode object = NODES.objectNode();
    message.getAllFields().forEach((key, value) -> object.set(key.getName(), field(key, value)));
    return object;
  }

  private JsonNode field(FieldDescriptor field, Object value) {
    if (field.isMapField()) {
      List<FieldDescriptor> parts = field.getMessageType().getFields();
      ObjectNode map = NODES.objectNode();
      for (Object each : (List<?>) value) {
        var entry = (Message) each;
        map.set(
            single(parts.get(0), entry.getField(parts.get(0))).asText(),
            single(parts.get(1), entry.getField(parts.get(1))));
      }
      return map;
    } else if (field.isRepeated()) {
      ArrayNode array = NODES.arrayNode();
      ((List<?>) value).forEach(each -> array.add(single(field, each)));
      return array;
    }
    return single(field, value);
  }

  private JsonNode single(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case INT32, SINT32, SFIXED32 -> NODES.numberNode((int) value);
      case UINT32, FIXED32 -> NODES.numberNode(Integer.toUnsignedLong((int) value));
      case INT64, SINT64, SFIXED64, STRING -> NODES.textNode(value.toString());
      case UINT64, FIXED64 -> NODES.textNode(Long.toUnsignedString((long) value));
      case FLOAT -> NODES.numberNode((float) value);
      case DOUBLE -> NODES.numberNode((double) value);
      case BOOL -> NODES.booleanNode((boolean) value);
      case BYTES -> NODES.binaryNode(((ByteString) value).toByteArray());
      case ENUM -> enumeration((EnumValueDescriptor) value);
      case MESSAGE, GROUP -> message((Message) value);
    };
  }

  private static JsonNode enumeration(EnumValueDescriptor value) {
    if (value.getType().getFullName().equals("google.protobuf.NullValue")) {
      return NODES.nullNode();
    }
    // An unknown number has no index.
    return value.getIndex() < 0
        ? NODES.numberNode(value.getNumber())
        : NODES.textNode(value.getName());
  }

  /// Only well-known types have forms of their own. An attempt for each message would print a deep
  /// one once for each level.
  private JsonNode message(Message message) {
    return message.getDescriptorForType().getFullName().startsWith("google.protobuf.")
            && standard(message) instanceof String json
        ? NODES.rawValueNode(new RawValue(json))
        : fields(message);
  }
}
