package barnabas.sql.function;

import barnabas.sql.type.Values;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/// The number `digits * 2^exponent`: a sum or product of finite doubles, without rounding.
///
/// @param digits odd, or else zero with the exponent 0
record Dyadic(BigInteger digits, int exponent) {
  static final Dyadic ZERO = new Dyadic(BigInteger.ZERO, 0);

  private static final int FRACTION_BITS = 52;

  /// More bits than a double has, so that the lowest can serve as a sticky bit.
  private static final int ROUNDING_BITS = 62;

  Dyadic {
    int zeros = digits.getLowestSetBit();
    exponent = zeros < 0 ? 0 : exponent + zeros;
    digits = digits.shiftRight(Math.max(0, zeros));
  }

  static Dyadic of(double finite) {
    int power = Math.getExponent(finite) - FRACTION_BITS;
    return new Dyadic(BigInteger.valueOf((long) Math.scalb(finite, -power)), power);
  }

  /// @param stored as [#bytes] gives it
  static Dyadic read(ByteBuffer stored) {
    ByteBuffer in = stored.duplicate();
    int exponent = in.getInt();
    return new Dyadic(new BigInteger(Values.bytes(in)), exponent);
  }

  /// The layout is in docs/format/sql.md.
  ByteBuffer bytes() {
    byte[] tail = digits.toByteArray();
    return ByteBuffer.allocate(Integer.BYTES + tail.length).putInt(exponent).put(tail).flip();
  }

  Dyadic plus(Dyadic other) {
    int least = Math.min(exponent, other.exponent);
    return new Dyadic(
        digits.shiftLeft(exponent - least).add(other.digits.shiftLeft(other.exponent - least)),
        least);
  }

  Dyadic minus(Dyadic other) {
    return plus(new Dyadic(other.digits.negate(), other.exponent));
  }

  Dyadic times(Dyadic other) {
    return new Dyadic(digits.multiply(other.digits), exponent + other.exponent);
  }

  boolean isPositive() {
    return digits.signum() > 0;
  }

  /// The power of two that its square root has, roughly.
  int rootExponent() {
    return (digits.bitLength() + exponent) / 2;
  }

  /// The double nearest to `this * 2^power`.
  double rounded(int power) {
    BigInteger size = digits.abs();
    int cut = Math.max(0, size.bitLength() - ROUNDING_BITS);
    // The digits are odd, so a cut always loses something.
    long kept = size.shiftRight(cut).longValue() | (cut > 0 ? 1 : 0);
    return Math.scalb((double) (digits.signum() * kept), exponent + cut + power);
  }
}
