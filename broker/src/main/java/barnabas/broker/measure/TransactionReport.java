package barnabas.broker.measure;

import barnabas.broker.measure.BlockingTransaction.Hold;
import barnabas.coordinator.transaction.TransactionSurvey;
import barnabas.coordinator.transaction.TransactionSurvey.Open;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a node's transactions stand at one moment. Immutable.
///
/// @param coordinated what its coordinators say
/// @param blocking those that have been open in a partition for 30 s, oldest first
/// @param oldestMs the age of the oldest one in any partition, 0 if none is open
public record TransactionReport(
    TransactionSurvey coordinated, List<BlockingTransaction> blocking, long oldestMs) {
  /// That of a node without transactions.
  public static final TransactionReport NONE =
      new TransactionReport(new TransactionSurvey(0, 0, 0, 0, List.of()), List.of(), 0);

  /// Half of the clients' default timeout.
  private static final long BLOCKING_MS = 30_000;

  /// By how much the wall clock may have been set while a transaction was open.
  private static final long CLOCK_SLACK_MS = 10_000;

  /// Puts together what coordinators and partitions say. What has been open for longer than the
  /// coordinator's transaction of that producer is left over from an earlier one.
  static TransactionReport of(TransactionSurvey coordinated, List<Hold> holds, long nowMs) {
    long oldestMs = holds.stream().mapToLong(Hold::openMs).max().orElse(0);
    if (oldestMs < BLOCKING_MS) {
      return new TransactionReport(coordinated, List.of(), oldestMs);
    }
    Map<Long, Open> byProducer = new HashMap<>();
    coordinated.open().forEach(open -> byProducer.put(open.producerId(), open));
    Map<Owner, List<Hold>> owned = new LinkedHashMap<>();
    for (Hold hold :
        holds.stream().sorted(Comparator.comparingLong(Hold::openMs).reversed()).toList()) {
      Open open = byProducer.get(hold.producerId());
      boolean known = open != null && hold.openMs() <= nowMs - open.startMs() + CLOCK_SLACK_MS;
      Owner owner = new Owner(hold.producerId(), known ? open : null);
      if (hold.openMs() >= BLOCKING_MS || owned.containsKey(owner)) {
        owned.computeIfAbsent(owner, _ -> new ArrayList<>()).add(hold);
      }
    }
    List<BlockingTransaction> blocking = new ArrayList<>();
    owned.forEach(
        (owner, its) -> blocking.add(new BlockingTransaction(owner.holder, List.copyOf(its))));
    return new TransactionReport(coordinated, List.copyOf(blocking), oldestMs);
  }

  private record Owner(long producerId, @Nullable Open holder) {}
}
