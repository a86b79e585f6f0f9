package barnabas.sql.postgres;

import barnabas.sql.type.Casts;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Converts bound parameters into SQL literals. Only strings keep the client's text, and they are
/// always quoted.
final class Literals {
  private static final int DIGITS_MAX = 1_000;

  private Literals() {}

  /// @param oid a type that is not known counts as text, unless the value is binary
  static String of(int oid, @Nullable ByteBuffer value, boolean binary) {
    PgType type = PgType.withOid(oid);
    if (value == null) {
      return "NULL";
    } else if (type == null && binary) {
      throw new PostgresError(
          PostgresError.UNSUPPORTED,
          "A binary parameter of the type " + oid + " is not supported.");
    } else if (type == null) {
      return string(PostgresConnection.Body.text(value));
    }
    try {
      return fromText(type, binary ? toText(type, value) : PostgresConnection.Body.text(value));
    } catch (IllegalArgumentException | DateTimeException | SqlRefusal _) {
      throw new PostgresError(
          binary ? "22P03" : "22P02", "A parameter is not a valid " + type.title + ".");
    }
  }

  /// A value of a type, with which a statement can be planned before its parameters are known.
  static String sample(int oid) {
    PgType type = PgType.withOid(oid);
    return switch (type) {
      case BOOL -> "TRUE";
      case INT2, INT4, OID -> "1";
      case INT8 -> "4294967296";
      case FLOAT4, FLOAT8, NUMERIC -> fromText(type, "1.5");
      case BYTEA -> fromText(type, "\\x00");
      case TIME -> fromText(type, "00:00");
      case DATE, TIMESTAMP, TIMESTAMPTZ -> fromText(type, "2000-01-01");
      case UNKNOWN -> "'x'";
      // A string that may also be compared with a time.
      case null, default -> "'2000-01-01'";
    };
  }

  /// `${` is taken apart, or the session's variables would be put into the value.
  static String string(String text) {
    String quoted = "'" + text.replace("'", "''") + "'";
    return text.contains("${") ? "CONCAT(" + quoted.replace("${", "$', '{") + ")" : quoted;
  }

  private static String fromText(PgType type, String text) {
    String plain = text.strip();
    return switch (type) {
      case BOOL -> truth(plain) ? "TRUE" : "FALSE";
      case INT2, INT4, INT8, OID -> signed(Long.toString(Long.parseLong(plain)));
      case FLOAT4, FLOAT8 -> floating(plain);
      // A parameter compared with ROWTIME is inferred as a number, but may be a time.
      case NUMERIC -> plain.matches("\\d{4}-.*") ? string(plain) : decimal(plain);
      case BYTEA -> "TO_BYTES('" + Base64.getEncoder().encodeToString(hex(plain)) + "', 'base64')";
      // JDBC puts a zone after dates and times, and node-postgres a local time after a date.
      case DATE -> cast(plain.replaceFirst("[ T][\\d:.+Z -]+$", ""), Simple.DATE);
      case TIME -> cast(plain.replaceFirst("[+-][\\d:]+$", ""), Simple.TIME);
      case TIMESTAMP, TIMESTAMPTZ ->
          "TIMESTAMP " + string(Values.text(Casts.parse(plain, Simple.TIMESTAMP), Simple.STRING));
      case UUID -> string(uuid(plain));
      case NAME, TEXT, JSON, UNKNOWN, BPCHAR, VARCHAR -> string(text);
    };
  }

  private static String toText(PgType type, ByteBuffer value) {
    if (type.bytes > 0 && type != PgType.NAME && value.remaining() != type.bytes) {
      throw new IllegalArgumentException();
    }
    return switch (type) {
      case BOOL -> Boolean.toString(value.get() != 0);
      case INT2 -> Short.toString(value.getShort());
      case INT4 -> Integer.toString(value.getInt());
      case OID -> Integer.toUnsignedString(value.getInt());
      case INT8 -> Long.toString(value.getLong());
      case FLOAT4 -> Float.toString(value.getFloat());
      case FLOAT8 -> Double.toString(value.getDouble());
      case NUMERIC -> numeric(value);
      case BYTEA -> ValueEncoding.text(value, Simple.BYTES);
      case DATE -> ValueEncoding.EPOCH_DATE.plusDays(value.getInt()).toString();
      case TIME -> LocalTime.MIDNIGHT.plus(value.getLong(), ChronoUnit.MICROS).toString();
      case TIMESTAMP, TIMESTAMPTZ ->
          ValueEncoding.EPOCH.plus(value.getLong(), ChronoUnit.MICROS).toString();
      case UUID -> new UUID(value.getLong(), value.getLong()).toString();
      case NAME, TEXT, JSON, UNKNOWN, BPCHAR, VARCHAR -> PostgresConnection.Body.text(value);
    };
  }

  private static String numeric(ByteBuffer value) {
    int count = value.getChar();
    int weight = value.getShort();
    int sign = value.getChar();
    int scale = value.getChar();
    if ((sign & ~ValueEncoding.NEGATIVE) != 0
        || Math.max(Math.max(count, scale), Math.abs(weight)) > DIGITS_MAX) {
      throw new IllegalArgumentException();
    }
    BigInteger digits = BigInteger.ZERO;
    for (int i = 0; i < count; i++) {
      digits = digits.multiply(ValueEncoding.BASE).add(BigInteger.valueOf(value.getChar()));
    }
    return new BigDecimal(sign == 0 ? digits : digits.negate(), 4 * (count - weight - 1))
        .setScale(scale, RoundingMode.DOWN)
        .toPlainString();
  }

  private static String decimal(String text) {
    if (text.length() > 2 * DIGITS_MAX) {
      throw new IllegalArgumentException();
    }
    var number = new BigDecimal(text);
    if (Math.abs((long) number.scale()) > DIGITS_MAX) {
      throw new IllegalArgumentException();
    }
    String plain = number.toPlainString();
    boolean tooLong = number.scale() <= 0 && number.toBigInteger().bitLength() >= Long.SIZE;
    return signed(tooLong ? plain + ".0" : plain);
  }

  /// Without an exponent it would be a DECIMAL.
  private static String floating(String given) {
    double number =
        Double.parseDouble(
            given.replaceFirst("(?i)^nan$", "NaN").replaceFirst("(?i)inf(inity)?$", "Infinity"));
    String text = Double.toString(number);
    return Double.isFinite(number)
        ? signed(text.contains("E") ? text : text + "E0")
        : "CAST('" + text + "' AS DOUBLE)";
  }

  private static String signed(String number) {
    return number.startsWith("-") ? "(" + number + ")" : number;
  }

  private static String cast(String text, Simple type) {
    return "CAST(" + string(Casts.parse(text, type).toString()) + " AS " + type + ")";
  }

  private static boolean truth(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "1", "on" -> true;
      case "0", "off" -> false;
      default -> (Boolean) Casts.parse(text, Simple.BOOLEAN);
    };
  }

  /// The usual form. psycopg omits the hyphens.
  private static String uuid(String text) {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(text.replaceAll("[-{}]", "")));
    return toText(PgType.UUID, bytes);
  }

  private static byte[] hex(String text) {
    if (!text.startsWith("\\x")) {
      throw new IllegalArgumentException();
    }
    return HexFormat.of().parseHex(text, 2, text.length());
  }
}
