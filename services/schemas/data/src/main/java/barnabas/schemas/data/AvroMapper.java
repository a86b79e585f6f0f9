package barnabas.schemas.data;

import barnabas.schemas.avro.AvroSchema;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema.Type;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// Maps an Avro schema. A datum is one of Avro's generic API.
final class AvroMapper {
  static final String NAMESPACE = "io.confluent.connect.avro";
  static final String UNION = NAMESPACE + ".Union";
  static final String ENUM = NAMESPACE + ".Enum";
  static final String FIXED_SIZE = "connect.fixed.size";
  static final String MAP_ENTRY = "MapEntry";
  static final String INTERNAL_TYPE = "connect.internal.type";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int DECIMAL_BYTES_MAX = 1_024;

  private final Nesting nesting = new Nesting();
  private final Set<DataOption> options;

  private AvroMapper(Set<DataOption> options) {
    this.options = options;
  }

  static DataCodec codec(AvroSchema schema, Set<DataOption> options) {
    Schema avro = schema.avro();
    var writer = new GenericDatumWriter<@Nullable Object>(avro);
    return new DataCodec(
        new AvroMapper(options).map(avro),
        options.contains(DataOption.REPORT_LOSSES)
            ? payload -> schema.read(payload, ReadReport.LIMITS)
            : schema::read,
        datum -> {
          // The wire format has a record that is only bytes without their length.
          if (avro.getType() == Schema.Type.BYTES) {
            return Mapping.bytes(Objects.requireNonNull(datum));
          }
          var out = new ByteArrayOutputStream(128);
          try {
            writer.write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return out.toByteArray();
        });
  }

  private Mapping map(Schema avro) {
    if (avro.isUnion()) {
      return union(avro);
    }
    return nesting.expand(
        avro,
        () -> annotated(plain(avro), avro),
        () -> Mapping.recursive(avro.getFullName(), datum -> AvroSchema.toJson(avro, datum)));
  }

  private Mapping plain(Schema avro) {
    return switch (avro.getType()) {
      case BOOLEAN -> Mapping.primitive(Type.BOOLEAN);
      case INT ->
          Mapping.primitive(
                  switch (String.valueOf(avro.getProp("connect.type"))) {
                    case "int8" -> Type.INT8;
                    case "int16" -> Type.INT16;
                    default -> Type.INT32;
                  })
              .encoded(datum -> datum, number -> ((Number) number).intValue());
      case LONG -> Mapping.primitive(Type.INT64);
      case FLOAT -> Mapping.primitive(Type.FLOAT32);
      case DOUBLE -> Mapping.primitive(Type.FLOAT64);
      case STRING -> Mapping.primitive(Type.STRING);
      case BYTES ->
          Mapping.primitive(Type.BYTES).encoded(it -> it, it -> ByteBuffer.wrap((byte[]) it));
      case FIXED -> fixed(avro);
      case ENUM -> enumeration(avro);
      case ARRAY -> array(avro.getElementType());
      case MAP -> Mapping.map(Mapping.primitive(Type.STRING), map(avro.getValueType()));
      case RECORD -> record(avro);
      case UNION -> union(avro);
      case NULL ->
          Mapping.primitive(Type.STRING)
              .optional()
              .encoded(
                  it -> it,
                  _ -> {
                    throw new DataException("only null is allowed");
                  });
    };
  }

  private Mapping annotated(Mapping mapping, Schema avro) {
    JsonNode properties = JSON.valueToTree(avro.getObjectProps());
    String doc = properties.path("connect.doc").asText(avro.getDoc());
    if (doc != null) {
      mapping.builder().doc(doc);
    }
    LogicalType logical = avro.getLogicalType();
    if (logical instanceof LogicalTypes.Decimal decimal) {
      mapping.builder().parameter(Decimal.SCALE_FIELD, Integer.toString(decimal.getScale()));
      if (decimal.getPrecision() != DataCodec.DEFAULT_PRECISION) {
        mapping.builder().parameter(DataCodec.PRECISION, Integer.toString(decimal.getPrecision()));
      }
    }
    String logicalName =
        switch (logical == null ? "" : logical.getName()) {
          case "decimal" -> Decimal.LOGICAL_NAME;
          case "date" -> Date.LOGICAL_NAME;
          case "time-millis" -> Time.LOGICAL_NAME;
          case "timestamp-millis" -> Timestamp.LOGICAL_NAME;
          default -> null;
        };
    if (logical != null && logicalName == null && options.contains(DataOption.EXACT_NUMBERS)) {
      mapping.builder().parameter(DataCodec.LOGICAL_TYPE, logical.getName());
    }
    if (logicalName != null && !properties.has("connect.version")) {
      mapping.builder().version(1);
    }
    boolean named =
        (avro.getType() == Schema.Type.RECORD || avro.getType() == Schema.Type.ENUM)
            && !avro.getFullName().startsWith(NAMESPACE + ".ConnectDefault");
    String ownName = properties.path("connect.name").asText(named ? avro.getFullName() : null);
    return mapping.annotated(properties).named(logicalName != null ? logicalName : ownName);
  }

  private static Mapping fixed(Schema avro) {
    int size = avro.getFixedSize();
    boolean signed = avro.getLogicalType() instanceof LogicalTypes.Decimal;
    Mapping mapping = Mapping.primitive(Type.BYTES);
    mapping.builder().parameter(FIXED_SIZE, Integer.toString(size));
    return mapping.encoded(
        datum -> ((GenericFixed) datum).bytes(),
        value -> {
          byte[] bytes = (byte[]) value;
          if (signed ? bytes.length > size || size > DECIMAL_BYTES_MAX : bytes.length != size) {
            throw new DataException(bytes.length + " bytes don't fit a fixed size of " + size);
          }
          var padded = new byte[size];
          Arrays.fill(padded, (byte) (signed && bytes[0] < 0 ? -1 : 0));
          System.arraycopy(bytes, 0, padded, size - bytes.length, bytes.length);
          return new GenericData.Fixed(avro, padded);
        });
  }

  private static Mapping enumeration(Schema avro) {
    Mapping mapping = Mapping.primitive(Type.STRING);
    mapping.builder().parameter(ENUM, avro.getFullName());
    avro.getEnumSymbols().forEach(each -> mapping.builder().parameter(ENUM + "." + each, each));
    return mapping.encoded(
        Object::toString,
        symbol -> {
          if (!avro.hasEnumSymbol((String) symbol)) {
            throw new DataException(symbol + " is not a symbol of the enum " + avro.getName());
          }
          return new GenericData.EnumSymbol(avro, symbol);
        });
  }

  /// A map whose keys are not required strings is an array of entries.
  private Mapping array(Schema element) {
    if (element.getType() != Schema.Type.RECORD
        || element.getFields().size() != 2
        || !(element.getFullName().equals(NAMESPACE + "." + MAP_ENTRY)
            || MAP_ENTRY.equals(element.getProp(INTERNAL_TYPE)))) {
      return Mapping.array(map(element));
    }
    return Mapping.entries(
        map(element.getFields().get(0).schema()),
        map(element.getFields().get(1).schema()),
        (entry, index) -> ((IndexedRecord) entry).get(index),
        (key, value) -> {
          var entry = new GenericData.Record(element);
          entry.put(0, key);
          entry.put(1, value);
          return entry;
        });
  }

  private Mapping record(Schema avro) {
    List<Member<IndexedRecord>> members = new ArrayList<>();
    for (Schema.Field field : avro.getFields()) {
      Mapping mapping = map(field.schema());
      members.add(
          new Member<>(
              field.name(),
              mapping.withDefault(defaultOf(field, mapping)),
              record -> record.get(field.pos()),
              (record, datum) -> record.put(field.pos(), datum)));
    }
    return Member.struct(IndexedRecord.class, () -> new GenericData.Record(avro), members, options);
  }

  /// Null if the default does not match the field's type, or has records: the defaults of their
  /// fields could refer to each other without end.
  private static @Nullable Object defaultOf(Schema.Field field, Mapping mapping) {
    var type =
        mapping.builder().valueSchema() == null
            ? mapping.builder()
            : mapping.builder().valueSchema();
    boolean plain = type.type().isPrimitive() && !DataCodec.JSON_TEXT.equals(type.name());
    if (!field.hasDefaultValue()) {
      return null;
    } else if (!plain) {
      return List.of().equals(field.defaultVal()) ? List.of() : null;
    }
    try {
      return GenericData.get().getDefaultValue(field);
    } catch (AvroRuntimeException _) {
      return null;
    }
  }

  /// A union of several types besides null is a struct in which one field has a value.
  private Mapping union(Schema avro) {
    List<Schema> branches = avro.getTypes().stream().filter(each -> !each.isNullable()).toList();
    Mapping mapping;
    if (branches.size() <= 1) {
      mapping = map(branches.isEmpty() ? Schema.create(Schema.Type.NULL) : branches.getFirst());
    } else {
      Map<String, Mapping> alternatives = new LinkedHashMap<>();
      for (Schema branch : branches) {
        boolean full =
            options.contains(DataOption.FULL_NAMES) || alternatives.containsKey(branch.getName());
        alternatives.put(full ? branch.getFullName() : branch.getName(), map(branch));
      }
      mapping =
          Member.union(
                  alternatives,
                  datum ->
                      branches.indexOf(
                          avro.getTypes().get(GenericData.get().resolveUnion(avro, datum))))
              .named(UNION);
    }
    return avro.isNullable() ? mapping.optional() : mapping;
  }
}
