package barnabas.broker.balance;

import barnabas.broker.peer.LoadMeasured;
import java.util.Locale;

/// A kind of load that is spread over the brokers. Earlier ones have priority.
public enum Measure {
  /// Bytes per second that clients write to a broker's leaders, and read from them.
  LEADER_TRAFFIC("leader traffic", 64 << 10),
  /// Bytes per second that are written to its replicas.
  REPLICA_TRAFFIC("replica traffic", 64 << 10),
  /// Bytes that its replicas hold.
  SIZE("size", 256 << 20);

  private final String label;
  private final double deviationMin;

  Measure(String label, double deviationMin) {
    this.label = label;
    this.deviationMin = deviationMin;
  }

  /// A broker's load of this kind.
  public long of(LoadMeasured broker) {
    return switch (this) {
      case LEADER_TRAFFIC -> broker.leaderTraffic();
      case REPLICA_TRAFFIC -> broker.replicaTraffic();
      case SIZE -> broker.sizeBytes();
    };
  }

  /// The distance from the mean below which no move is worthwhile, whatever its percentage.
  double deviationMin() {
    return deviationMin;
  }

  String label() {
    return label;
  }

  String format(double amount) {
    String unit = this == SIZE ? "" : "/s";
    return amount < (1 << 20)
        ? String.format(Locale.ROOT, "%.1f KiB%s", amount / (1 << 10), unit)
        : String.format(Locale.ROOT, "%.1f MiB%s", amount / (1 << 20), unit);
  }
}
