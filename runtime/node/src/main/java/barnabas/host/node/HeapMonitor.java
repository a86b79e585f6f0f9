package barnabas.host.node;

import barnabas.security.tls.TlsNetwork;
import barnabas.sockets.HostNetwork;
import barnabas.world.HeapAccount;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import barnabas.world.Loop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the [HeapBudget] to TLS and compaction, which know no node, and logs a short heap. Owned
/// by the quorum's loop.
final class HeapMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(HeapMonitor.class);
  private static final long POLL_MS = 500;

  /// Compaction keeps its lower limit for ten minutes, since each change restarts a pass.
  private static final int LOWERED_POLLS = 1_200;

  private final Loop loop;
  private final HeapBudget budget;
  private final HeapAccount tlsHeap;
  private final @Nullable HostNetwork tlsNetwork;
  private final Runnable compactionChanged;
  private int loweredPollsLeft;

  /// @param tlsNetwork null if no listener has TLS
  HeapMonitor(
      Loop loop, HeapBudget budget, @Nullable HostNetwork tlsNetwork, Runnable compactionChanged) {
    this.loop = loop;
    this.budget = budget;
    this.tlsHeap = budget.account(Share.TLS_CONNECTIONS);
    this.tlsNetwork = tlsNetwork;
    this.compactionChanged = compactionChanged;
  }

  /// The limit on the key maps of compaction.
  long compactionBytes() {
    return loweredPollsLeft > 0
        ? Share.COMPACTION.ofShort(budget.heapBytes())
        : Share.COMPACTION.of(budget.heapBytes());
  }

  /// Polls from now on.
  void poll() {
    if (tlsNetwork != null) {
      limitTls(tlsNetwork);
    }
    long before = compactionBytes();
    if (budget.isShort() && loweredPollsLeft == 0) {
      LOG.warn(
          "partitions and clients take {} of {} MiB of heap, so lower memory limits apply; raise -Xmx",
          budget.usage().bytes() >> 20,
          budget.heapBytes() >> 20);
    }
    loweredPollsLeft = budget.isShort() ? LOWERED_POLLS : Math.max(0, loweredPollsLeft - 1);
    if (compactionBytes() != before) {
      compactionChanged.run();
    }
    loop.after(POLL_MS, this::poll);
  }

  private void limitTls(HostNetwork network) {
    tlsHeap.set(
        (long) TlsNetwork.CONNECTION_BYTES * network.connectionCount() + TlsNetwork.bufferBytes());
    network.cap(
        budget.isShort() ? tlsHeap.bytesMax() / TlsNetwork.CONNECTION_BYTES : Long.MAX_VALUE);
    TlsNetwork.limitBuffers(budget.bytesOfOne(Share.TLS_BUFFERS));
  }
}
