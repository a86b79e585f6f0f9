package barnabas.sql.syntax;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Types;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses a data type. PostgreSQL's names for the same types are accepted too.
///
/// @param named the types defined by CREATE TYPE
record TypeParser(Tokens tokens, Map<String, SqlType> named) {

  SqlType type() {
    SqlType type = tokens.nested(this::read);
    Types.requireBounded(type);
    return type;
  }

  private SqlType read() {
    if (tokens.accept("ARRAY", "<")) {
      var array = new SqlType.ArrayOf(type());
      tokens.expect(">");
      return array;
    } else if (tokens.accept("MAP", "<")) {
      SqlType key = type();
      tokens.expect(",");
      var map = new SqlType.MapOf(key, type());
      tokens.expect(">");
      return map;
    } else if (tokens.accept("STRUCT", "<>")) {
      return new SqlType.Struct(List.of());
    } else if (tokens.accept("STRUCT", "<")) {
      List<Field> fields = tokens.listUntil(">", () -> new Field(tokens.name(), type()));
      if (fields.stream().map(Field::name).distinct().count() < fields.size()) {
        throw SqlRefusal.invalid("A STRUCT has two fields of the same name.");
      }
      return new SqlType.Struct(fields);
    } else if (tokens.accept("DECIMAL", "(") || tokens.accept("NUMERIC", "(")) {
      var decimal = new SqlType.Decimal(tokens.count(), tokens.accept(",") ? tokens.count() : 0);
      tokens.expect(")");
      return decimal;
    } else if (tokens.accept("DOUBLE", "PRECISION")) {
      return Simple.DOUBLE;
    } else if (tokens.accept("VARCHAR", "(")) {
      if (!tokens.accept("STRING")) {
        tokens.count();
      }
      tokens.expect(")");
      return Simple.STRING;
    } else if (!tokens.seesName()) {
      throw tokens.expected("a type");
    }
    return byName(tokens.name());
  }

  private SqlType byName(String name) {
    SqlType type = named.getOrDefault(name, builtIn(name));
    if (type == null) {
      throw name.equals("DECIMAL")
          ? SqlRefusal.invalid("DECIMAL needs a precision and a scale, as in DECIMAL(10, 2).")
          : SqlRefusal.unknown(SqlRefusal.Missing.OTHER, "Cannot resolve unknown type: " + name);
    } else if (named.containsKey(name)) {
      tokens.expand(Types.requireBounded(type));
    }
    return type;
  }

  static @Nullable SqlType builtIn(String name) {
    return switch (name) {
      case "BOOLEAN", "BOOL" -> Simple.BOOLEAN;
      case "INT", "INTEGER", "INT4", "INT2", "SMALLINT" -> Simple.INTEGER;
      case "BIGINT", "INT8" -> Simple.BIGINT;
      case "DOUBLE", "FLOAT", "FLOAT8", "FLOAT4", "REAL", "NUMERIC" -> Simple.DOUBLE;
      case "STRING", "VARCHAR", "TEXT" -> Simple.STRING;
      case "BYTES", "BYTEA" -> Simple.BYTES;
      case "TIMESTAMP", "TIMESTAMPTZ" -> Simple.TIMESTAMP;
      case "DATE" -> Simple.DATE;
      case "TIME" -> Simple.TIME;
      default -> null;
    };
  }
}
