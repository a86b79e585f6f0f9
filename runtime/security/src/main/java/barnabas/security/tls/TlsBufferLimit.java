package barnabas.security.tls;

import barnabas.sockets.ProcessHeap;
import barnabas.world.HeapBudget.Share;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/// Limits the heap used by partly read and partly sent TLS records. Shared by all loops.
///
/// Above the limit, the connections that have made no progress for longest are closed. So peers
/// that stall in the middle of a record cannot starve the others of memory.
final class TlsBufferLimit {
  static final TlsBufferLimit OF_PROCESS = new TlsBufferLimit(ProcessHeap.bytes(Share.TLS_BUFFERS));

  private long bytesMax;
  private final SequencedMap<Holder, Integer> holders = new LinkedHashMap<>();
  private long bytes;
  private volatile boolean scarce;

  TlsBufferLimit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Whether connections should keep their leftovers small, at the price of more system calls.
  boolean areScarce() {
    return scarce;
  }

  /// Records that a connection has made progress, and how many bytes it holds now.
  synchronized void note(Holder holder, int heldBytes) {
    bytes += heldBytes - Objects.requireNonNullElse(holders.remove(holder), 0);
    if (heldBytes > 0) {
      holders.put(holder, heldBytes);
    }
    enforce();
  }

  synchronized long bytes() {
    return bytes;
  }

  synchronized void limit(long otherBytesMax) {
    bytesMax = otherBytesMax;
    enforce();
  }

  private void enforce() {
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
