package barnabas.bench;

import barnabas.bench.output.Svg;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;

/// Draws [Curve]s as one SVG picture: a panel each, and a line for each broker under comparison.
/// Sizes that span orders of magnitude get logarithmic axes, and others linear ones from zero.
final class Plot {

  private static final int COLUMNS = 2;
  private static final int PANEL_WIDTH = 420;
  private static final int PANEL_HEIGHT = 290;
  private static final int MARGIN = 55;
  private static final int STEPS = 5;
  private static final int LEGEND_WIDTH = 150;

  private final Results results;
  private final Svg svg;

  private Plot(Results results, int panels) {
    this.results = results;
    this.svg =
        new Svg(COLUMNS * PANEL_WIDTH, Math.ceilDiv(panels, COLUMNS) * PANEL_HEIGHT, "middle");
  }

  static String of(List<Curve> curves, Results results) {
    return new Plot(results, curves.size()).draw(curves);
  }

  private String draw(List<Curve> curves) {
    List<String> contenders = results.contenders();
    for (int i = 0; i < contenders.size(); i++) {
      svg.text(MARGIN + i * LEGEND_WIDTH, 15, Svg.COLOURS.get(i), "● " + contenders.get(i));
    }
    for (int i = 0; i < curves.size(); i++) {
      svg.add(
          "<g transform='translate(%d %d)'>",
          i % COLUMNS * PANEL_WIDTH, i / COLUMNS * PANEL_HEIGHT);
      panel(curves.get(i), contenders);
      svg.add("</g>");
    }
    return svg.finish();
  }

  private void panel(Curve curve, List<String> contenders) {
    var costs = new DoubleSummaryStatistics();
    for (String contender : contenders) {
      curve.points().forEach(point -> costs.accept(cost(curve, point, contender)));
    }
    int bottom = PANEL_HEIGHT - MARGIN;
    int right = PANEL_WIDTH - MARGIN;
    int smallest = curve.points().getFirst().size();
    int largest = curve.points().getLast().size();
    boolean isLinear = largest < 10 * smallest;
    List<BigDecimal> ticks = isLinear ? evenTicks(costs.getMax()) : powersOfTen(costs);
    var y = new Axis(ticks.getFirst().doubleValue(), ticks.getLast().doubleValue(), bottom, MARGIN);
    var x = new Axis(isLinear ? 0 : smallest, largest, MARGIN, right);
    String better = curve.unit().equals(Row.MB_PER_SECOND) ? "more" : "less";
    svg.text(
        PANEL_WIDTH / 2,
        MARGIN - 15,
        "black",
        "%s: %s (%s is better)".formatted(curve.load(), curve.unit(), better));
    svg.text(PANEL_WIDTH / 2, bottom + 35, "black", curve.axis());
    for (BigDecimal tick : ticks) {
      int at = y.place(tick.doubleValue());
      svg.add("<path d='M%d %d H%d' stroke='#ccc'/>", MARGIN, at, right);
      svg.text(MARGIN / 2, at + 4, "gray", tick.stripTrailingZeros().toPlainString());
    }
    for (Curve.Point point : curve.points()) {
      svg.text(x.place(point.size()), bottom + 18, "gray", String.valueOf(point.size()));
    }
    for (int i = 0; i < contenders.size(); i++) {
      var line = new StringBuilder();
      for (Curve.Point point : curve.points()) {
        double cost = cost(curve, point, contenders.get(i));
        boolean isHighest = contenders.stream().allMatch(each -> cost(curve, point, each) <= cost);
        line.append(x.place(point.size())).append(',').append(y.place(cost)).append(' ');
        svg.text(
            x.place(point.size()),
            y.place(cost) + (isHighest ? -6 : 15),
            Svg.COLOURS.get(i),
            Results.number(cost));
      }
      svg.add(
          "<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>",
          line, Svg.COLOURS.get(i));
    }
  }

  private double cost(Curve curve, Curve.Point point, String contender) {
    return results.median(point.row().name(), curve.unit(), contender);
  }

  private static List<BigDecimal> powersOfTen(DoubleSummaryStatistics costs) {
    return IntStream.rangeClosed(
            (int) Math.floor(Math.log10(costs.getMin())),
            (int) Math.floor(Math.log10(costs.getMax())) + 1)
        .mapToObj(BigDecimal.ONE::scaleByPowerOfTen)
        .toList();
  }

  private static List<BigDecimal> evenTicks(double most) {
    BigDecimal step = BigDecimal.valueOf(most / STEPS).round(new MathContext(1, RoundingMode.UP));
    return IntStream.rangeClosed(0, (int) (most / step.doubleValue()) + 1)
        .mapToObj(count -> step.multiply(BigDecimal.valueOf(count)))
        .toList();
  }

  /// Maps values to pixels: by their logarithm, unless it begins at zero.
  private record Axis(double low, double high, int lowPixel, int highPixel) {
    int place(double value) {
      double share = low == 0 ? value / high : Math.log(value / low) / Math.log(high / low);
      return lowPixel + (int) Math.round((highPixel - lowPixel) * share);
    }
  }
}
