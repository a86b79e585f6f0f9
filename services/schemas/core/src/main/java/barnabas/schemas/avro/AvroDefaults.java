package barnabas.schemas.avro;

import barnabas.schemas.format.Budget;
import barnabas.schemas.format.Limits;
import com.fasterxml.jackson.databind.JsonNode;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;

/// Checks the defaults of fields against their types. The library's check takes any symbol for an
/// enum, and does not end for a default that needs itself.
record AvroDefaults(Budget budget) {
  /// Whether a reader gets a value from the field's default. That of a union may have any branch's
  /// type, as since Avro 1.12.
  boolean hasValidDefault(Schema.Field field) {
    return hasValidDefault(field, 1);
  }

  private boolean hasValidDefault(Schema.Field field, int depth) {
    return field.hasDefaultValue() && matches(field.schema(), Accessor.defaultValue(field), depth);
  }

  private boolean matches(Schema type, JsonNode json, int depth) {
    budget.spend(1);
    if (depth > Limits.PAYLOAD_DEPTH_MAX) {
      return false;
    }
    return switch (type.getType()) {
      case NULL -> json.isNull();
      case BOOLEAN -> json.isBoolean();
      case INT -> json.isIntegralNumber() && json.canConvertToInt();
      case LONG -> json.isIntegralNumber() && json.canConvertToLong();
      case FLOAT, DOUBLE -> json.isNumber();
      case STRING, BYTES, FIXED -> json.isTextual();
      case ENUM -> json.isTextual() && type.hasEnumSymbol(json.textValue());
      case UNION -> type.getTypes().stream().anyMatch(each -> matches(each, json, depth + 1));
      case ARRAY -> json.isArray() && allMatch(type.getElementType(), json, depth + 1);
      case MAP -> json.isObject() && allMatch(type.getValueType(), json, depth + 1);
      case RECORD -> json.isObject() && fieldsMatch(type, json, depth + 1);
    };
  }

  private boolean allMatch(Schema type, JsonNode values, int depth) {
    return values.valueStream().allMatch(each -> matches(type, each, depth));
  }

  private boolean fieldsMatch(Schema record, JsonNode json, int depth) {
    for (Schema.Field field : record.getFields()) {
      JsonNode given = json.get(field.name());
      if (given == null ? !hasValidDefault(field, depth) : !matches(field.schema(), given, depth)) {
        return false;
      }
    }
    return true;
  }
}
