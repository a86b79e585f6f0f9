package barnabas.schemas.data;

import static java.util.Objects.requireNonNull;

import barnabas.schemas.protobuf.ProtobufCodec;
import barnabas.schemas.protobuf.ProtobufSchema;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TypeRegistry;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema.Type;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Maps a Protobuf message type. A datum is a value of Protobuf's reflection API. Each field is
/// optional unless it is `required`.
final class ProtobufMapper {
  static final String NAMESPACE = "io.confluent.connect.protobuf";
  static final String UNION = NAMESPACE + ".Union";
  static final String UNNAMED = "ConnectDefault";
  static final String ENTRY = "Entry";
  static final String PRECISION = "precision";
  static final String DECIMAL = "confluent.type.Decimal";
  static final String DATE = "google.type.Date";
  static final String TIME = "google.type.TimeOfDay";
  static final String TIMESTAMP = "google.protobuf.Timestamp";

  private static final Pattern WRAPPER =
      Pattern.compile("google\\.protobuf\\.(U?Int(32|64)|Float|Double|Bool|String|Bytes)Value");

  private final Nesting nesting = new Nesting();
  private final Set<DataOption> options;
  private final ProtobufJson json;

  private ProtobufMapper(Set<DataOption> options, TypeRegistry types) {
    json = new ProtobufJson(types);
    this.options = options;
  }

  static DataCodec codec(ProtobufCodec record, Set<DataOption> options) {
    var mapper = new ProtobufMapper(options, record.anyTypes());
    Descriptor type = record.message();
    return new DataCodec(
        options.contains(DataOption.UNWRAP_RECORDS) && isWrapper(type)
            ? mapper.unwrapped(type, ProtobufSchema.fieldParameters(type.getFields().getFirst()))
            : mapper.message(type, null),
        options.contains(DataOption.REPORT_LOSSES)
            ? ((ProtobufCodec) record.with(ReadReport.LIMITS))::read
            : record::read,
        datum -> ((Message) requireNonNull(datum)).toByteArray());
  }

  /// Null for a field that has presence and is not set.
  static @Nullable Object get(Object message, FieldDescriptor field) {
    var fields = (MessageOrBuilder) message;
    return field.hasPresence() && !fields.hasField(field) ? null : fields.getField(field);
  }

  /// A message with these values in its first fields.
  static Message build(Descriptor type, @Nullable Object... values) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (int i = 0; i < values.length; i++) {
      if (values[i] != null) {
        message.setField(type.getFields().get(i), values[i]);
      }
    }
    return message.buildPartial();
  }

  private Mapping message(Descriptor type, @Nullable String connectName) {
    String own = options.contains(DataOption.FULL_NAMES) ? type.getFullName() : type.getName();
    String name = connectName != null || type.getName().startsWith(UNNAMED) ? connectName : own;
    return nesting.expand(
        type,
        () -> fields(type).named(name),
        () -> Mapping.recursive(type.getFullName(), json::print));
  }

  /// A oneof is a struct in which one field has a value.
  private Mapping fields(Descriptor type) {
    List<Member<MessageOrBuilder>> members = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      OneofDescriptor oneof = field.getRealContainingOneof();
      if (oneof == null) {
        members.add(member(field));
      } else if (oneof.getField(0).equals(field)) {
        members.add(
            new Member<>(
                oneof.getName() + "_" + oneof.getIndex(),
                struct(type, oneof.getFields().stream().map(this::member).toList())
                    .named(UNION + "." + oneof.getName())
                    .optional(),
                message -> message.hasOneof(oneof) ? message : null,
                (message, part) -> ((Message.Builder) message).mergeFrom((Message) part)));
      }
    }
    return struct(type, members).checked(options, ProtobufMapper::noteUnknown);
  }

  private static void noteReplaced(FieldDescriptor field, Object text) {
    if (!field.needsUtf8Check() && text.toString().indexOf(0xFFFD) >= 0) {
      ReadReport.noteLoss("the text of " + field.getName() + " is not UTF-8");
    }
  }

  private static void noteUnknown(Object message) {
    if (!((MessageOrBuilder) message).getUnknownFields().isEmpty()) {
      ReadReport.noteLoss("the message has a field that its schema lacks");
    }
  }

  private Mapping struct(Descriptor type, List<Member<MessageOrBuilder>> members) {
    return Member.struct(
            MessageOrBuilder.class, () -> DynamicMessage.newBuilder(type), members, options)
        .encoded(datum -> datum, builder -> ((Message.Builder) builder).buildPartial());
  }

  private Member<MessageOrBuilder> member(FieldDescriptor field) {
    return new Member<>(
        field.getName(),
        field(field),
        message -> get(message, field),
        (message, datum) -> ((Message.Builder) message).setField(field, datum),
        field.hasPresence());
  }

  private Mapping field(FieldDescriptor field) {
    Mapping mapping;
    if (isMap(field)) {
      Descriptor entry = field.getMessageType();
      List<FieldDescriptor> parts = entry.getFields();
      FieldDescriptor key = parts.get(0);
      mapping =
          nesting.expand(
              entry,
              () ->
                  Mapping.entries(
                      key.hasPresence() || key.isRepeated() ? field(key) : single(key),
                      field(parts.get(1)),
                      (datum, index) ->
                          field.isMapField()
                              ? ((Message) datum).getField(parts.get(index))
                              : get(datum, parts.get(index)),
                      (k, v) -> build(entry, k, v)),
              () -> Mapping.array(Mapping.recursive(entry.getFullName(), json::print)));
    } else {
      mapping = field.isRepeated() ? Mapping.array(single(field)) : single(field);
    }
    return field.isRequired() ? mapping : mapping.optional();
  }

  /// The type of a field's value, or of its elements.
  private Mapping single(FieldDescriptor field) {
    Map<String, String> parameters = ProtobufSchema.fieldParameters(field);
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      return scalar(field, parameters);
    }
    Descriptor type = field.getMessageType();
    Mapping logical =
        ProtobufLogicalTypes.of(type, parameters, options.contains(DataOption.REPORT_LOSSES));
    if (logical != null) {
      return logical;
    }
    return isWrapper(type) && options.contains(DataOption.UNWRAP_FIELDS)
        ? unwrapped(type, parameters)
        : message(type, parameters.get("connect.name"));
  }

  private Mapping unwrapped(Descriptor wrapper, Map<String, String> parameters) {
    FieldDescriptor value = wrapper.getFields().getFirst();
    return (value.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            ? single(value)
            : scalar(value, parameters))
        .encoded(datum -> ((Message) datum).getField(value), datum -> build(wrapper, datum));
  }

  private Mapping scalar(FieldDescriptor field, Map<String, String> given) {
    Map<String, String> parameters = new TreeMap<>(given);
    String refined = String.valueOf(parameters.remove("connect.type"));
    String name = parameters.remove("connect.name");
    Mapping mapping =
        switch (field.getType()) {
          case INT32, SINT32, SFIXED32 ->
              Mapping.primitive(
                      refined.equals("int8")
                          ? Type.INT8
                          : refined.equals("int16") ? Type.INT16 : Type.INT32)
                  .encoded(datum -> datum, number -> ((Number) number).intValue());
          case UINT32, FIXED32 ->
              Mapping.primitive(Type.INT64)
                  .encoded(datum -> Integer.toUnsignedLong((int) datum), ProtobufMapper::unsigned);
          case INT64, SINT64, SFIXED64 -> Mapping.primitive(Type.INT64);
          case UINT64, FIXED64 ->
              options.contains(DataOption.EXACT_NUMBERS)
                  ? Mapping.digits(Type.INT64)
                      .encoded(
                          datum -> new BigInteger(Long.toUnsignedString((long) datum)),
                          ProtobufMapper::notNegative)
                  : options.contains(DataOption.REFUSE_NEGATIVE_UINT64)
                      ? Mapping.primitive(Type.INT64)
                          .encoded(ProtobufMapper::signed, ProtobufMapper::notNegative)
                      : Mapping.primitive(Type.INT64);
          case FLOAT -> Mapping.primitive(Type.FLOAT32);
          case DOUBLE -> Mapping.primitive(Type.FLOAT64);
          case BOOL -> Mapping.primitive(Type.BOOLEAN);
          case STRING ->
              Mapping.primitive(Type.STRING).checked(options, text -> noteReplaced(field, text));
          case BYTES ->
              Mapping.primitive(Type.BYTES)
                  .encoded(
                      datum -> ((ByteString) datum).toByteArray(),
                      bytes -> ByteString.copyFrom((byte[]) bytes));
          case ENUM -> enumeration(field.getEnumType());
          case MESSAGE, GROUP -> throw new IllegalArgumentException(field + " is not a scalar");
        };
    parameters.forEach(mapping.builder()::parameter);
    return mapping.named(name);
  }

  private Mapping enumeration(EnumDescriptor type) {
    boolean numbers = options.contains(DataOption.ENUM_NUMBERS);
    Mapping mapping = Mapping.primitive(numbers ? Type.INT32 : Type.STRING);
    mapping.builder().parameter(NAMESPACE + ".Enum", type.getName());
    for (EnumValueDescriptor each : type.getValues()) {
      mapping.builder().parameter(NAMESPACE + ".Enum." + each.getName(), "" + each.getNumber());
    }
    return mapping.encoded(
        datum -> {
          var value = (EnumValueDescriptor) datum;
          return numbers ? value.getNumber() : value.getName();
        },
        value -> {
          EnumValueDescriptor found =
              numbers ? type.findValueByNumber((int) value) : type.findValueByName((String) value);
          if (found == null) {
            throw new DataException(value + " is not a value of the enum " + type.getName());
          }
          return found;
        });
  }

  private static Object unsigned(Object value) {
    if ((long) value >>> Integer.SIZE != 0) {
      throw new DataException(value + " does not fit an unsigned 32-bit integer");
    }
    return ((Long) value).intValue();
  }

  private static Object signed(Object datum) {
    if ((long) datum < 0) {
      throw new DataException(
          Long.toUnsignedString((long) datum)
              + " does not fit INT64; allow.negative.uint64=true reads it as a negative number");
    }
    return datum;
  }

  private static Object notNegative(Object value) {
    long whole = ((Number) value).longValue();
    if (whole < 0) {
      throw new DataException(value + " does not fit an unsigned 64-bit integer");
    }
    return whole;
  }

  /// A generated schema has entries in place of a `map`, whose keys and values are restricted. A
  /// user's own list of pairs may repeat a key.
  private static boolean isMap(FieldDescriptor field) {
    return field.isRepeated()
        && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && (field.isMapField() || field.getMessageType().getName().contains(UNNAMED))
        && field.getMessageType().getName().endsWith(ENTRY)
        && field.getMessageType().getFields().stream()
            .map(FieldDescriptor::getName)
            .toList()
            .equals(List.of("key", "value"));
  }

  private static boolean isWrapper(Descriptor type) {
    return WRAPPER.matcher(type.getFullName()).matches()
        && type.getFields().size() == 1
        && !type.getFields().getFirst().isRepeated();
  }
}
