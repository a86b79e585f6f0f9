package barnabas.sql.function;

import barnabas.sql.type.Values;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A sum of doubles from which one can be taken back without a trace. It is that of plain addition,
/// as in Kafka Streams, until one is taken back. From then on it is the exact sum, rounded once.
/// Owned by one call of an aggregate.
final class DoubleSum {
  private static final int HEAD_BYTES = 45;
  private static final int FRACTION_BITS = 52;

  /// More than a double has, so that the lowest can stand for all that were cut off.
  private static final int ROUNDING_BITS = 62;

  private long count;
  private double plain;
  private boolean takenBack;
  private long nans;
  private long positiveInfinities;
  private long negativeInfinities;

  /// The finite values add up to `digits * 2^exponent`, which takes 270 bytes at most.
  private BigInteger digits = BigInteger.ZERO;

  private int exponent;

  private DoubleSum() {}

  /// @param state as [#state] gives it
  static DoubleSum of(@Nullable Object state) {
    var sum = new DoubleSum();
    if (state != null) {
      ByteBuffer in = ((ByteBuffer) state).duplicate();
      sum.count = in.getLong();
      sum.plain = in.getDouble();
      sum.takenBack = in.get() != 0;
      sum.nans = in.getLong();
      sum.positiveInfinities = in.getLong();
      sum.negativeInfinities = in.getLong();
      sum.exponent = in.getInt();
      sum.digits = new BigInteger(Values.bytes(in));
    }
    return sum;
  }

  /// Null without values. The layout is in docs/format/sql.md.
  @Nullable ByteBuffer state() {
    if (count <= 0) {
      return null;
    }
    byte[] tail = digits.toByteArray();
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + tail.length);
    out.putLong(count).putDouble(plain).put((byte) (takenBack ? 1 : 0));
    out.putLong(nans).putLong(positiveInfinities).putLong(negativeInfinities);
    return out.putInt(exponent).put(tail).flip();
  }

  DoubleSum add(double value) {
    plain += value;
    return change(value, 1);
  }

  DoubleSum remove(double value) {
    takenBack = true;
    return change(value, -1);
  }

  DoubleSum merge(DoubleSum other) {
    count += other.count;
    plain += other.plain;
    takenBack |= other.takenBack;
    nans += other.nans;
    positiveInfinities += other.positiveInfinities;
    negativeInfinities += other.negativeInfinities;
    addExactly(other.digits, other.exponent);
    return this;
  }

  double sum() {
    if (!takenBack) {
      return plain;
    } else if (nans > 0 || (positiveInfinities > 0 && negativeInfinities > 0)) {
      return Double.NaN;
    } else if (positiveInfinities > 0 || negativeInfinities > 0) {
      return positiveInfinities > 0 ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
    }
    BigInteger size = digits.abs();
    int cut = Math.max(0, size.bitLength() - ROUNDING_BITS);
    // The digits are odd, so a cut always loses something.
    long kept = size.shiftRight(cut).longValue() | (cut > 0 ? 1 : 0);
    return Math.scalb((double) (digits.signum() * kept), exponent + cut);
  }

  double mean() {
    return count == 0 ? 0 : sum() / count;
  }

  private DoubleSum change(double value, int sign) {
    count += sign;
    if (Double.isNaN(value)) {
      nans += sign;
    } else if (value == Double.POSITIVE_INFINITY) {
      positiveInfinities += sign;
    } else if (value == Double.NEGATIVE_INFINITY) {
      negativeInfinities += sign;
    } else if (value != 0) {
      int power = Math.getExponent(value) - FRACTION_BITS;
      addExactly(BigInteger.valueOf(sign * (long) Math.scalb(value, -power)), power);
    }
    return this;
  }

  private void addExactly(BigInteger more, int power) {
    int least = Math.min(exponent, power);
    BigInteger total = digits.shiftLeft(exponent - least).add(more.shiftLeft(power - least));
    int zeros = Math.max(0, total.getLowestSetBit());
    digits = total.shiftRight(zeros);
    exponent = total.signum() == 0 ? 0 : least + zeros;
  }
}
