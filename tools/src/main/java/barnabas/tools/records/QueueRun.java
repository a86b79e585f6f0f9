package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.AcquiredRecord;
import barnabas.client.Reply;
import barnabas.client.ShareConsumer;
import barnabas.client.ShareConsumerSettings;
import barnabas.client.TopicPartition;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Prints the records that a member of a share group acquires, and acknowledges each once it is
/// printed. Owned by the command's thread.
///
/// @param decodingFailed whether a record that had to be decoded could not be
record QueueRun(
    ToolLoop loop,
    ShareConsumerSettings settings,
    BlockingAdmin admin,
    RecordFormat format,
    BooleanSupplier decodingFailed,
    Terminal terminal) {
  private static final long POLL_MS = 1_000;
  private static final long CLOSE_SECONDS = 5;

  /// The lowest `share.partition.max.record.locks` that brokers allow by default.
  private static final int LOCKS_MIN = 100;

  /// Polls grow slowly: if the output ends, as with `| head`, the last poll's records lose an
  /// attempt.
  private static final int PRINTED_PER_FETCHED = 10;

  /// @param follow whether to wait for more when no record is available
  void run(
      List<String> topics, AcquiredRecord.AcknowledgeType verdict, long count, boolean follow) {
    ShareConsumer consumer =
        loop.await(
            promise -> {
              var made =
                  new ShareConsumer(loop.loop(), loop.connector(), loop.randomness(), settings);
              made.subscribe(topics);
              promise.complete(made);
            });
    try (var _ = new ShutdownHook(() -> close(consumer))) {
      try {
        work(consumer, verdict, count, follow);
      } finally {
        close(consumer);
      }
    }
  }

  /// Released records would return at once, so a run that ends by itself releases them last.
  private void work(
      ShareConsumer consumer, AcquiredRecord.AcknowledgeType verdict, long count, boolean follow) {
    boolean defers = verdict == AcquiredRecord.AcknowledgeType.RELEASE && !follow;
    List<AcquiredRecord> printed = new ArrayList<>();
    long progressNanos = System.nanoTime();
    long position = 0;
    long deadlineNanos = 0;
    for (long done = 0; done < count; ) {
      if (!printed.isEmpty() && System.nanoTime() - deadlineNanos >= 0) {
        throw new ToolFailure(
            "the queue may have more records, but --release can hold those it has printed only for share.record.lock.duration.ms; write to a file, use -n, or raise that config");
      }
      boolean assigned = loop.<Boolean>await(promise -> promise.complete(consumer.isAssigned()));
      long wanted = Math.min(count - done, 1 + done / PRINTED_PER_FETCHED);
      List<AcquiredRecord> records = poll(consumer, wanted);
      if (records.isEmpty() && !follow) {
        // An empty poll may also mean a slow broker, or a slow remote store.
        QueueBacklog backlog = assigned ? backlog(consumer, printed) : QueueBacklog.NONE;
        if (assigned && backlog.partitions().isEmpty()) {
          warnOfLockLimit(printed.size());
          break;
        }
        progressNanos = backlog.position() == position ? progressNanos : System.nanoTime();
        position = backlog.position();
        failIfStalled(consumer, backlog, progressNanos);
      }
      if (defers && done == 0 && !records.isEmpty()) {
        deadlineNanos = lastPollNanos(records.getFirst());
      }
      records.forEach(each -> format.print(terminal, each.partition(), each.record()));
      if (terminal.out().checkError()) {
        terminal.message(
            "consume: the output was closed, which has cost %s an attempt; -n takes an exact number"
                .formatted(Counts.of(records.size(), "record")));
        break;
      } else if (decodingFailed.getAsBoolean()) {
        throw new ToolFailure(
            "a record could not be decoded, which has cost %s an attempt"
                .formatted(Counts.of(printed.size() + records.size(), "record")));
      }
      printed.addAll(records);
      done += records.size();
      if (!defers) {
        acknowledge(consumer, printed, verdict);
        printed.clear();
      }
      progressNanos = records.isEmpty() ? progressNanos : System.nanoTime();
    }
    if (!acknowledge(consumer, printed, verdict)) {
      throw new ToolFailure("locks were lost, so the output may repeat or lack records");
    }
  }

  /// A later poll could acquire this new record again, and cost it another attempt.
  private long lastPollNanos(AcquiredRecord record) {
    long nowNanos = loop.await(promise -> promise.complete(loop.loop().nanos()));
    long lockNanos = 2 * (record.source().halfLockNanos() - nowNanos);
    return System.nanoTime() + lockNanos - 2 * POLL_MS * 1_000_000;
  }

  private QueueBacklog backlog(ShareConsumer consumer, List<AcquiredRecord> held) {
    Set<TopicPartition> own = loop.await(promise -> promise.complete(consumer.assignment()));
    return QueueBacklog.ask(
        admin, settings.groupId(), new QueueBacklog.Member(consumer.memberId(), own, held));
  }

  private void failIfStalled(ShareConsumer consumer, QueueBacklog backlog, long progressNanos) {
    int lostLockMs = loop.await(promise -> promise.complete(consumer.lostLockMs()));
    long waitMsMax = settings.client().apiTimeoutMs() + lostLockMs;
    if (System.nanoTime() - progressNanos > waitMsMax * 1_000_000L) {
      throw new ToolFailure(
          backlog.partitions().isEmpty()
              ? "the queue's coordinator, or the leaders of its partitions, can't be reached"
              : "the queue %s has records in %s that were not delivered in time; run './barnabas doctor', or wait with --follow"
                  .formatted(settings.groupId(), backlog.partitions().getFirst()));
    }
  }

  private void warnOfLockLimit(int held) {
    if (held >= LOCKS_MIN) {
      terminal.message(
          "consume: the queue may have more records: --release holds those it prints until it ends, and share.partition.max.record.locks limits them");
    }
  }

  private List<AcquiredRecord> poll(ShareConsumer consumer, long recordsMax) {
    return loop.await(
        promise ->
            consumer.poll(
                POLL_MS,
                (int) Math.min(recordsMax, Integer.MAX_VALUE),
                Reply.of(
                    promise::complete,
                    (code, message) ->
                        promise.completeExceptionally(
                            new ToolFailure(code, BlockingAdmin.errorMessage(code, message))))));
  }

  /// @return whether all have succeeded
  private boolean acknowledge(
      ShareConsumer consumer,
      List<AcquiredRecord> records,
      AcquiredRecord.AcknowledgeType verdict) {
    List<String> failures =
        records.isEmpty()
            ? List.of()
            : loop.await(
                promise -> {
                  List<String> refused = new ArrayList<>();
                  int[] open = {records.size()};
                  Runnable settled =
                      () -> {
                        if (--open[0] == 0) {
                          promise.complete(refused);
                        }
                      };
                  Reply<Boolean> reply =
                      Reply.of(
                          _ -> settled.run(),
                          (_, message) -> {
                            refused.add(message);
                            settled.run();
                          });
                  records.forEach(each -> consumer.acknowledge(each, verdict, reply));
                });
    if (!failures.isEmpty()) {
      terminal.message(
          "consume: %s may be delivered again: %s"
              .formatted(Counts.of(failures.size(), "printed record"), failures.getFirst()));
    }
    return failures.isEmpty();
  }

  /// Without an answer, the broker releases the records when the connection ends.
  private void close(ShareConsumer consumer) {
    var closed = new CompletableFuture<Boolean>();
    loop.loop().post(() -> consumer.close(() -> closed.complete(true)));
    closed.completeOnTimeout(false, CLOSE_SECONDS, TimeUnit.SECONDS).join();
    terminal.flushUnlessBlocked();
  }
}
