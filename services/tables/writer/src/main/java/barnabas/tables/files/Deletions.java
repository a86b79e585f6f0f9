package barnabas.tables.files;

import barnabas.tables.catalog.Warehouse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back the deletions of files until the cluster has confirmed a token that it began after
/// they were decided (ADR 43). So a writer that has lost the warehouse deletes nothing that the new
/// owner needs. A deletion that is forgotten leaves an orphan, which a sweep finds. Thread-safe.
public final class Deletions {
  private static final Logger LOG = LoggerFactory.getLogger(Deletions.class);
  private static final int WAITING_MAX = 50_000;

  private final Warehouse warehouse;

  /// The deletions for which no token is known yet, and the others, each from the oldest on.
  private final Deque<Waiting> decided = new ArrayDeque<>();

  private final Deque<Waiting> numbered = new ArrayDeque<>();
  private boolean waits;

  /// -1 before the first claim.
  private int generation = -1;

  /// The cluster's claim to the warehouse, while it is the owner. Both numbers are 0 before the
  /// cluster has tokens.
  ///
  /// @param readMs when the broker has read it
  /// @param unbegunNumber of the first token that no broker had begun by then
  public record Claim(long readMs, int generation, long confirmedNumber, long unbegunNumber) {}

  private record Waiting(String name, long decidedMs, long tokenNumber) {}

  public Deletions(Warehouse warehouse) {
    this.warehouse = warehouse;
  }

  /// Until this call, files are deleted at once, as a process without a broker needs it.
  public synchronized void waitForTokens() {
    waits = true;
  }

  /// Deletes the files that have waited for this claim.
  public void follow(Claim claim) {
    try {
      List<String> names = release(claim);
      if (!names.isEmpty()) {
        warehouse.store().delete(names);
      }
    } catch (IOException e) {
      LOG.warn("obsolete files of tables stay until the next sweep: {}", e.getMessage());
    }
  }

  void delete(String name) throws IOException {
    if (!holdBack(name)) {
      warehouse.store().delete(name);
    }
  }

  private synchronized boolean holdBack(String name) {
    if (waits && decided.size() + numbered.size() < WAITING_MAX) {
      decided.add(new Waiting(name, System.currentTimeMillis(), 0));
    }
    return waits;
  }

  private synchronized List<String> release(Claim claim) {
    if (generation >= 0 && claim.generation != generation) {
      // Another cluster may have owned the warehouse meanwhile.
      decided.clear();
      numbered.clear();
    }
    generation = claim.generation;
    while (!decided.isEmpty() && decided.getFirst().decidedMs < claim.readMs) {
      Waiting next = decided.removeFirst();
      numbered.add(new Waiting(next.name, next.decidedMs, claim.unbegunNumber));
    }
    List<String> names = new ArrayList<>();
    while (!numbered.isEmpty() && numbered.getFirst().tokenNumber <= claim.confirmedNumber) {
      names.add(numbered.removeFirst().name);
    }
    return names;
  }
}
