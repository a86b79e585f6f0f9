package barnabas.sql.topic;

import barnabas.application.Cluster;
import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A materialization of a topic in a [TableStore]: the latest value of each key. A dedicated thread
/// tails the topic, from where the store left off if that is safe. Any thread may read.
public final class TableView implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableView.class);

  private static final int STEP_RECORDS_MAX = 1_000;
  private static final int STEP_BYTES_MAX = 1 << 20;
  private static final long PRUNE_INTERVAL_NANOS = 60_000_000_000L;

  private final Topics topics;
  private final String topic;
  private final Function<Received, Change> reading;
  private final boolean expiring;
  private final TableStore store;
  private final TableRows rows;
  private final Executor loading;
  private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();
  private final BlockingQueue<Waiter> waiters = new LinkedBlockingQueue<>();
  private volatile CompletableFuture<Boolean> wakeUp = new CompletableFuture<>();
  private volatile @Nullable SqlRefusal failure;
  private volatile QueryCounters counters = QueryCounters.NONE;
  private volatile List<TopicPartition> partitions = List.of();
  private volatile long currentMs;

  /// A record's effect on the view.
  public sealed interface Change extends Timed {
    Received record();

    @Override
    default long timeMs() {
      return record().timestampMs();
    }
  }

  /// Sets or removes a key.
  ///
  /// @param value null to remove the key
  @SuppressWarnings("ArrayRecordComponent")
  public record Put(Received record, byte[] key, byte @Nullable [] value) implements Change {}

  /// The record is skipped.
  public record Skip(Received record, Result.Problem problem) implements Change {}

  private record Waiter(Map<TopicPartition, Long> offsets, CompletableFuture<Boolean> reached) {}

  private TableView(
      Topics topics,
      String topic,
      Function<Received, Change> reading,
      boolean expiring,
      TableStore store,
      Executor loading) {
    this.loading = loading;
    this.topics = topics;
    this.topic = topic;
    this.reading = reading;
    this.expiring = expiring;
    this.store = store;
    rows = new TableRows(store);
  }

  /// Begins to load into the heap.
  public static TableView open(
      Cluster cluster, String topic, Function<Received, Change> reading, boolean expiring) {
    return open(cluster, topic, reading, expiring, new HeapTableStore(topic), Runnable::run);
  }

  /// Begins to load.
  ///
  /// @param expiring whether a row goes soon after retention deletes its record. Otherwise it stays
  ///   until the view is opened again
  /// @param store is opened and closed by the view's thread
  /// @param loading runs each step of the load on the calling thread, and may delay it
  public static TableView open(
      Cluster cluster,
      String topic,
      Function<Received, Change> reading,
      boolean expiring,
      TableStore store,
      Executor loading) {
    var view = new TableView(new Topics(cluster), topic, reading, expiring, store, loading);
    Thread.ofPlatform().name("view-" + topic).daemon().start(view::run);
    return view;
  }

  /// The total size of all views in the heap of this process.
  public static long allBytes() {
    return HeapTableStore.allBytes();
  }

  /// Waits until it has all records that the topic had when it was opened.
  ///
  /// @throws SqlRefusal if it has failed, then or since
  public void awaitLoaded() {
    Topics.awaitCancellably(loaded);
    requireAlive();
  }

  /// Waits until it has all that was committed by a time of the wall clock. It asks the broker only
  /// if it has not asked since.
  public void awaitCurrent(long timeMs) {
    awaitLoaded();
    if (currentMs <= timeMs) {
      long nowMs = System.currentTimeMillis();
      Topics.awaitCancellably(reached(Topics.await(topics.ends(partitions))));
      currentMs = nowMs;
    }
  }

  /// Completes when it has all before these offsets, or has ended.
  public CompletableFuture<Boolean> reached(Map<TopicPartition, Long> offsets) {
    var waiter = new Waiter(offsets, new CompletableFuture<>());
    waiters.add(waiter);
    wakeUp.complete(true);
    SqlRefusal ended = failure;
    if (ended != null) {
      waiter.reached.completeExceptionally(ended);
    }
    return waiter.reached;
  }

  public byte @Nullable [] get(byte[] key) {
    return rows.get(key);
  }

  /// The values of the keys that begin so, in the order of the keys.
  public Iterator<byte[]> scan(byte[] prefix) {
    return rows.scan(prefix);
  }

  /// The counts of the skipped records.
  public QueryCounters counters() {
    return counters;
  }

  public boolean hasEnded() {
    return failure != null || store.hasEnded();
  }

  /// @throws SqlRefusal if it has ended; earlier reads may then have been incomplete
  public void requireAlive() {
    SqlRefusal ended = failure;
    if (ended != null) {
      throw ended;
    }
  }

  @Override
  public void close() {
    failure = SqlRefusal.unavailable("The view of the topic '" + topic + "' was closed.");
    wakeUp.complete(true);
  }

  private void run() {
    try {
      store.open();
      try {
        follow();
      } catch (TableStore.Stale e) {
        if (loaded.isDone()) {
          throw e;
        }
        LOG.info("rebuilding the stored table of topic {}: {}", topic, e.getMessage());
        store.clear();
        follow();
      }
    } catch (TableStore.Stale e) {
      LOG.warn("the view of topic {} has stopped: {}", topic, e.getMessage());
      failure =
          SqlRefusal.unavailable(
              "The view of the topic '%s' must be rebuilt: %s.".formatted(topic, e.getMessage()));
    } catch (SqlRefusal e) {
      // Once it is closed, the cluster's clients may be too.
      if (failure == null) {
        LOG.warn("the view of topic {} has stopped: {}", topic, e.getMessage());
        failure = e;
      }
    } catch (RuntimeException e) {
      if (failure == null) {
        LOG.error("the view of topic {} has failed with an internal error", topic, e);
        failure = SqlRefusal.invalid("The view of the topic '" + topic + "' has failed: " + e);
      }
    } finally {
      if (failure == null) {
        failure = SqlRefusal.invalid("The view of the topic '" + topic + "' has failed.");
      }
      store.close();
      loaded.completeExceptionally(failure);
      waiters.forEach(waiter -> waiter.reached.completeExceptionally(failure));
      topics.close();
    }
  }

  private void follow() {
    long beganMs = System.currentTimeMillis();
    Topics.Topic described = topics.require(topic);
    Map<TopicPartition, Long> starts = topics.starts(described.partitions());
    TableProgress progress = TableProgress.of(store, topics, described, starts);
    try (var tailer = new TopicTailer<>(topics, topic, progress::startOffset, reading)) {
      progress.verify(tailer.ends());
      partitions = List.copyOf(tailer.ends().keySet());
      new Reader(tailer, progress, starts, beganMs).run();
    }
  }

  private static boolean release(Waiter waiter, TopicTailer<Change> tailer) {
    if (waiter.reached.isDone()) {
      return true;
    } else if (!tailer.ends().keySet().containsAll(waiter.offsets.keySet())) {
      return false;
    } else if (tailer.merge().hasReached(waiter.offsets)) {
      waiter.reached.complete(true);
      return true;
    }
    tailer.merge().expect(waiter.offsets);
    return false;
  }

  /// Copies the topic into the store. Owned by the view's thread.
  private final class Reader {
    private final TopicTailer<Change> tailer;
    private final TableProgress progress;
    private Map<TopicPartition, Long> starts;
    private long prunedNanos = System.nanoTime();

    /// The end offsets to reach next, and a time before they were asked for.
    private @Nullable Map<TopicPartition, Long> goal;

    private long goalMs;

    /// A time before the tailer's next request for end offsets.
    private long answeredMs;

    Reader(
        TopicTailer<Change> tailer,
        TableProgress progress,
        Map<TopicPartition, Long> starts,
        long beganMs) {
      this.tailer = tailer;
      this.progress = progress;
      this.starts = starts;
      goal = Map.copyOf(tailer.ends());
      goalMs = beganMs;
      answeredMs = beganMs;
    }

    void run() {
      rows.hideBefore(starts);
      while (failure == null) {
        wakeUp = new CompletableFuture<>();
        if (tailer.keepUp()) {
          learnEnds();
        }
        if (loaded.isDone()) {
          copySome();
        } else {
          loading.execute(this::copySome);
        }
        if (goal != null && tailer.merge().hasReached(goal)) {
          reachGoal();
        }
        if (loaded.isDone()) {
          waiters.removeIf(waiter -> release(waiter, tailer));
          prune();
        }
        store.maintain();
        if (!rows.isPurging()) {
          CompletableFuture.anyOf(tailer.merge().available(), wakeUp).join();
        }
      }
    }

    private void learnEnds() {
      partitions = List.copyOf(tailer.ends().keySet());
      if (goal == null) {
        goal = Map.copyOf(tailer.ends());
        goalMs = answeredMs;
      }
      answeredMs = System.currentTimeMillis();
    }

    private void copySome() {
      TimestampMerge<Change> merge = tailer.merge();
      List<TableStore.Entry> entries = new ArrayList<>();
      long bytes = 0;
      for (int count = 0;
          count < STEP_RECORDS_MAX && bytes < STEP_BYTES_MAX && merge.next() instanceof Change next;
          count++) {
        if (progress.advance(next) && next instanceof Put put) {
          entries.add(TableRows.entry(put));
          bytes += entries.getLast().bytes();
        }
      }
      Map<TopicPartition, Long> positions = new HashMap<>();
      tailer.ends().keySet().forEach(each -> positions.put(each, merge.position(each)));
      entries.addAll(progress.changes(positions));
      store.write(entries);
      counters = progress.skipped();
    }

    private void reachGoal() {
      progress.complete(goalMs);
      goal = null;
      if (!loaded.isDone()) {
        store.loaded();
        loaded.complete(true);
      }
    }

    private void prune() {
      if (expiring && !rows.isPurging() && System.nanoTime() - prunedNanos > PRUNE_INTERVAL_NANOS) {
        prunedNanos = System.nanoTime();
        starts = topics.starts(partitions);
        rows.hideBefore(starts);
      }
      if (rows.isPurging() || progress.needsPurge(starts)) {
        rows.purgeSome();
        if (!rows.isPurging()) {
          store.write(List.of(progress.purged(starts)));
        }
      }
    }
  }
}
