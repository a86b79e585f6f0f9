package barnabas.sockets;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/// How many connections there are, and whether there may be one more. Shared by all loops and
/// guarded by itself: it is asked once for each connection that comes or goes.
final class ConnectionCount {
  private final Map<InetAddress, Integer> perAddress = new HashMap<>();
  private final Map<String, Integer> perListener = new HashMap<>();
  private ConnectionLimits limits;
  private int total;

  ConnectionCount(ConnectionLimits limits) {
    this.limits = limits;
  }

  /// Takes other limits from now on. Connections that are beyond them stay.
  synchronized void limit(ConnectionLimits others) {
    limits = others;
  }

  /// Counts a connection in. False if that would be too many.
  synchronized boolean enter(String listener, InetAddress address) {
    int ofAddress = perAddress.getOrDefault(address, 0);
    if (ofAddress >= limits.from(address)
        || total >= limits.totalMax()
        || perListener.getOrDefault(listener, 0)
            >= limits.perListenerMax().getOrDefault(listener, Integer.MAX_VALUE)) {
      return false;
    }
    perAddress.put(address, ofAddress + 1);
    perListener.merge(listener, 1, Integer::sum);
    total++;
    return true;
  }

  /// How many there are.
  synchronized int total() {
    return total;
  }

  /// Counts a connection out.
  synchronized void leave(String listener, InetAddress address) {
    perAddress.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
    perListener.merge(listener, -1, Integer::sum);
    total--;
  }
}
