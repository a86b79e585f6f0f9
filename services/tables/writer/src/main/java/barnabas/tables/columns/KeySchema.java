package barnabas.tables.columns;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Type;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;

/// The parts of a key's schema that say what its values mean.
///
/// @param name empty without one
/// @param types the same for two fields whose equal values give equal JSON, such as `int` and
///   `long`
public record KeySchema(String name, List<String> fields, List<String> types) {
  static KeySchema of(Schema schema) {
    List<Field> fields =
        schema.type() == Schema.Type.STRUCT ? schema.fields() : List.of(new Field("", 0, schema));
    return new KeySchema(
        requireNonNullElse(schema.name(), ""),
        fields.stream().map(Field::name).toList(),
        fields.stream().map(each -> type(each.schema())).toList());
  }

  @Override
  public String toString() {
    return IntStream.range(0, fields.size())
        .mapToObj(i -> (fields.get(i) + " " + types.get(i)).strip())
        .collect(Collectors.joining(", ", name + "(", ")"));
  }

  private static String type(Schema schema) {
    if (!(Primitives.of(schema) instanceof Column column)) {
      return schema.type().getName();
    }
    Type.TypeID id = column.type().typeId();
    return (id == Type.TypeID.LONG ? Type.TypeID.INTEGER : id).name().toLowerCase(Locale.ROOT);
  }
}
