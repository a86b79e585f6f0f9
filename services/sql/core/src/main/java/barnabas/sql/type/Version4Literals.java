package barnabas.sql.type;

import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.Simple;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parser of times and numbers in literals of language versions 1 to 4. It must accept exactly
/// what release 0.4 does: with fewer forms a stored statement fails, and with more a rollback does.
final class Version4Literals {
  /// ISO 8601, truncated anywhere after the year, with `T` or a space before the time.
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(\\d{4})(?:-(\\d\\d?)(?:-(\\d\\d?))?)?"
              + "(?:[T ](\\d\\d?)(?::(\\d\\d)(?::(\\d\\d)(?:\\.(\\d{1,9}))?)?)?)? ?(Z|[+-][\\d:]+)?");

  private Version4Literals() {}

  static Object read(String text, SqlType to) {
    String plain = text.strip();
    return switch (to) {
      case Simple.INTEGER -> Integer.valueOf(plain);
      case Simple.BIGINT -> Long.valueOf(plain);
      case Simple.DOUBLE -> real(plain);
      case Simple.TIMESTAMP -> timestamp(plain);
      case Simple.DATE -> LocalDate.ofInstant(timestamp(plain), ZoneOffset.UTC);
      case Simple.TIME -> LocalTime.parse(plain).truncatedTo(ChronoUnit.MILLIS);
      case Decimal decimal when plain.length() <= 2 * Decimal.PRECISION_MAX ->
          Casts.fit(new BigDecimal(plain), decimal);
      default -> Casts.read(text, to);
    };
  }

  /// Rejects Java's literal suffixes, such as in `1d`, which `Double.valueOf` would accept.
  private static Double real(String text) {
    if ("dDfF".indexOf(text.isEmpty() ? ' ' : text.charAt(text.length() - 1)) >= 0) {
      throw new IllegalArgumentException();
    }
    return Double.valueOf(text);
  }

  private static Instant timestamp(String text) {
    Matcher parts = TIMESTAMP.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException();
    }
    String fraction = Objects.requireNonNullElse(parts.group(7), "") + "000";
    return LocalDateTime.of(
            part(parts, 1, 0),
            part(parts, 2, 1),
            part(parts, 3, 1),
            part(parts, 4, 0),
            part(parts, 5, 0),
            part(parts, 6, 0))
        .toInstant(ZoneOffset.of(Objects.requireNonNullElse(parts.group(8), "Z")))
        .plusMillis(Integer.parseInt(fraction.substring(0, 3)));
  }

  private static int part(Matcher parts, int group, int otherwise) {
    return parts.group(group) == null ? otherwise : Integer.parseInt(parts.group(group));
  }
}
