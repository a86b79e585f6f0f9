package barnabas.sql.postgres;

import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL types of results and parameters.
enum PgType {
  BOOL(16, 1000, 1, "boolean"),
  BYTEA(17, 1001, -1, "bytea"),
  NAME(19, 1003, 64, "name"),
  INT8(20, 1016, 8, "bigint"),
  INT2(21, 1005, 2, "smallint"),
  INT4(23, 1007, 4, "integer"),
  TEXT(25, 1009, -1, "text"),
  OID(26, 1028, 4, "oid"),
  JSON(114, 199, -1, "json"),
  FLOAT4(700, 1021, 4, "real"),
  FLOAT8(701, 1022, 8, "double precision"),
  UNKNOWN(705, -1, -2, "unknown"),
  BPCHAR(1042, 1014, -1, "character"),
  VARCHAR(1043, 1015, -1, "character varying"),
  DATE(1082, 1182, 4, "date"),
  TIME(1083, 1183, 8, "time without time zone"),
  TIMESTAMP(1114, 1115, 8, "timestamp without time zone"),
  TIMESTAMPTZ(1184, 1185, 8, "timestamp with time zone"),
  NUMERIC(1700, 1231, -1, "numeric"),
  UUID(2950, 2951, 16, "uuid");

  /// PostgreSQL adds the size of a length to each modifier.
  private static final int MODIFIER_BASE = 4;

  final int oid;

  /// Of an array of this type; -1 if there is none.
  final int arrayOid;

  /// Negative if it varies.
  final int bytes;

  /// As the SQL standard calls it.
  final String title;

  PgType(int oid, int arrayOid, int bytes, String title) {
    this.oid = oid;
    this.arrayOid = arrayOid;
    this.bytes = bytes;
    this.title = title;
  }

  static PgType of(SqlType type) {
    return switch (type) {
      case Simple.NULL, Simple.STRING -> TEXT;
      case Simple.BOOLEAN -> BOOL;
      case Simple.INTEGER -> INT4;
      case Simple.BIGINT -> INT8;
      case Simple.DOUBLE -> FLOAT8;
      case Simple.BYTES -> BYTEA;
      case Simple.TIMESTAMP -> TIMESTAMPTZ;
      case Simple.DATE -> DATE;
      case Simple.TIME -> TIME;
      case SqlType.Decimal _ -> NUMERIC;
      case SqlType.ArrayOf _, SqlType.MapOf _, SqlType.Struct _ -> JSON;
    };
  }

  /// The code in `pg_type.typcategory`.
  String category() {
    return switch (this) {
      case BOOL -> "B";
      case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> "D";
      case INT2, INT4, INT8, OID, FLOAT4, FLOAT8, NUMERIC -> "N";
      case NAME, TEXT, BPCHAR, VARCHAR -> "S";
      case BYTEA, JSON, UUID -> "U";
      case UNKNOWN -> "X";
    };
  }

  static @Nullable PgType withOid(long oid) {
    return Stream.of(values()).filter(type -> type.oid == oid).findFirst().orElse(null);
  }

  /// The type of an array's elements; null if the OID is not that of a known array.
  static @Nullable PgType withArrayOid(int oid) {
    return Stream.of(values())
        .filter(type -> oid > 0 && type.arrayOid == oid)
        .findFirst()
        .orElse(null);
  }

  /// @param name in lower case
  static @Nullable PgType named(String name) {
    for (PgType type : values()) {
      if (name.equals(type.shortName()) || name.equals(type.title)) {
        return type;
      }
    }
    return switch (name) {
      case "int" -> INT4;
      case "float", "double" -> FLOAT8;
      case "decimal" -> NUMERIC;
      default -> null;
    };
  }

  /// Precision and scale in one number; -1 for types without them.
  static int modifier(SqlType type) {
    return type instanceof SqlType.Decimal(int precision, int scale)
        ? (precision << 16 | scale) + MODIFIER_BASE
        : -1;
  }

  /// Such as `numeric(10,2)`.
  String title(long modifier) {
    long both = modifier - MODIFIER_BASE;
    return this == NUMERIC && both >= 0
        ? "numeric(" + (both >> 16) + "," + (both & 0xffff) + ")"
        : title;
  }

  /// As `pg_type` calls it.
  String shortName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
