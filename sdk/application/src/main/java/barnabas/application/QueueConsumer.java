package barnabas.application;

import barnabas.client.AcquiredRecord;
import barnabas.client.Connector;
import barnabas.client.QueueSetup;
import barnabas.client.Reply;
import barnabas.client.ShareConsumer;
import barnabas.client.ShareConsumerSettings;
import barnabas.wire.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A worker of a queue: a member of a share group, which gets records one by one instead of whole
/// partitions. Thread-safe, but only one poll may run at a time.
///
/// Each [Task] must be accepted, released or rejected, on any thread, before its lock expires. The
/// lock's duration, the retries and the dead letters are configs of the group. Its time runs from
/// the fetch, and at least half is left when a poll returns the task. So `max.poll.records` must be
/// small for slow tasks.
///
/// The first worker of a new queue sets the configs that the queue lacks: it begins at the earliest
/// record, reads committed records, and has dead letters. A queue begins to read a compacted topic
/// only with the setting `allow.compacted.topics=true`, since compaction removes waiting records.
public final class QueueConsumer implements AutoCloseable {

  static final String ALLOW_COMPACTED = "allow.compacted.topics";
  private final ClientThread thread;
  private final ShareConsumer machine;
  private final Supplier<barnabas.client.Admin> admins;
  private final String group;
  private final boolean allowsCompacted;

  // Owned by the thread.
  private List<String> topics = List.of();
  private boolean isClosed;

  /// The client of a running setup.
  private barnabas.client.@Nullable Admin admin;

  /// Whether the queue has its configs and the topics are checked, or this worker is closed.
  private boolean isSetUp;

  /// The poll that waits for the queue's setup.
  private @Nullable CompletableFuture<Boolean> waiting;

  QueueConsumer(
      ClientThread thread,
      Connector connector,
      ShareConsumerSettings settings,
      boolean allowsCompacted) {
    this.allowsCompacted = allowsCompacted;
    this.thread = thread;
    this.machine =
        thread.make(
            () -> new ShareConsumer(thread.loop(), connector, thread.randomness(), settings));
    this.admins = () -> new barnabas.client.Admin(thread.loop(), connector, settings.client());
    this.group = settings.groupId();
  }

  /// Joins the group for these topics, or changes them.
  ///
  /// @throws IllegalArgumentException without a topic
  public void subscribe(String... topics) {
    List<String> names = List.of(topics);
    if (names.isEmpty()) {
      throw new IllegalArgumentException("give at least one topic");
    }
    thread
        .loop()
        .post(
            () -> {
              this.topics = names;
              isSetUp = isClosed;
              setUp();
            });
  }

  /// Returns up to `max.poll.records` tasks, waiting for the first one.
  ///
  /// @return empty if the timeout expires first
  /// @throws Refused on a non-retriable error
  public List<Task> poll(Duration timeout) {
    return ClientThread.waitFor(pollLater(timeout));
  }

  /// The asynchronous form of [#poll].
  public CompletableFuture<List<Task>> pollLater(Duration timeout) {
    return thread.ask(
        promise -> {
          if (isSetUp || topics.isEmpty()) {
            poll(timeout.toMillis(), promise);
          } else {
            pollAfterSetup(timeout.toMillis(), promise);
          }
        });
  }

  /// Sends the last acknowledgements, releases the other tasks, and leaves the group.
  @Override
  public void close() {
    ClientThread.waitFor(
        thread.<Boolean>ask(
            promise -> {
              isClosed = true;
              closeAdmin();
              endSetup(false);
              machine.close(() -> promise.complete(true));
            }));
  }

  CompletableFuture<Boolean> acknowledge(
      AcquiredRecord record, AcquiredRecord.AcknowledgeType verdict) {
    return thread.ask(promise -> machine.acknowledge(record, verdict, Admin.reply(promise)));
  }

  private void poll(long timeoutMs, CompletableFuture<List<Task>> promise) {
    Reply<List<Task>> reply = Admin.reply(promise);
    machine.poll(
        timeoutMs,
        Integer.MAX_VALUE,
        reply.after(
            records ->
                reply.answered(records.stream().map(record -> new Task(this, record)).toList())));
  }

  private void pollAfterSetup(long timeoutMs, CompletableFuture<List<Task>> promise) {
    if (waiting != null && !waiting.isDone()) {
      Admin.reply(promise).failed(ErrorCode.INVALID_REQUEST, "another poll is waiting");
      return;
    }
    var setup = new CompletableFuture<Boolean>();
    waiting = setup;
    long beganNanos = thread.loop().nanos();
    var timer = thread.loop().after(Math.max(0, timeoutMs), () -> setup.complete(false));
    var _ =
        setup.whenComplete(
            (mayPoll, refusal) -> {
              timer.cancel();
              if (refusal != null) {
                promise.completeExceptionally(refusal);
              } else if (mayPoll) {
                poll(timeoutMs - (thread.loop().nanos() - beganNanos) / 1_000_000, promise);
              } else {
                promise.complete(List.of());
              }
            });
    setUp();
  }

  /// Joins the group only once the queue has its configs. After a failure, the next poll tries
  /// again.
  private void setUp() {
    if (admin != null || isClosed) {
      return;
    }
    admin = admins.get();
    var setup = new QueueSetup(admin);
    List<String> checked = topics;
    Reply<Boolean> outcome =
        Reply.of(
            _ -> {
              closeAdmin();
              if (!checked.equals(topics)) {
                setUp();
              } else if (!isClosed) {
                machine.subscribe(topics);
                endSetup(true);
              }
            },
            (code, message) -> {
              closeAdmin();
              if (waiting != null && code.retriable()) {
                waiting.complete(false);
              } else if (waiting != null) {
                Admin.reply(waiting).failed(code, message);
              }
            });
    setup.requireUncompacted(
        group,
        allowsCompacted ? List.of() : checked,
        "the setting " + ALLOW_COMPACTED + "=true",
        outcome.after(_ -> setup.prepare(group, outcome)));
  }

  private void endSetup(boolean mayPoll) {
    isSetUp = true;
    if (waiting != null) {
      waiting.complete(mayPoll);
    }
  }

  private void closeAdmin() {
    if (admin != null) {
      thread.loop().post(admin::close);
      admin = null;
    }
  }
}
