package barnabas.link;

import org.jspecify.annotations.Nullable;

/// The kind of traffic on a link. Each service has its own connections, which avoids head-of-line
/// blocking between services.
public enum Service {
  /// Raft, on the controller listener.
  QUORUM(1, 32 << 20),
  /// Brokers' heartbeats, on the controller listener.
  HEARTBEATS(2, 64 << 10),
  /// Commands for the active controller, on the controller listener.
  COMMANDS(3, 16 << 20),
  /// Records for followers, on the inter-broker listener. A message may hold any one batch.
  REPLICATION(4, 1 << 30),
  /// Copies of damaged records, on the inter-broker listener.
  REPAIR(5, 1 << 30),
  /// Markers and verifications, on the inter-broker listener.
  TRANSACTIONS(6, 8 << 20),
  /// Queries for metrics and warnings, on the inter-broker listener.
  MONITORING(7, 8 << 20),
  /// Reads and appends of the schema registry, on the inter-broker listener.
  SCHEMAS(8, 32 << 20),
  /// The Kafka protocol on behalf of a user of the console, on the inter-broker listener. It has no
  /// messages: both ends call [Link#handOver].
  IMPERSONATION(9, 1),
  /// The state and dead letters of share groups, on the inter-broker listener.
  SHARES(10, 8 << 20),
  /// Measurements of load for balancing, on the inter-broker listener.
  BALANCE(11, 8 << 20),
  /// The steps of a standby's point, on the inter-broker listener.
  STANDBY(12, 32 << 20);

  /// The longest message that the accepting side reads. Records flow in the other direction.
  private static final int QUESTION_BYTES_MAX = 32 << 20;

  private final byte id;
  private final int messageBytesMax;

  Service(int id, int messageBytesMax) {
    this.id = (byte) id;
    this.messageBytesMax = messageBytesMax;
  }

  byte id() {
    return id;
  }

  /// The longest message that one side accepts.
  ///
  /// @param dialled whether that side opened the connection
  public int messageBytesMax(boolean dialled) {
    return dialled ? messageBytesMax : Math.min(messageBytesMax, QUESTION_BYTES_MAX);
  }

  static @Nullable Service of(byte id) {
    for (Service service : values()) {
      if (service.id == id) {
        return service;
      }
    }
    return null;
  }
}
