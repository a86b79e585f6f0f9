package barnabas.bench;

import java.math.BigDecimal;

/// A bound that one of Barnabas's figures must keep; [Targets] lists them.
///
/// @param unit the label of the figure in its row
/// @param isRatio whether the bound is on the ratio to Apache Kafka, both with default settings
record Target(String row, String unit, boolean isRatio, Bound bound, double must) {

  /// The side of `must` on which a figure has to be.
  enum Bound {
    AT_LEAST,
    AT_MOST
  }

  /// The ratio or the figure itself, from the medians; NaN if it was not measured.
  double value(Results results) {
    double own = results.median(row, unit, Contender.BARNABAS);
    return isRatio ? own / results.median(row, unit, Contender.KAFKA) : own;
  }

  /// False for a figure that was not measured.
  boolean holds(Results results) {
    return switch (bound) {
      case AT_LEAST -> value(results) >= must;
      case AT_MOST -> value(results) <= must;
    };
  }

  /// For example "≥ ×1.8".
  String mustText() {
    return (bound == Bound.AT_LEAST ? "≥ " : "≤ ")
        + (isRatio ? "×" : "")
        + BigDecimal.valueOf(must).stripTrailingZeros().toPlainString();
  }
}
