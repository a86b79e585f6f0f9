package barnabas.bench;

import java.util.List;

/// Decides when brokers are warm. On two cores, the JIT compilers of three new Apache Kafka nodes
/// take a large part of the machine for minutes, so a fixed warm-up would favour Barnabas.
///
/// Warm-up rounds have the numbers 0, -1 and so on, and their figures are not counted.
final class WarmUp {
  private static final double COMPILERS_PERCENT_MAX = 10;
  private static final int ROUNDS_MAX = 15;

  /// The CPU time of a broker's last measurement.
  ///
  /// @param compilers the part of the JIT compilers
  record CpuSeconds(double all, double compilers) {}

  /// Whether these brokers run this warm-up round, after they have run the earlier ones.
  static boolean needsRound(int round, List<CpuSeconds> brokers) {
    boolean isCold = round == 0 || compilersPercent(brokers) > COMPILERS_PERCENT_MAX;
    if (isCold && -round >= ROUNDS_MAX) {
      System.err.printf("warning: the JIT compilers are still busy after %d rounds%n", ROUNDS_MAX);
      return false;
    }
    return isCold;
  }

  /// The compilers' part of the brokers' CPU time.
  static double compilersPercent(List<CpuSeconds> brokers) {
    double all = brokers.stream().mapToDouble(CpuSeconds::all).sum();
    double compilers = brokers.stream().mapToDouble(CpuSeconds::compilers).sum();
    return all == 0 ? 0 : compilers / all * 100;
  }

  private WarmUp() {}
}
