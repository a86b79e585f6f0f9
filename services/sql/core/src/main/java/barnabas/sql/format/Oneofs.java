package barnabas.sql.format;

import barnabas.schemas.data.DataCodec;
import barnabas.schemas.format.ParsedSchema;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.connect.data.Schema;

/// Checks declared columns against the oneofs of a Protobuf schema. A oneof is a struct whose name
/// ends with its position, so a column that is named after a member would always be NULL.
public final class Oneofs {
  private Oneofs() {}

  /// A schema that has another format, or lacks the message, has nothing to check against.
  ///
  /// @throws SqlRefusal if a column or a field within it is named after a member of a oneof, or
  ///   after a oneof without its position
  public static void requireDeclared(List<Field> columns, ParsedSchema schema, Format format) {
    Schema record;
    try {
      record = Registry.target(schema, format).codec().schema();
    } catch (SqlRefusal _) {
      return;
    }
    check(new SqlType.Struct(columns), record, "Column");
  }

  private static void check(SqlType type, Schema schema, String what) {
    if (type instanceof SqlType.ArrayOf(SqlType element) && schema.type() == Schema.Type.ARRAY) {
      check(element, schema.valueSchema(), "Field");
    } else if (type instanceof SqlType.MapOf map && schema.type() == Schema.Type.MAP) {
      check(map.value(), schema.valueSchema(), "Field");
    } else if (type instanceof SqlType.Struct struct && schema.type() == Schema.Type.STRUCT) {
      for (Field field : struct.fields()) {
        try {
          checkField(field, schema);
        } catch (SqlRefusal reason) {
          throw Scalars.within(what, field, reason);
        }
      }
    }
  }

  private static void checkField(Field field, Schema struct) {
    var match = ConnectTypes.field(struct, field.name());
    if (match != null) {
      check(field.type(), match.schema(), "Field");
      return;
    }
    var withPosition = ConnectTypes.field(struct, field.name() + "_0");
    for (var each : struct.fields()) {
      if (DataCodec.isOneof(each)
          && (each.equals(withPosition)
              || ConnectTypes.field(each.schema(), field.name()) != null)) {
        throw SqlRefusal.invalid(
            "It would always be NULL, since the schema has it in a oneof. Declare %s %s instead, or leave out the columns to have them inferred."
                .formatted(
                    Field.shown(each.name().toUpperCase(Locale.ROOT)),
                    ConnectTypes.sqlType(each.schema(), true)));
      }
    }
  }
}
