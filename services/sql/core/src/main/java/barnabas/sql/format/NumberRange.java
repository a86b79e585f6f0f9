package barnabas.sql.format;

import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Decimal;
import barnabas.sql.type.SqlType.Simple;
import com.fasterxml.jackson.core.JsonToken;
import java.math.BigDecimal;
import java.math.MathContext;

/// Finds a numeric type that holds a set of JSON numbers without loss. Owned by one thread.
final class NumberRange {
  /// A DOUBLE keeps every number of this many digits.
  private static final int EXACT_DIGITS = 15;

  /// Some programs print a DOUBLE with this many digits.
  private static final int PRINTED_DIGITS = 17;

  private static final int EXPONENT_MAX = 300;

  /// SUM keeps its argument's type, so a DECIMAL gets digits to spare.
  private static final int SPARE_DIGITS = 10;

  private long wholeDigits;
  private long scale;
  private boolean integers = true;
  private boolean fitsBigint = true;
  private boolean fitsDouble = true;

  void add(JsonTree.Leaf leaf) {
    boolean integer = leaf.token() == JsonToken.VALUE_NUMBER_INT;
    integers &= integer;
    BigDecimal number;
    try {
      number = new BigDecimal(leaf.text()).stripTrailingZeros();
    } catch (NumberFormatException | ArithmeticException _) {
      // The exponent is beyond an int.
      wholeDigits = Integer.MAX_VALUE;
      fitsDouble = false;
      return;
    }
    long digits = (long) number.precision() - number.scale();
    wholeDigits = Math.max(wholeDigits, digits);
    scale = Math.max(scale, number.scale());
    fitsBigint &=
        integer && (digits <= EXACT_DIGITS || number.toBigInteger().bitLength() < Long.SIZE);
    fitsDouble &=
        (number.precision() <= EXACT_DIGITS && Math.abs(digits) <= EXPONENT_MAX)
            || isDouble(number);
  }

  SqlType type() {
    if (integers ? fitsBigint : fitsDouble) {
      return integers ? Simple.BIGINT : Simple.DOUBLE;
    } else if (wholeDigits + scale > Decimal.PRECISION_MAX) {
      return Simple.STRING;
    }
    return new Decimal(
        (int) Math.min(wholeDigits + scale + SPARE_DIGITS, Decimal.PRECISION_MAX), (int) scale);
  }

  /// Whether the nearest DOUBLE is printed as this number.
  private static boolean isDouble(BigDecimal number) {
    double real = number.doubleValue();
    if (number.precision() > PRINTED_DIGITS || !Double.isFinite(real)) {
      return false;
    }
    return BigDecimal.valueOf(real).compareTo(number) == 0
        || new BigDecimal(real, new MathContext(number.precision())).compareTo(number) == 0;
  }
}
