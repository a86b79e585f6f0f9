package barnabas.bench;

import java.math.BigDecimal;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A bound that one of Barnabas's figures must keep; [Targets] lists them.
///
/// @param unit the label of the figure in its row
/// @param reference the contender to whose figure the bound is a ratio; null for the figure itself
/// @param alternative suffices in its place
record Target(
    String row,
    String unit,
    @Nullable String reference,
    Bound bound,
    double must,
    @Nullable Target alternative) {

  /// The side of `must` on which a figure has to be.
  enum Bound {
    AT_LEAST,
    AT_MOST
  }

  /// @param isRatio whether the bound is on the ratio to Apache Kafka, both with default settings
  Target(String row, String unit, boolean isRatio, Bound bound, double must) {
    this(row, unit, isRatio ? Contender.KAFKA : null, bound, must, null);
  }

  Target or(Target other) {
    return new Target(row, unit, reference, bound, must, other);
  }

  /// Whether it or its alternative has all its figures.
  boolean isMeasured(Results results) {
    return choices().anyMatch(each -> !Double.isNaN(each.value(results)));
  }

  /// False for a figure that was not measured.
  boolean holds(Results results) {
    return choices()
        .anyMatch(
            each ->
                switch (each.bound) {
                  case AT_LEAST -> each.value(results) >= each.must;
                  case AT_MOST -> each.value(results) <= each.must;
                });
  }

  /// For example "×1.92".
  String ratioText(Results results) {
    return reference == null
        ? "–"
        : choices()
            .filter(each -> !Double.isNaN(each.value(results)))
            .map(each -> each.label("%.2f".formatted(each.value(results))))
            .collect(Collectors.joining(", "));
  }

  /// For example "≥ ×1.8".
  String mustText() {
    return choices()
        .map(
            each ->
                (each.bound == Bound.AT_LEAST ? "≥ " : "≤ ")
                    + each.label(
                        BigDecimal.valueOf(each.must).stripTrailingZeros().toPlainString()))
        .collect(Collectors.joining(" or "));
  }

  private Stream<Target> choices() {
    return Stream.concat(Stream.of(this), Stream.ofNullable(alternative));
  }

  /// The ratio or the figure itself, from the medians; NaN if it was not measured.
  private double value(Results results) {
    double own = results.median(row, unit, Contender.BARNABAS);
    return reference == null ? own : own / results.median(row, unit, reference);
  }

  private String label(String number) {
    return reference == null
        ? number
        : "×" + number + (reference.equals(Contender.FLOOR) ? " of the floor" : "");
  }
}
