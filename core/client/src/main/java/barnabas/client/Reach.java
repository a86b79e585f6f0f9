package barnabas.client;

import barnabas.world.Network;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether a broker can be reached at an address, and in which words to say that it can't. Owned by
/// its link.
final class Reach {

  /// The id for an address that a user gave: nobody knows yet which broker is there.
  static final int UNKNOWN = -1;

  private static final Logger log = LoggerFactory.getLogger(BrokerLink.class);

  /// A broker that nobody has asked for anything in so long is not missed.
  private static final long MISSED_NANOS = 3_000_000_000L;

  private final int brokerId;
  private final Network.Address address;
  private @Nullable String trouble;
  private boolean reached;
  private int failures;
  private long askedNanos;

  /// @param brokerId who gives this address to clients, or [#UNKNOWN]
  Reach(int brokerId, Network.Address address) {
    this.brokerId = brokerId;
    this.address = address;
  }

  /// How many connections in a row have ended before a request was answered.
  int failures() {
    return failures;
  }

  /// Counts one more of them, and gives their number.
  int failed() {
    return ++failures;
  }

  void asked(long nowNanos) {
    askedNanos = nowNanos;
  }

  /// A connection stands, and a broker is at its other end.
  void reached() {
    reached = true;
  }

  /// A request was answered.
  void answers() {
    failures = 0;
    if (trouble != null) {
      trouble = null;
      log.info("broker at {} answers again", address);
    }
  }

  void troubled(String reason) {
    boolean first = trouble == null;
    trouble = words(reason);
    if (first && isKnown()) {
      log.warn("broker at {} can't be reached, trying again and again: {}", address, reason);
    } else if (first) {
      log.warn("{}; trying again and again", trouble);
    }
  }

  /// Whether no broker was ever found there, and not for want of trying.
  boolean never() {
    return !reached && trouble != null;
  }

  /// What is wrong, or null if nothing is or nobody cares.
  ///
  /// @param waiting whether a request waits for a connection
  @Nullable String trouble(long nowNanos, boolean waiting) {
    return waiting || nowNanos - askedNanos < MISSED_NANOS ? trouble : null;
  }

  /// What is wrong, and what the broker's settings have to do with it.
  String words(String reason) {
    return isKnown()
        ? "%s: %s".formatted(address, reason)
        : ("broker %d can't be reached at %s (%s), the address that it gives to clients: if it runs,"
                + " set its advertised.listeners to an address that they reach")
            .formatted(brokerId, address, reason);
  }

  /// Whether the address is right: it has worked, or is what the user gave.
  private boolean isKnown() {
    return reached || brokerId == UNKNOWN;
  }
}
