package barnabas.bench;

import java.util.List;

/// Decides when brokers are warm. On two cores, the JIT compilers of three new Apache Kafka nodes
/// take a large part of the machine for minutes, so a fixed warm-up would favour Barnabas.
///
/// Warm-up rounds have the numbers 0, -1 and so on, and their figures are not counted.
final class WarmUp {
  static final String COMPILERS = "JIT compilers, % of the broker's CPU time";

  private static final double COMPILERS_PERCENT_MAX = 10;
  private static final int ROUNDS_MAX = 15;

  /// Whether these brokers run this warm-up round, after they have run the earlier ones.
  static boolean needsRound(int round, List<BrokerProcess> brokers) {
    return round == 0 || (-round < ROUNDS_MAX && compilersPercent(brokers) > COMPILERS_PERCENT_MAX);
  }

  /// The compilers' part of the brokers' CPU time in the last measurement.
  static double compilersPercent(List<BrokerProcess> brokers) {
    double all = brokers.stream().mapToDouble(broker -> broker.measured().all()).sum();
    double compilers = brokers.stream().mapToDouble(broker -> broker.measured().compilers()).sum();
    return all == 0 ? 0 : compilers / all * 100;
  }

  private WarmUp() {}
}
