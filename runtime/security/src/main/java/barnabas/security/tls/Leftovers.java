package barnabas.security.tls;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/// Bounds the heap that half-read and half-sent records take. Shared by all loops.
///
/// Beyond the limit, the connections that have not moved for the longest time are closed. So peers
/// that stop in the middle of a record cannot take the memory from those that go on.
final class Leftovers {
  static final Leftovers OF_PROCESS = new Leftovers(Runtime.getRuntime().maxMemory() / 6);

  private final long bytesMax;
  private final SequencedMap<Holder, Integer> holders = new LinkedHashMap<>();
  private long bytes;
  private volatile boolean scarce;

  Leftovers(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Whether connections should keep their leftovers small, at the price of more system calls.
  boolean areScarce() {
    return scarce;
  }

  /// Notes that a connection has moved, and how much it holds now.
  synchronized void note(Holder holder, int heldBytes) {
    bytes += heldBytes - Objects.requireNonNullElse(holders.remove(holder), 0);
    if (heldBytes > 0) {
      holders.put(holder, heldBytes);
    }
    while (bytes > bytesMax) {
      Map.Entry<Holder, Integer> stalest = holders.pollFirstEntry();
      bytes -= stalest.getValue();
      stalest.getKey().evict();
    }
    scarce = bytes > bytesMax / 4;
  }

  interface Holder {
    /// Closes the connection soon. Called on any thread.
    void evict();
  }
}
