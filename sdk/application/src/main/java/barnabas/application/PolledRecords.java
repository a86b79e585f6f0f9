package barnabas.application;

import barnabas.client.CommittedOffset;
import barnabas.client.Consumer;
import barnabas.client.ConsumerListener;
import barnabas.client.ConsumerSettings;
import barnabas.client.MemoryLimit;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.record.Record;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Buffers the records that a consumer has fetched until the application polls them, and tracks the
/// application's offsets. Owned by the clients' loop.
///
/// A partition is paused while it has a full poll's worth of records buffered.
final class PolledRecords implements ConsumerListener {
  private static final Logger log = LoggerFactory.getLogger(PolledRecords.class);

  private final Loop loop;
  private final ConsumerSettings settings;
  private final PollSettings polls;
  private final MemoryLimit limit;
  private final TreeMap<TopicPartition, WaitingRecords> waiting = new TreeMap<>();
  private final SortedSet<TopicPartition> paused = new TreeSet<>();

  /// The offsets after the records returned to the application.
  private final SortedMap<TopicPartition, Long> given = new TreeMap<>();

  /// The offsets after the records returned before the last poll, which count as processed.
  private SortedMap<TopicPartition, Long> done = new TreeMap<>();

  /// Partitions with polled records whose offsets have not been committed or sent to a transaction.
  private final SortedSet<TopicPartition> unsettled = new TreeSet<>();

  /// Partitions that were lost in that state, so their next owner reads those records again.
  private final SortedSet<TopicPartition> forfeited = new TreeSet<>();

  /// Revocations that wait for the application to finish processing.
  private final List<Leaving> leaving = new ArrayList<>();

  private @Nullable Consumer machine;
  private java.util.function.Consumer<Consumer> wish = _ -> {};
  private TopicPartition lastServed = new TopicPartition("", 0);
  private @Nullable Poll poll;
  private @Nullable Refused problem;
  private long polledNanos;
  private long committedNanos;
  private boolean finishing;
  private boolean idle;
  private boolean closed;

  PolledRecords(Loop loop, ConsumerSettings settings, PollSettings polls, MemoryLimit limit) {
    this.loop = loop;
    this.settings = settings;
    this.polls = polls;
    this.limit = limit;
  }

  /// Takes its records from `consumer`.
  void feed(Consumer consumer) {
    machine = consumer;
    committedNanos = loop.nanos();
  }

  /// @param wanted subscribes the consumer to its topics
  void subscribe(java.util.function.Consumer<Consumer> wanted) {
    wish = wanted;
    polledNanos = loop.nanos();
    try {
      wanted.accept(machine());
      watchPolls();
    } catch (IllegalStateException withoutGroup) {
      problem = new Refused(ErrorCode.INVALID_GROUP_ID, String.valueOf(withoutGroup.getMessage()));
    }
  }

  void assign(List<TopicPartition> partitions) {
    SortedSet<TopicPartition> dropped = new TreeSet<>(unsettled);
    partitions.forEach(dropped::remove);
    forfeit(dropped);
    waiting.keySet().retainAll(partitions);
    given.keySet().retainAll(partitions);
    machine().assign(partitions);
  }

  void poll(long timeoutMs, CompletableFuture<List<Received>> promise) {
    if (poll != null || closed) {
      promise.completeExceptionally(
          new IllegalStateException(
              closed ? "the consumer is closed" : "another poll is in progress"));
      return;
    }
    polledNanos = loop.nanos();
    done = new TreeMap<>(given);
    List.copyOf(leaving).forEach(this::giveUp);
    commitIfDue();
    if (idle) {
      idle = false;
      subscribe(wish);
    }
    var mine = new Poll(promise);
    poll = mine;
    mine.timer = loop.after(timeoutMs, () -> finish(List.of()));
    tryFinish();
  }

  private void tryFinish() {
    Poll current = poll;
    if (current == null) {
      return;
    }
    if (problem != null) {
      Refused reported = problem;
      problem = null;
      poll = null;
      current.timer.cancel();
      current.promise.completeExceptionally(reported);
      return;
    }
    List<Received> records = take();
    if (!records.isEmpty()) {
      finish(records);
    }
  }

  private void finish(List<Received> records) {
    Poll current = poll;
    if (current != null) {
      poll = null;
      polledNanos = loop.nanos();
      current.timer.cancel();
      passMarkers();
      current.promise.complete(records);
    }
  }

  /// Counts markers and aborted records as given, so that a group that has read all has no lag.
  private void passMarkers() {
    if (leaving.isEmpty()) {
      given.replaceAll((partition, offset) -> Math.max(offset, position(partition)));
    }
  }

  /// Takes up to one poll's worth, starting after the partition that was served last, so that busy
  /// partitions cannot starve others.
  private List<Received> take() {
    var taken = new ArrayList<Received>();
    var turn = new ArrayList<>(waiting.tailMap(lastServed, false).keySet());
    turn.addAll(waiting.headMap(lastServed, true).keySet());
    for (TopicPartition partition : turn) {
      if (!paused.contains(partition) && taken.size() < polls.recordsMax()) {
        take(partition, taken);
        lastServed = partition;
      }
    }
    return taken;
  }

  private void take(TopicPartition partition, List<Received> taken) {
    WaitingRecords records = waiting.getOrDefault(partition, new WaitingRecords());
    if (!records.isEmpty()) {
      unsettled.add(partition);
    }
    int before = taken.size();
    while (!records.isEmpty() && taken.size() < polls.recordsMax()) {
      Record record = records.remove();
      taken.add(
          new Received(
              partition,
              record.offset(),
              record.timestampMs(),
              record.key(),
              record.value(),
              record.headers()));
    }
    if (taken.size() > before) {
      given.put(partition, taken.getLast().offset() + 1);
    }
    if (!records.isFull(polls.recordsMax())) {
      machine().resume(partition);
    }
  }

  @Override
  public void records(TopicPartition partition, List<Record> records) {
    WaitingRecords queue = waiting.computeIfAbsent(partition, _ -> new WaitingRecords());
    queue.addAll(records);
    if (queue.isFull(polls.recordsMax())) {
      machine().pause(partition);
    }
    // The following batches arrive in the same turn, and belong to the same poll.
    if (!finishing) {
      finishing = true;
      loop.post(
          () -> {
            finishing = false;
            tryFinish();
          });
    }
  }

  @Override
  public int recordBytesMax() {
    return polls.recordBytesMax();
  }

  /// A consumer that limits its records also limits the total size of its buffered records.
  @Override
  public boolean isFull() {
    long bytes = 0;
    if (polls.recordBytesMax() > 0) {
      for (var each : waiting.entrySet()) {
        bytes +=
            each.getValue().isEmpty() || paused.contains(each.getKey())
                ? 0
                : each.getValue().heapBytes();
      }
    }
    return bytes >= WaitingRecords.BYTES_MAX;
  }

  @Override
  public MemoryLimit memoryLimit() {
    return limit == MemoryLimit.NONE
        ? limit
        : (heldBytes, moreBytes) ->
            limit.allows(
                heldBytes + waiting.values().stream().mapToLong(WaitingRecords::heapBytes).sum(),
                moreBytes);
  }

  /// The offset of the next record to give; -1 if that is not known.
  long position(TopicPartition partition) {
    WaitingRecords records = waiting.get(partition);
    return records == null || records.isEmpty() ? machine().position(partition) : records.offset();
  }

  void seek(TopicPartition partition, CommittedOffset offset) {
    if (!machine().assignment().contains(partition)) {
      return;
    }
    waiting.remove(partition);
    given.put(partition, offset.offset());
    machine().seek(partition, offset);
    if (!paused.contains(partition)) {
      machine().resume(partition);
    }
  }

  void seekToTime(long timeMs, Reply<SortedMap<TopicPartition, Long>> outcome) {
    machine()
        .seekToTime(
            timeMs,
            outcome.after(
                found -> {
                  Admin.commits(found).forEach(this::seek);
                  outcome.answered(found);
                }));
  }

  void pause(List<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      paused.add(partition);
      machine().pause(partition);
    }
  }

  void resume(List<TopicPartition> partitions) {
    partitions.forEach(paused::remove);
    resumeIfReady(partitions);
    tryFinish();
  }

  /// Resumes the partitions that are not paused, full or being revoked.
  private void resumeIfReady(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      WaitingRecords records = waiting.get(partition);
      boolean fits = records == null || !records.isFull(polls.recordsMax());
      boolean stays = leaving.stream().noneMatch(each -> each.partitions.contains(partition));
      if (fits && stays && !paused.contains(partition)) {
        machine().resume(partition);
      }
    }
  }

  /// Commits the records that the application has polled.
  void commit(Reply<SortedMap<TopicPartition, CommittedOffset>> outcome) {
    unsettled.clear();
    machine().commit(Admin.commits(given), outcome);
  }

  /// Provides offsets for a transaction, unless its output would be duplicated.
  ///
  /// @param chosen null for the offsets after all polled records
  void forTransaction(
      @Nullable SortedMap<TopicPartition, Long> chosen, Reply<PolledOffsets> outcome) {
    if (settings.groupId() == null || polls.autoCommitMs() > 0) {
      outcome.failed(
          ErrorCode.INVALID_CONFIG,
          "offsets in a transaction need a consumer with group.id and enable.auto.commit=false");
      return;
    }
    SortedMap<TopicPartition, Long> offsets = chosen == null ? given : chosen;
    SortedSet<TopicPartition> gone = new TreeSet<>(offsets.keySet());
    gone.removeAll(machine().assignment());
    gone.addAll(forfeited);
    if (gone.isEmpty()) {
      unsettled.removeIf(one -> offsets.getOrDefault(one, -1L) >= given.getOrDefault(one, 0L));
      outcome.answered(
          new PolledOffsets(
              machine().groupMember(), machine().withLeaderEpochs(Admin.commits(offsets))));
    } else {
      outcome.failed(
          ErrorCode.ILLEGAL_GENERATION,
          "the consumer has lost " + gone + ": abort the transaction and rewind the consumer");
    }
  }

  void rewind() {
    waiting.clear();
    given.clear();
    done.clear();
    unsettled.clear();
    forfeited.clear();
    machine().rewind();
    resumeIfReady(machine().assignment());
  }

  void close(Runnable ended) {
    if (closed) {
      ended.run();
      return;
    }
    closed = true;
    finish(List.of());
    Runnable end = () -> machine().close(ended);
    autoCommit(given, end);
  }

  @Override
  public void assigned(SortedSet<TopicPartition> partitions) {
    forget(partitions);
  }

  /// If the application is processing records of these partitions, they are kept until its next
  /// poll, so that no other member gets the same records.
  @Override
  public void revoked(SortedSet<TopicPartition> partitions, Runnable gone) {
    waiting.keySet().removeAll(partitions);
    Leaving wanted = new Leaving(partitions, gone);
    leaving.add(wanted);
    boolean atWork =
        partitions.stream().anyMatch(each -> !Objects.equals(given.get(each), done.get(each)));
    if (!atWork) {
      giveUp(wanted);
    }
  }

  private void giveUp(Leaving wanted) {
    leaving.remove(wanted);
    SortedMap<TopicPartition, Long> theirs = new TreeMap<>(given);
    theirs.keySet().retainAll(wanted.partitions);
    forget(wanted.partitions);
    autoCommit(theirs, wanted.gone);
  }

  @Override
  public void lost(SortedSet<TopicPartition> partitions) {
    forget(partitions);
  }

  /// The buffered and the polled records belong to deleted topics.
  @Override
  public void restarted(SortedSet<TopicPartition> partitions) {
    waiting.keySet().removeAll(partitions);
    given.keySet().removeAll(partitions);
    done.keySet().removeAll(partitions);
    resumeIfReady(partitions);
  }

  @Override
  public void truncated(TopicPartition partition, long offset) {
    waiting.getOrDefault(partition, new WaitingRecords()).truncate(offset);
    given.computeIfPresent(partition, (_, next) -> Math.min(next, offset));
    done.computeIfPresent(partition, (_, next) -> Math.min(next, offset));
  }

  /// Retriable errors are hidden from the application, except for corrupt records.
  @Override
  public void failed(ErrorCode code, String message) {
    if (!code.retriable() || code == ErrorCode.CORRUPT_MESSAGE) {
      problem = new Refused(code, message);
      tryFinish();
    }
  }

  private void forfeit(SortedSet<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      if (unsettled.remove(partition)) {
        forfeited.add(partition);
      }
    }
  }

  private void forget(SortedSet<TopicPartition> partitions) {
    forfeit(partitions);
    waiting.keySet().removeAll(partitions);
    given.keySet().removeAll(partitions);
    done.keySet().removeAll(partitions);
    paused.removeAll(partitions);
    leaving.removeIf(each -> !Collections.disjoint(each.partitions, partitions));
  }

  private void commitIfDue() {
    long now = loop.nanos();
    boolean due = now - committedNanos >= polls.autoCommitMs() * 1_000_000;
    if (due && !done.isEmpty()) {
      committedNanos = now;
      autoCommit(done, () -> {});
    }
  }

  /// Commits these offsets if auto-commit is enabled, and continues even if that fails.
  private void autoCommit(SortedMap<TopicPartition, Long> offsets, Runnable next) {
    if (polls.autoCommitMs() == 0 || offsets.isEmpty()) {
      next.run();
      return;
    }
    machine()
        .commit(
            Admin.commits(offsets),
            Reply.of(
                _ -> next.run(),
                (code, message) -> {
                  log.warn(
                      "group {}: failed to commit offsets: {} {}",
                      settings.groupId(),
                      code,
                      message);
                  next.run();
                }));
  }

  /// Leaves the group if the application stops polling, so that other members get its partitions.
  private void watchPolls() {
    long intervalMs = settings.rebalanceTimeoutMs();
    long quietMs = poll == null ? (loop.nanos() - polledNanos) / 1_000_000 : 0;
    if (closed || idle) {
      return;
    }
    if (quietMs < intervalMs) {
      loop.after(intervalMs - quietMs, this::watchPolls);
      return;
    }
    idle = true;
    forget(machine().assignment());
    machine().unsubscribe(() -> {});
  }

  private Consumer machine() {
    Consumer made = machine;
    if (made == null) {
      throw new IllegalStateException("the consumer is not initialized");
    }
    return made;
  }

  /// Partitions being revoked, with the callback that releases them.
  private record Leaving(SortedSet<TopicPartition> partitions, Runnable gone) {}

  /// A poll that is waiting for records.
  private static final class Poll {
    private final CompletableFuture<List<Received>> promise;
    private Loop.Timer timer = Loop.Timer.NONE;

    Poll(CompletableFuture<List<Received>> promise) {
      this.promise = promise;
    }
  }
}
