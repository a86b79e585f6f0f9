package barnabas.broker.session;

import barnabas.world.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Grants memory to the responses of [LargeRequests], in the order of their claims. Owned by the
/// node's first loop; [#claim] and [#release] are callable on any loop.
///
/// One response may exceed a loop's share of the limit on unsent responses. So each is counted in
/// equal parts on all loops, and together they get at most half of that limit.
final class LargeResponseMemory {
  /// The time for which a response may hold memory while another waits for it.
  private static final long HOLD_NANOS_MAX = 5_000_000_000L;

  private static final long CHECK_MS = 500;

  private final Loop loop;
  private final List<LargeRequests> loops;
  private final int bytesMax;

  /// At most one for each loop.
  private final ArrayDeque<Claim> waiting = new ArrayDeque<>();

  /// With the time of their grants, oldest first.
  private final SequencedMap<Claim, Long> granted = new LinkedHashMap<>();

  private long grantedBytes;
  private boolean checkIsDue;

  LargeResponseMemory(Loop loop, List<LargeRequests> loops, int bytesMax) {
    this.loop = loop;
    this.loops = loops;
    this.bytesMax = bytesMax;
  }

  /// A response's need for memory. Its methods are called on the first loop.
  interface Claim {
    /// At most [#bytesMax].
    int bytes();

    void granted();

    /// Asks for the memory back, since the client is slow and others wait.
    void overdue();
  }

  int bytesMax() {
    return bytesMax;
  }

  void claim(Claim claim) {
    loop.post(
        () -> {
          waiting.addLast(claim);
          grant();
        });
  }

  /// Ends a claim that was granted.
  void release(Claim claim) {
    loop.post(
        () -> {
          granted.remove(claim);
          count(-claim.bytes());
          grant();
        });
  }

  private void grant() {
    while (!waiting.isEmpty() && grantedBytes + waiting.getFirst().bytes() <= bytesMax) {
      Claim claim = waiting.removeFirst();
      granted.put(claim, loop.nanos());
      count(claim.bytes());
      claim.granted();
    }
    if (!waiting.isEmpty() && !checkIsDue) {
      checkIsDue = true;
      loop.after(CHECK_MS, this::check);
    }
  }

  private void count(int moreBytes) {
    grantedBytes += moreBytes;
    long shareBytes = grantedBytes / loops.size();
    loops.forEach(each -> each.setShare(shareBytes));
  }

  private void check() {
    checkIsDue = false;
    long missing = waiting.isEmpty() ? 0 : grantedBytes + waiting.getFirst().bytes() - bytesMax;
    for (Map.Entry<Claim, Long> holder : granted.entrySet()) {
      if (missing <= 0 || loop.nanos() - holder.getValue() < HOLD_NANOS_MAX) {
        break;
      }
      missing -= holder.getKey().bytes();
      holder.getKey().overdue();
    }
    grant();
  }
}
