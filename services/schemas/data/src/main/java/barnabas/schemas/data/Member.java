package barnabas.schemas.data;

import barnabas.schemas.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/// A field of a struct, and its place in a datum of the class `D`.
///
/// @param getter returns null if the datum has no value for the field
/// @param setter is not called for null
/// @param holdsNull whether a reader can tell null from 0, false or an empty value
record Member<D>(
    String name,
    Mapping mapping,
    Function<D, @Nullable Object> getter,
    BiConsumer<D, Object> setter,
    boolean holdsNull) {

  Member(
      String name,
      Mapping mapping,
      Function<D, @Nullable Object> getter,
      BiConsumer<D, Object> setter) {
    this(name, mapping, getter, setter, true);
  }

  /// @param empty creates a datum without values
  static <D> Mapping struct(
      Class<D> type, Supplier<D> empty, List<Member<D>> members, Set<DataOption> options) {
    SchemaBuilder builder = SchemaBuilder.struct();
    members.forEach(member -> builder.field(member.name, member.mapping.builder().build()));
    boolean counts = options.contains(DataOption.REPORT_LOSSES);
    return new Mapping(
        builder,
        (schema, datum) -> {
          if (counts) {
            ReadReport.countValues(members.size());
          }
          var struct = new Struct(schema);
          for (Field field : schema.fields()) {
            members.get(field.index()).read(Mapping.as(type, datum), field, struct);
          }
          return struct;
        },
        value -> {
          D datum = empty.get();
          members.forEach(member -> member.write(Mapping.as(Struct.class, value), datum, options));
          return datum;
        });
  }

  /// A struct with one field for each alternative. Its datum is that of the field with a value.
  ///
  /// @param chooser the index of a datum's alternative
  static Mapping union(Map<String, Mapping> alternatives, ToIntFunction<Object> chooser) {
    SchemaBuilder builder = SchemaBuilder.struct();
    alternatives.forEach((name, each) -> builder.field(name, each.optional().builder().build()));
    List<Mapping> mappings = List.copyOf(alternatives.values());
    return new Mapping(
        builder,
        (schema, datum) -> {
          Field field = schema.fields().get(chooser.applyAsInt(datum));
          return new Struct(schema)
              .put(field, mappings.get(field.index()).read(field.schema(), datum));
        },
        value -> {
          Struct struct = Mapping.as(Struct.class, value);
          for (Field field : struct.schema().fields()) {
            Object chosen = struct.getWithoutDefault(field.name());
            Mapping named = alternatives.get(field.name());
            if (chosen != null && named != null) {
              return named.writer().apply(chosen);
            } else if (chosen != null && struct.schema().fields().size() == mappings.size()) {
              // A generated schema names its alternatives by their types or positions.
              return mappings.get(field.index()).writer().apply(chosen);
            }
          }
          throw new DataException("none of " + alternatives.keySet() + " has a value");
        });
  }

  /// See [DataCodec#mismatchWith].
  static @Nullable String mismatch(Schema given, Schema target, Set<DataOption> options) {
    if (given.type() != target.type()) {
      return given.type().isPrimitive() && target.type().isPrimitive()
          ? null
          : "it has " + target.type() + ", not " + given.type();
    } else if (given.type() != Schema.Type.STRUCT) {
      return given.type().isPrimitive()
          ? null
          : mismatch(given.valueSchema(), target.valueSchema(), options);
    }
    List<Field> unmatched = new ArrayList<>(given.fields());
    for (Field field : target.fields()) {
      Field source = find(given, field.name(), options);
      unmatched.remove(source);
      boolean required = !field.schema().isOptional() && field.schema().defaultValue() == null;
      String problem =
          source != null
              ? mismatch(source.schema(), field.schema(), options)
              : required ? "it is required, but missing" : null;
      if (problem != null) {
        return "field " + field.name() + ": " + problem;
      }
    }
    return unmatched.isEmpty() ? null : "it has no field " + unmatched.getFirst().name();
  }

  /// A name that Avro and Protobuf allow, or several with dots between them.
  ///
  /// @throws InvalidSchemaException if it is none, and may not be scrubbed
  static String validName(String name, boolean dotted, Set<DataOption> options) {
    String valid =
        dotted
            ? String.join(".", List.of(name.split("\\.", -1)).stream().map(Member::scrub).toList())
            : scrub(name);
    if (!valid.equals(name) && !options.contains(DataOption.SCRUB_NAMES)) {
      throw new InvalidSchemaException(
          "the name '%s' may have only letters, digits and underscores, and no digit first"
              .formatted(name));
    }
    return valid;
  }

  private static String scrub(String name) {
    String plain = name.replaceAll("\\W", "_");
    return plain.isEmpty() || Character.isDigit(plain.charAt(0)) ? "_" + plain : plain;
  }

  private void read(D datum, Field field, Struct struct) {
    try {
      Object value = mapping.read(field.schema(), getter.apply(datum));
      struct.put(field, value == null && !field.schema().isOptional() ? defaultValue() : value);
    } catch (DataException e) {
      throw within(e);
    }
  }

  private void write(Struct struct, D datum, Set<DataOption> options) {
    Field field = find(struct.schema(), name, options);
    boolean optional = mapping.builder().isOptional();
    Object value =
        field == null
            ? defaultValue()
            : optional && options.contains(DataOption.KEEP_NULLS)
                ? struct.getWithoutDefault(field.name())
                : struct.get(field);
    if (value == null
        && field != null
        && !holdsNull
        && options.contains(DataOption.REFUSE_LOST_NULLS)) {
      throw within(
          new DataException(
              "the Protobuf field can't hold null; allow.null.as.empty=true writes 0, false or an empty value"));
    }
    try {
      Object written = mapping.write(value == null && !optional ? defaultValue() : value);
      if (written != null) {
        setter.accept(datum, written);
      }
    } catch (DataException e) {
      throw within(e);
    }
  }

  private static @Nullable Field find(Schema struct, String name, Set<DataOption> options) {
    Field exact = struct.field(name);
    return exact != null || !options.contains(DataOption.SCRUB_NAMES)
        ? exact
        : struct.fields().stream()
            .filter(field -> scrub(field.name()).equals(name))
            .findFirst()
            .orElse(null);
  }

  private @Nullable Object defaultValue() {
    return mapping.builder().defaultValue();
  }

  private DataException within(DataException e) {
    return new DataException("field " + name + ": " + e.getMessage(), e);
  }
}
