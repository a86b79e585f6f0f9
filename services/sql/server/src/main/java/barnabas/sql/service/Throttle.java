package barnabas.sql.service;

import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.sql.quota.Quota;
import barnabas.sql.quota.UserShare;
import barnabas.sql.quota.Users;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.SqlRefusal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Delays statements until their user is within its quotas, and charges their work. Thread-safe.
record Throttle(Users users) {
  /// Plans a query on a [Task].
  ///
  /// @param discard gets a result that comes too late
  <T> T query(Session session, Supplier<T> work, Consumer<T> discard) {
    UserShare share = admit(session, Quota.FETCH);
    return Task.call(session, () -> share.compute(work), discard);
  }

  /// Computes the records of an INSERT on a [Task].
  List<ProducerRecord> insert(Session session, Supplier<List<ProducerRecord>> work) {
    UserShare share = admit(session, Quota.PRODUCE);
    List<ProducerRecord> records = Task.call(session, () -> share.compute(work), _ -> {});
    share.charge(Quota.PRODUCE, records.stream().mapToLong(Throttle::bytes).sum());
    return records;
  }

  /// Converts one row without expressions, on the caller's thread. A virtual thread has no CPU
  /// clock, so the elapsed time is charged.
  ProducerRecord insertRow(Session session, Supplier<ProducerRecord> work) {
    UserShare share = admit(session, Quota.PRODUCE);
    long beganNanos = System.nanoTime();
    ProducerRecord record = work.get();
    share.charge(Quota.REQUEST, System.nanoTime() - beganNanos);
    share.charge(Quota.PRODUCE, bytes(record));
    return record;
  }

  /// @throws SqlRefusal LIMIT at the session's timeout
  private UserShare admit(Session session, Quota bytes) {
    UserShare share = users.of(session.caller().principal());
    long beganNanos = System.nanoTime();
    while (share.delay(bytes) instanceof UserShare.Delay delay) {
      session.checkCancelled();
      Evaluation.checkCancelled();
      long leftNanos = Settings.timeout(session).toNanos() - (System.nanoTime() - beganNanos);
      if (leftNanos <= 0) {
        throw SqlRefusal.limit(
            "%s has exceeded the quota %s, and must wait another %d s."
                .formatted(
                    session.caller().principal(),
                    delay.quota().key(),
                    delay.time().toSeconds() + 1));
      }
      LockSupport.parkNanos(
          Math.min(Math.min(leftNanos, delay.time().toNanos()), Task.CHECK_INTERVAL.toNanos()));
    }
    return share;
  }

  private static long bytes(ProducerRecord record) {
    long bytes = length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      bytes += header.key().length() + length(header.value());
    }
    return bytes;
  }

  private static long length(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }
}
