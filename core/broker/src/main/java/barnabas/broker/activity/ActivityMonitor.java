package barnabas.broker.activity;

import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.NodeMonitors;
import barnabas.broker.shard.NodeProcess;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Samples a node's activity: after each regular lag poll, and every few seconds while clients ask
/// for it. Owned by the first loop of its node.
public final class ActivityMonitor {
  /// The duration of frequent sampling after a request.
  private static final long WATCH_MS = 30_000;

  private static final long INTERVAL_MS = 2_000;

  /// The interval for samples that are larger than [#LARGE_SIZE].
  private static final long LARGE_INTERVAL_MS = 5_000;

  private static final int LARGE_SIZE = 5_000;

  /// An idle node's sample up to this size is computed on the loop, to wake no worker thread.
  private static final int INLINE_SIZE_MAX = 200;

  /// A request waits for a new sample if the last one is older.
  private static final long AGE_MS_MAX = 8_000;

  /// The time limit for a sample's lag poll, after which it takes the previous poll's report.
  private static final long LAG_WAIT_MS = 1_000;

  /// The same if a request is waiting, and there is such a report.
  private static final long HURRIED_LAG_WAIT_MS = 100;

  /// A sample that takes longer has hit a bug.
  private static final long SAMPLE_MS_MAX = 10_000;

  private static final int REQUESTED_MAX = 64;

  private final Shard shard;
  private final Loop loop;
  private final Work work;
  private final NodeMonitors monitors;
  private final StandbyMonitor standby;
  private final List<Disk> disks;
  private final NodeProcess process;
  private final ToIntFunction<Shard> connections;
  private final List<ProduceSampler> samplers = new ArrayList<>();
  private final List<Consumer<@Nullable ActivitySnapshot>> waiting = new ArrayList<>();
  private final SequencedSet<Resource> requested = new LinkedHashSet<>();
  private final long startedMs;
  private @Nullable ActivitySnapshot snapshot;
  private @Nullable Sample running;
  private Loop.Timer next = Loop.Timer.NONE;
  private Consumer<Supplier<DescribeActivityResponse>> afterSample = _ -> {};
  private long watchedUntilMs;
  private long writtenBytes;

  /// @param shard the first one
  /// @param connections counts a shard's open connections, on its loop
  public ActivityMonitor(
      Shard shard,
      Work work,
      NodeMonitors monitors,
      List<Disk> disks,
      NodeProcess process,
      ToIntFunction<Shard> connections) {
    this.shard = shard;
    this.loop = shard.loop();
    this.work = work;
    this.monitors = monitors;
    this.standby = new StandbyMonitor(shard);
    this.disks = List.copyOf(disks);
    this.process = process;
    this.connections = connections;
    this.startedMs = nowMs(loop);
    this.watchedUntilMs = startedMs;
    for (Shard each : shard.shards()) {
      samplers.add(new ProduceSampler(each, work));
    }
    monitors.afterRegularPoll(this::polled);
  }

  /// The monotonic clock of snapshots.
  public static long nowMs(Loop loop) {
    return Math.floorDiv(loop.nanos(), 1_000_000);
  }

  /// A shard's sampler. Callable on any loop.
  public ProduceSampler sampler(Shard of) {
    return samplers.get(of.number());
  }

  /// The worker threads, on which snapshots are read. Callable on any loop.
  public Work work() {
    return work;
  }

  /// See `Node.onActivity`.
  public void afterSample(Consumer<Supplier<DescribeActivityResponse>> receiver) {
    afterSample = receiver;
  }

  /// Gets a complete and recent snapshot. Callable on any loop.
  ///
  /// @param subject a topic or group whose history is to be kept in preference to others
  /// @param answer called on the asking loop; with null if the sample has failed
  public void request(
      Shard asking, @Nullable Resource subject, Consumer<@Nullable ActivitySnapshot> answer) {
    asking.query(
        shard, () -> serve(subject, found -> shard.send(asking, () -> answer.accept(found))));
  }

  private void serve(@Nullable Resource subject, Consumer<@Nullable ActivitySnapshot> answer) {
    watchedUntilMs = nowMs(loop) + WATCH_MS;
    if (subject != null) {
      requested.addLast(subject);
      if (requested.size() > REQUESTED_MAX) {
        requested.removeFirst();
      }
    }
    ActivitySnapshot last = snapshot;
    if (last != null && last.complete && nowMs(loop) - last.atMs <= AGE_MS_MAX) {
      answer.accept(last);
    } else {
      waiting.add(answer);
      sampleCompletely();
    }
  }

  private void polled(LagReport report) {
    if (running == null && nowMs(loop) >= watchedUntilMs) {
      begin(false).read(report);
    }
  }

  private void sampleCompletely() {
    if (running != null) {
      return;
    }
    Sample sample = begin(true);
    boolean hurried = !waiting.isEmpty() && monitors.lag().last().nowMs() > 0;
    Loop.Timer patience =
        loop.after(
            hurried ? HURRIED_LAG_WAIT_MS : LAG_WAIT_MS, () -> sample.read(monitors.lag().last()));
    monitors
        .lag()
        .poll(
            report -> {
              patience.cancel();
              if (running == null && !monitors.isStopped()) {
                // The sample went ahead with older lags, or with none.
                begin(true).read(report);
              } else {
                sample.read(report);
              }
            });
  }

  private Sample begin(boolean complete) {
    Sample sample = new Sample(complete);
    running = sample;
    next.cancel();
    next = loop.after(SAMPLE_MS_MAX, this::abandon);
    return sample;
  }

  private void abandon() {
    running = null;
    answerWaiting(null);
  }

  private void finish(Sample sample, ActivitySnapshot computed, int size) {
    if (running != sample) {
      return;
    }
    running = null;
    snapshot = computed;
    var view =
        new ActivityView(computed, DescribeActivityRequest.DEFAULT, computed.atMs, (_, _) -> true);
    afterSample.accept(() -> view.node(process));
    next.cancel();
    if (computed.complete) {
      next = loop.after(size > LARGE_SIZE ? LARGE_INTERVAL_MS : INTERVAL_MS, this::continueWatch);
      answerWaiting(computed);
    } else if (!waiting.isEmpty()) {
      sampleCompletely();
    }
  }

  private void continueWatch() {
    if (nowMs(loop) < watchedUntilMs && !monitors.isStopped()) {
      sampleCompletely();
    }
  }

  private void answerWaiting(@Nullable ActivitySnapshot found) {
    List<Consumer<@Nullable ActivitySnapshot>> answers = new ArrayList<>(waiting);
    waiting.clear();
    answers.forEach(answer -> answer.accept(found));
  }

  /// One sample in progress.
  private final class Sample {
    private final boolean complete;
    private boolean reading;

    Sample(boolean complete) {
      this.complete = complete;
    }

    /// Reads the loops' counters. Only the first call counts.
    void read(LagReport lag) {
      if (reading) {
        return;
      }
      reading = true;
      if (complete) {
        read(SampleScope.COMPLETE, lag);
      } else {
        ResultCollector.<Shard, Long>all(
            shard.shards(), this::sumWritten, sums -> read(scopeAfter(sums), lag));
      }
    }

    private void sumWritten(Shard other, Consumer<Long> answer) {
      shard.query(
          other,
          () ->
              ShardReading.sumWritten(other, sum -> other.query(shard, () -> answer.accept(sum))));
    }

    /// @param sums the bytes that each loop has appended
    private SampleScope scopeAfter(List<Long> sums) {
      long before = writtenBytes;
      writtenBytes = 0;
      sums.forEach(sum -> writtenBytes += sum);
      return writtenBytes == before ? SampleScope.IDLE : SampleScope.ACTIVE;
    }

    private void read(SampleScope scope, LagReport lag) {
      standby.read(role -> read(scope, lag, role));
    }

    private void read(SampleScope scope, LagReport lag, StandbyMonitor.Reading role) {
      long atMs = nowMs(loop);
      ResultCollector.<Shard, ShardReading>all(
          shard.shards(),
          (other, answer) -> readShard(other, scope, answer),
          shards -> compute(atMs, scope, shards, lag, role));
    }

    private void readShard(Shard other, SampleScope scope, Consumer<ShardReading> answer) {
      shard.query(
          other,
          () ->
              ShardReading.take(
                  other,
                  sampler(other),
                  connections.applyAsInt(other),
                  scope,
                  found -> other.query(shard, () -> answer.accept(found))));
    }

    private void compute(
        long atMs,
        SampleScope scope,
        List<ShardReading> shards,
        LagReport lag,
        StandbyMonitor.Reading role) {
      List<DiskUsage.Reading> spaces = new ArrayList<>();
      for (Disk disk : disks) {
        spaces.add(
            new DiskUsage.Reading(
                disk.path(),
                shard.isOffline(disk.path()),
                shard.space(disk),
                process.deviceLoad(disk.path())));
      }
      NodeReading node =
          new NodeReading(
              atMs, scope, shard.image(), shards, spaces, lag, role, Set.copyOf(requested));
      ActivitySnapshot before = snapshot == null ? new ActivitySnapshot(startedMs) : snapshot;
      if (scope == SampleScope.IDLE && node.size() + before.topics.size() <= INLINE_SIZE_MAX) {
        finish(this, new ActivitySnapshot(before, node), node.size());
      } else {
        OffLoop.compute(
            shard,
            work,
            () -> new ActivitySnapshot(before, node),
            computed -> finish(this, computed, node.size()));
      }
    }
  }
}
