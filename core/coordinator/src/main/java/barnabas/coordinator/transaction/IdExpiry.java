package barnabas.coordinator.transaction;

import barnabas.log.retention.TrustedClock;
import barnabas.world.Loop;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Expires transactional ids that have no open transaction and have been unused for a long time.
/// Owned by the coordinator's loop.
final class IdExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(IdExpiry.class);

  /// The minimum time that an id is kept when memory is short. Flink creates one for each
  /// checkpoint.
  private static final long KEPT_MS_MIN = 3_600_000;

  private final TransactionContext context;
  private final TransactionSettings settings;
  private final TrustedClock clock;
  private Loop.Timer timer = Loop.Timer.NONE;

  IdExpiry(TransactionContext context, TransactionSettings settings, TrustedClock clock) {
    this.context = context;
    this.settings = settings;
    this.clock = clock;
  }

  /// Starts the checks.
  void begin() {
    timer = context.loop().after(settings.expiryCheckMs(), () -> check(0));
  }

  /// Stops the checks.
  void end() {
    timer.cancel();
  }

  /// Expires some of the least recently used ids early.
  void makeSpace() {
    makeSpace(unusedFor(Math.min(KEPT_MS_MIN, settings.idExpirationMs())));
  }

  /// The same however recent they are. A standby that refused ids would store no more points.
  void makeSpaceOnStandby() {
    makeSpace(_ -> true);
  }

  private void makeSpace(Predicate<Map.Entry<String, Transaction>> mayExpire) {
    int removed = remove(all().takeWhile(mayExpire));
    if (removed > 0) {
      LOG.info(
          "{}: transactional ids expired early to free memory for new ones: {}",
          context.name(),
          removed);
    }
  }

  /// Removes all ids that have no open transaction.
  void removeAll() {
    int removed = 0;
    for (int more = remove(all()); more > 0; more = remove(all())) {
      removed += more;
    }
    if (removed > 0) {
      LOG.info("{}: transactional ids removed for a rejoin: {}", context.name(), removed);
    }
  }

  /// One batch per loop iteration.
  private void check(int removedBefore) {
    begin();
    int removed =
        remove(
            all()
                .filter(unusedFor(settings.idExpirationMs()))
                .filter(each -> !isOfConnect(each.getKey())));
    if (removed > 0) {
      end();
      timer = context.loop().after(1, () -> check(removedBefore + removed));
    } else if (removedBefore > 0) {
      LOG.info("{}: transactional ids expired: {}", context.name(), removedBefore);
    }
  }

  /// Kafka Connect fails a task whose id has expired, however long its source was idle. These ids
  /// are few, and still expire when memory is short.
  private static boolean isOfConnect(String id) {
    return id.startsWith("barnabas-connect-") || id.equals("connect-cluster-barnabas-connect");
  }

  private Stream<Map.Entry<String, Transaction>> all() {
    return context.stored().all().entrySet().stream();
  }

  private Predicate<Map.Entry<String, Transaction>> unusedFor(long unusedMs) {
    long nowMs = clock.wallMs(context.loop().wallMs(), context.loop().nanos());
    return each -> nowMs - each.getValue().updatedMs() >= unusedMs;
  }

  private int remove(Stream<Map.Entry<String, Transaction>> unused) {
    List<TransactionEvent> removals =
        unused
            .filter(each -> !each.getValue().state().isOpen())
            .limit(TransactionContext.BATCH_MAX)
            .map(each -> new TransactionEvent(each.getKey(), null))
            .toList();
    return !removals.isEmpty() && context.store(removals) ? removals.size() : 0;
  }
}
