package barnabas.chaos.soak;

import barnabas.sim.check.Violation;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Checks that each lane has its numbers once and in order. Owned by a reader's thread.
final class Sequence {
  private final int[] next = new int[Source.LANES];
  private final IntPredicate isExpired;

  Sequence() {
    this(_ -> false);
  }

  /// @param isExpired whether the numbers up to a given one may be missing
  Sequence(IntPredicate isExpired) {
    this.isExpired = isExpired;
  }

  static void requireEqual(String what, Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new Violation(
          "nothing is lost or doubled", "%s is %s, not %s".formatted(what, found, expected));
    }
  }

  void add(Numbered found) {
    int expected = next[found.lane()];
    if (found.n() <= expected || !isExpired.test(found.n() - 1)) {
      requireEqual("the next number of lane " + found.lane(), expected, found.n());
    }
    next[found.lane()] = found.n() + 1;
  }

  int end(int lane) {
    return next[lane];
  }

  boolean hasReached(int end) {
    return IntStream.of(next).allMatch(each -> each >= end);
  }
}
