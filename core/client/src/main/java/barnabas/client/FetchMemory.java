package barnabas.client;

import java.util.Collection;
import java.util.TreeMap;

/// Accounts for the fetch responses that a consumer receives and holds, and checks its
/// [MemoryLimit] before they grow. Owned by the consumer's fetcher.
final class FetchMemory {
  private final Collection<FetchPosition> positions;
  private final MemoryLimit limit;

  /// The size of each broker's response that is arriving.
  private final TreeMap<Integer, Integer> receivingBytes = new TreeMap<>();

  /// The size that was refused last. It is reserved for the next attempt, which would otherwise
  /// fetch and decompress only to be refused again.
  private long reservedBytes;

  FetchMemory(Collection<FetchPosition> positions, MemoryLimit limit) {
    this.positions = positions;
    this.limit = limit;
  }

  /// Reports the current size, and reserves the size that was refused if the consumer is to fetch.
  ///
  /// @return false while that size is not available
  boolean reserve() {
    if (!isLimited()) {
      return true;
    }
    return positions.stream().anyMatch(FetchPosition::fetchable)
        ? ask(0)
        : limit.allows(bytes(), 0);
  }

  /// Whether a broker's response may be read to its end.
  boolean mayReceive(int broker, int responseBytes) {
    if (!isLimited() || receivingBytes.containsKey(broker)) {
      return true;
    }
    boolean allowed = growOrDropAll(responseBytes, 0);
    if (allowed) {
      receivingBytes.put(broker, responseBytes);
    }
    return allowed;
  }

  /// The request to a broker was answered or has failed.
  void requestEnded(int broker) {
    receivingBytes.remove(broker);
  }

  /// Whether these decompressed records may be handed over.
  boolean mayHandOver(FetchedBatches.Portion portion, FetchedBatches from) {
    if (!isLimited()) {
      return true;
    }
    boolean allowed = growOrDropAll(portion.copiedBytes(), from.bytes());
    if (allowed) {
      reservedBytes = 0;
    }
    return allowed;
  }

  /// A refusal drops all fetched batches, so that waiting consumers don't block each other.
  ///
  /// @param sourceBytes held bytes without which the next attempt can't get that far
  private boolean growOrDropAll(long moreBytes, long sourceBytes) {
    if (ask(moreBytes)) {
      return true;
    }
    reservedBytes = Math.max(reservedBytes, sourceBytes + moreBytes);
    positions.forEach(position -> position.hold(null));
    var _ = ask(0);
    return false;
  }

  private boolean ask(long moreBytes) {
    long heldBytes = bytes();
    return limit.allows(heldBytes, Math.max(moreBytes, reservedBytes - heldBytes));
  }

  private boolean isLimited() {
    return limit != MemoryLimit.NONE;
  }

  private long bytes() {
    long bytes = 0;
    for (int each : receivingBytes.values()) {
      bytes += each;
    }
    for (FetchPosition position : positions) {
      FetchedBatches held = position.held();
      bytes += held == null ? 0 : held.bytes();
    }
    return bytes;
  }
}
