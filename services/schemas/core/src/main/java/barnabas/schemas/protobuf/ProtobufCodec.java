package barnabas.schemas.protobuf;

import barnabas.schemas.format.FieldType;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.JsonText;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.PayloadLimits;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The payloads of one message type. Their JSON follows the proto3 mapping, with the declared names
/// of fields, and includes fields that have their type's zero value.
public final class ProtobufCodec implements PayloadCodec {
  private final Descriptor message;
  private final List<Integer> indexes;
  private final MessageTypes types;
  private final List<ProtobufCodec> nested;
  private final PayloadLimits limits;

  private ProtobufCodec(Descriptor message, List<Integer> indexes, MessageTypes types) {
    this.message = message;
    this.indexes = indexes;
    this.types = types;
    this.nested = of(message.getNestedTypes(), indexes, types);
    this.limits = PayloadLimits.WIDEST;
  }

  private ProtobufCodec(ProtobufCodec codec, PayloadLimits limits) {
    this.message = codec.message;
    this.indexes = codec.indexes;
    this.types = codec.types;
    this.nested = codec.nested;
    this.limits = limits;
  }

  /// The codecs of a file's top-level messages.
  static List<ProtobufCodec> of(FileDescriptor file) {
    return of(file.getMessageTypes(), List.of(), new MessageTypes(file));
  }

  public Descriptor message() {
    return message;
  }

  /// The types that an `Any` can hold: those of the schema and its imports.
  public TypeRegistry anyTypes() {
    return types.registry();
  }

  /// @throws InvalidPayloadException if the payload does not match the schema
  public DynamicMessage read(ByteBuffer payload) {
    validate(payload);
    try {
      return DynamicMessage.parseFrom(message, CodedInputStream.newInstance(payload.slice()));
    } catch (IOException e) {
      throw new InvalidPayloadException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String recordName() {
    return message.getFullName();
  }

  @Override
  public PayloadCodec with(PayloadLimits other) {
    return new ProtobufCodec(this, other);
  }

  @Override
  public byte[] messageIndexes() {
    if (indexes.equals(List.of(0))) {
      return new byte[1];
    }
    ByteString.Output bytes = ByteString.newOutput();
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes, 0);
      out.writeSInt32NoTag(indexes.size());
      for (int index : indexes) {
        out.writeSInt32NoTag(index);
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteString().toByteArray();
  }

  @Override
  public FieldType fieldType(String name) {
    FieldDescriptor field = types.jsonField(message, name);
    return field == null
        ? new FieldType.Other()
        : switch (StrictJson.unwrapped(field).getJavaType()) {
          case STRING, BYTE_STRING -> new FieldType.Text(false);
          case INT, LONG -> new FieldType.Numeric(0);
          case FLOAT, DOUBLE -> new FieldType.Numeric(Integer.MAX_VALUE);
          case BOOLEAN, ENUM, MESSAGE -> new FieldType.Other();
        };
  }

  /// Accepts well-formed fields that the message does not declare, as Protobuf's parsers do.
  @Override
  public void validate(ByteBuffer payload) {
    new WireValidator(payload, types, limits).validate(message);
  }

  @Override
  public String toJson(ByteBuffer payload) {
    DynamicMessage value = read(payload);
    JsonFormat.Printer printer =
        JsonFormat.printer()
            .usingTypeRegistry(types.registry())
            .preservingProtoFieldNames()
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();
    try {
      return JsonText.print(limits, out -> printer.appendTo(value, out));
    } catch (IllegalArgumentException | IllegalStateException e) {
      // Such as a Timestamp after the year 9999.
      throw new InvalidPayloadException("the payload has no JSON form: " + e.getMessage());
    }
  }

  @Override
  public byte[] fromJson(String json) {
    JsonNode tree = new StrictJson(types).prepare(message, JsonText.readPayload(json));
    DynamicMessage.Builder builder = DynamicMessage.newBuilder(message);
    InvalidPayloadException refusal = merge(tree, builder);
    if (refusal != null) {
      throw locate(tree, message, refusal);
    }
    byte[] payload = builder.buildPartial().toByteArray();
    validate(ByteBuffer.wrap(payload));
    return payload;
  }

  /// The codecs of the messages that are declared within this one.
  List<ProtobufCodec> nested() {
    return nested;
  }

  private static List<ProtobufCodec> of(
      List<Descriptor> messages, List<Integer> parent, MessageTypes types) {
    List<ProtobufCodec> codecs = new ArrayList<>();
    for (Descriptor message : messages) {
      List<Integer> indexes = new ArrayList<>(parent);
      indexes.add(codecs.size());
      codecs.add(new ProtobufCodec(message, indexes, types));
    }
    return List.copyOf(codecs);
  }

  /// @return null on success
  private @Nullable InvalidPayloadException merge(JsonNode json, DynamicMessage.Builder builder) {
    try {
      JsonFormat.parser().usingTypeRegistry(types.registry()).merge(json.toString(), builder);
      return null;
    } catch (InvalidProtocolBufferException e) {
      return new InvalidPayloadException(String.valueOf(e.getMessage()));
    }
  }

  /// Finds the field at fault by converting each on its own, since the library does not name it.
  private InvalidPayloadException locate(
      JsonNode json, Descriptor type, InvalidPayloadException whole) {
    if (type.getFullName().startsWith("google.protobuf.")) {
      return whole;
    }
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      String name = member.getKey();
      JsonNode value = member.getValue();
      InvalidPayloadException refusal =
          merge(
              JsonNodeFactory.instance.objectNode().set(name, value),
              DynamicMessage.newBuilder(type));
      if (refusal != null) {
        return type.getFields().stream()
            .filter(field -> name.equals(field.getName()) || name.equals(field.getJsonName()))
            .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField())
            .findFirst()
            .map(field -> locateWithin(value, field.getMessageType(), refusal))
            .orElse(refusal)
            .within(name);
      }
    }
    return whole;
  }

  private InvalidPayloadException locateWithin(
      JsonNode value, Descriptor type, InvalidPayloadException whole) {
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      InvalidPayloadException refusal = merge(value.get(i), DynamicMessage.newBuilder(type));
      if (refusal != null) {
        return locate(value.get(i), type, refusal).within("[" + i + "]");
      }
    }
    return locate(value, type, whole);
  }
}
