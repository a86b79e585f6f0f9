package barnabas.tools.records;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.MissingTopics;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.Admin;
import barnabas.client.CommittedOffset;
import barnabas.client.Consumer;
import barnabas.client.ConsumerListener;
import barnabas.client.ConsumerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.record.BoundedRecords;
import barnabas.record.Record;
import barnabas.tools.output.Terminal;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs the consumer of `consume`: prints records until the requested end, and commits offsets.
/// Owned by the tool's loop, except for [#interrupt].
final class ConsumeRun implements ConsumerListener {

  private static final long POLL_MS = 20;
  private static final long WATCH_MS = 250;
  private static final long TOPIC_TIMEOUT_NANOS = 10_000_000_000L;
  private static final long OUTAGE_NANOS_MAX = 15_000_000_000L;
  private static final long SHUTDOWN_SECONDS = 3;
  private static final int POLLS_PER_COMMIT = 250;

  /// Printing copies a record several times.
  static final int RECORD_BYTES_MAX = (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);

  private final ToolLoop loop;
  private final ConsumerSettings settings;
  private final RecordSelection selection;
  private final RecordFormat format;
  private final Terminal terminal;
  private final Consumer consumer;
  private final Admin admin;
  private final @Nullable ByteBuffer key;
  private final SortedMap<TopicPartition, Long> printed = new TreeMap<>();
  private final SortedMap<TopicPartition, Long> ends = new TreeMap<>();
  private final SortedMap<TopicPartition, Long> highWatermarks = new TreeMap<>();

  /// The number of records still to skip in each partition.
  private final SortedMap<TopicPartition, Long> surplus = new TreeMap<>();

  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final Progress progress;
  private final OutageReporter outage;
  private @Nullable LastRecords search;
  private long left;
  private long taken;
  private long pollCount;
  private boolean idle;
  private boolean hasSkipped;
  private boolean stopping;
  private boolean interrupted;

  ConsumeRun(
      ToolLoop loop,
      ConsumerSettings settings,
      RecordSelection wish,
      RecordFormat format,
      Terminal terminal) {
    this.loop = loop;
    this.settings = settings;
    this.selection = wish;
    this.format = format;
    this.terminal = terminal;
    this.left = wish.count();
    boolean watched = terminal.screens().err() && !terminal.screens().out() && !wish.follow();
    this.progress = new Progress(terminal.err(), watched, loop.loop()::nanos);
    this.outage = new OutageReporter(terminal.err(), "consume", loop.loop()::nanos);
    this.key = wish.key() == null ? null : Utf8.bytes(wish.key());
    this.consumer = new Consumer(loop.loop(), loop.connector(), loop.randomness(), settings, this);
    this.admin = new Admin(loop.loop(), loop.connector(), settings.client());
  }

  /// On the loop: reads until there is nothing more to do, then completes the promise with whether
  /// no record was skipped.
  void begin(CompletableFuture<Boolean> promise) {
    ended.whenComplete(
        (done, failure) -> {
          if (failure == null) {
            promise.complete(done);
          } else if (!interrupted) {
            promise.completeExceptionally(failure);
          }
        });
    selection.topics().forEach(consumer.cluster()::want);
    watch();
    awaitTopics(loop.loop().nanos());
  }

  /// Called from the Ctrl-C handler's thread. Commits and leaves the group within a time limit, and
  /// prints a message if that fails.
  void interrupt() {
    if (!ended.isDone()) {
      loop.loop()
          .post(
              () -> {
                interrupted = true;
                stop();
              });
      try {
        ended.get(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException refused) {
        Throwable why = refused.getCause();
        terminal.message("consume: " + (why == null ? refused : why).getMessage());
      } catch (TimeoutException silent) {
        terminal.message(
            "consume: the offsets were not committed: no broker answers, or the output is blocked");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    terminal.flushUnlessBlocked();
  }

  private void awaitTopics(long sinceNanos) {
    var found = new ArrayList<Topology.Topic>();
    for (String topic : selection.topics()) {
      Topology.Topic known = consumer.cluster().topology().topic(topic);
      if (known == null || known.partitions().isEmpty()) {
        awaitTopic(topic, known, sinceNanos);
        return;
      }
      found.add(known);
    }
    read(found);
  }

  private void awaitTopic(String topic, Topology.@Nullable Topic known, long sinceNanos) {
    if (known != null && known.error() == ErrorCode.INVALID_TOPIC_EXCEPTION) {
      fail("'" + topic + "' is not a valid topic name");
    } else if (known != null && known.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      fail(BlockingAdmin.errorMessage(known.error(), "topic " + topic));
    } else if (known != null
        && known.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        && !selection.follow()) {
      fail(MissingTopics.absent(topic, ""));
    } else if (known == null && loop.loop().nanos() - sinceNanos > TOPIC_TIMEOUT_NANOS) {
      fail("no broker returned metadata for topic " + topic);
    } else {
      loop.loop().after(POLL_MS, () -> awaitTopics(sinceNanos));
    }
  }

  private void read(List<Topology.Topic> topics) {
    if (settings.groupId() != null && (selection.follow() || !settings.readCommitted())) {
      subscribe();
      return;
    }
    var partitions = new ArrayList<TopicPartition>();
    for (Topology.Topic topic : topics) {
      for (int index : selection.partitions()) {
        if (index < 0 || index >= topic.partitions().size()) {
          fail("topic %s has no partition %d".formatted(topic.name(), index));
          return;
        }
      }
      for (Topology.Partition one : topic.partitions()) {
        if (selection.partitions().isEmpty() || selection.partitions().contains(one.index())) {
          partitions.add(new TopicPartition(topic.name(), one.index()));
        }
      }
    }
    at(
        partitions,
        Admin.LATEST,
        end -> {
          highWatermarks.putAll(end);
          if (selection.mistake(end.values()) instanceof String mistake) {
            fail(mistake);
          } else if (settings.readCommitted()) {
            findStableEnds(partitions);
          } else {
            findStarts(partitions, end);
          }
        });
  }

  private void subscribe() {
    consumer.subscribe(selection.topics());
    poll();
  }

  private void findStableEnds(List<TopicPartition> partitions) {
    var latest = new TreeMap<TopicPartition, Long>();
    partitions.forEach(one -> latest.put(one, Admin.LATEST));
    consumer.offsetsFor(
        latest,
        Reply.of(
            stable -> {
              warnOfOpenTransactions(stable);
              if (settings.groupId() == null) {
                findStarts(partitions, stable);
              } else {
                subscribe();
              }
            },
            this::failed));
  }

  private void warnOfOpenTransactions(SortedMap<TopicPartition, Long> stable) {
    List<TopicPartition> held =
        stable.keySet().stream()
            .filter(one -> stable.getOrDefault(one, 0L) < highWatermarks.getOrDefault(one, 0L))
            .filter(one -> stable.getOrDefault(one, 0L) < selection.untilOffset())
            .toList();
    if (!held.isEmpty() && !selection.follow()) {
      terminal.message(stopsBefore(held));
    }
  }

  static String stopsBefore(List<TopicPartition> held) {
    return "consume: stops before open transactions in %s; './barnabas transactions list' shows them"
        .formatted(held);
  }

  /// @param end how far this consumer can read now
  private void findStarts(List<TopicPartition> partitions, SortedMap<TopicPartition, Long> end) {
    end.forEach((one, offset) -> ends.put(one, Math.min(offset, selection.untilOffset())));
    if (selection.start() instanceof StartingPoint.Since since) {
      at(partitions, since.timeMs(), found -> consumeFrom(partitions, found));
    } else if (selection.start() instanceof StartingPoint.BeforeEnd last) {
      fromBefore(partitions, end, last.records());
    } else if (selection.start() instanceof StartingPoint.At at) {
      var offsets = new TreeMap<TopicPartition, Long>();
      partitions.forEach(one -> offsets.put(one, at.offset()));
      consumeFrom(partitions, offsets);
    } else {
      consumeFrom(partitions, new TreeMap<>());
    }
  }

  private void fromBefore(
      List<TopicPartition> partitions, SortedMap<TopicPartition, Long> end, long records) {
    Reply<SortedMap<TopicPartition, LastRecords.Start>> counted =
        Reply.of(
            starts -> {
              search = null;
              var offsets = new TreeMap<TopicPartition, Long>();
              starts.forEach((one, start) -> offsets.put(one, start.offset()));
              starts.forEach((one, start) -> surplus.put(one, start.surplus()));
              consumeFrom(partitions, offsets);
            },
            this::failed);
    var last = new LastRecords(loop, settings, records, counted);
    search = last;
    at(partitions, Admin.EARLIEST, first -> last.find(first, end));
  }

  private void at(
      List<TopicPartition> partitions,
      long time,
      java.util.function.Consumer<SortedMap<TopicPartition, Long>> then) {
    var times = new TreeMap<TopicPartition, Long>();
    partitions.forEach(one -> times.put(one, time));
    admin.listOffsets(times, Reply.of(then, this::failed));
  }

  /// @param offsets where to begin; -1 for the end, absent to follow `auto.offset.reset`
  private void consumeFrom(
      List<TopicPartition> partitions, SortedMap<TopicPartition, Long> offsets) {
    consumer.assign(partitions);
    offsets.forEach(
        (one, offset) -> consumer.seek(one, within(offset, highWatermarks.getOrDefault(one, 0L))));
    poll();
  }

  private static long within(long offset, long end) {
    return offset < 0 ? end : Math.min(offset, end);
  }

  @Override
  public void assigned(SortedSet<TopicPartition> partitions) {
    ends.keySet().retainAll(partitions);
    printed.keySet().retainAll(partitions);
    idle = partitions.isEmpty();
  }

  @Override
  public void revoked(SortedSet<TopicPartition> partitions) {
    commitPrinted();
  }

  @Override
  public void records(TopicPartition partition, List<Record> records) {
    int passed = (int) Math.min(records.size(), surplus.getOrDefault(partition, 0L));
    surplus.computeIfPresent(partition, (_, count) -> count - passed);
    for (Record record : records.subList(passed, records.size())) {
      if (left == 0 || stopping || isPastEnd(partition, record)) {
        break;
      }
      if (beforeTheStart(partition, record) || selection.isOutsideTimes(record)) {
        continue;
      }
      printed.put(partition, record.offset() + 1);
      if (BoundedRecords.skipReason(record.headers()) != null) {
        hasSkipped = true;
        terminal
            .err()
            .printf(
                "consume: skipped offset %d of %s: too large for the heap; BARNABAS_OPTS=-Xmx... raises the limit of %d MiB%n",
                record.offset(), partition, RECORD_BYTES_MAX >> 20);
      } else if (key == null || key.equals(record.key())) {
        left--;
        taken++;
        format.print(terminal, partition, record);
      }
    }
    if (progress.due()) {
      progress.report(taken, "records", part());
    }
    if (terminal.out().closed()) {
      // The output was not delivered, so its offsets are not committed.
      printed.clear();
      stop();
    } else if (left == 0) {
      stop();
    }
  }

  @Override
  public void truncated(TopicPartition partition, long offset) {
    terminal.message(
        "consume: %s has lost its records from offset %d on".formatted(partition, offset));
    printed.computeIfPresent(partition, (_, next) -> Math.min(next, offset));
    ends.remove(partition);
  }

  @Override
  public int recordBytesMax() {
    return RECORD_BYTES_MAX;
  }

  /// A broker's search by time also finds transaction markers, which have the time of the commit.
  /// Older records may follow them, so the records' own times decide where to start and to end.
  private boolean beforeTheStart(TopicPartition partition, Record record) {
    return selection.start() instanceof StartingPoint.Since since
        && record.timestampMs() < since.timeMs()
        && !printed.containsKey(partition)
        && record.offset() < highWatermarks.getOrDefault(partition, 0L);
  }

  /// Whether a record is past the requested end.
  private boolean isPastEnd(TopicPartition partition, Record record) {
    Long end = ends.get(partition);
    return !selection.follow() && end != null && record.offset() >= end;
  }

  @Override
  public void storageFailed(TopicPartition partition, long offset) {
    outage.storageFailed(partition, offset);
  }

  @Override
  public void failed(ErrorCode code, String message) {
    fail(BlockingAdmin.errorMessage(code, message));
  }

  private void watch() {
    if (stopping) {
      return;
    }
    Consumer active = search == null ? consumer : search.consumer();
    boolean hopeless = outage.isHopeless(null, active.cluster(), admin.cluster());
    String trouble = outage.trouble();
    if (trouble != null
        && (hopeless || outage.lasted() > OUTAGE_NANOS_MAX && !selection.follow())) {
      fail(hopeless ? trouble : "no broker answers any more (" + trouble + ")");
    } else {
      loop.loop().after(WATCH_MS, this::watch);
    }
  }

  private void poll() {
    if (stopping) {
      return;
    }
    printed.replaceAll(this::pastMarkers);
    if (!selection.follow() && (idle || atEnd())) {
      stop();
    } else {
      pollCount++;
      if (pollCount % POLLS_PER_COMMIT == 0) {
        commitPrinted();
      }
      loop.loop().after(POLL_MS, this::poll);
    }
  }

  /// Markers and aborted records count as printed, so that a group that has read all has no lag.
  private long pastMarkers(TopicPartition partition, long offset) {
    long end = selection.follow() ? Long.MAX_VALUE : ends.getOrDefault(partition, Long.MAX_VALUE);
    return Math.max(offset, Math.min(end, consumer.position(partition)));
  }

  private void endSearch() {
    if (search != null) {
      search.close();
    }
  }

  /// The fraction of the requested records read; negative if unknown.
  private double part() {
    if (selection.count() != Long.MAX_VALUE) {
      return (double) taken / selection.count();
    }
    long open = 0;
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      open += Math.max(0, end.getValue() - consumer.position(end.getKey()));
    }
    return selection.key() == null
            && settings.groupId() == null
            && selection.until() instanceof StartingPoint.Latest
        ? (double) taken / Math.max(1, taken + open)
        : -1;
  }

  private boolean atEnd() {
    for (TopicPartition one : consumer.assignment()) {
      long end = consumer.endOffset(one);
      if (end >= 0) {
        ends.putIfAbsent(one, end);
      }
      Long wanted = ends.get(one);
      if (wanted == null || consumer.position(one) < wanted) {
        return false;
      }
    }
    return !consumer.assignment().isEmpty();
  }

  /// A best-effort commit in case this process dies. Only the final commit reports errors.
  private void commitPrinted() {
    if (settings.groupId() != null && !printed.isEmpty() && !stopping) {
      consumer.commit(printedOffsets(), Reply.of(_ -> {}, (_, _) -> {}));
    }
  }

  private Map<TopicPartition, CommittedOffset> printedOffsets() {
    Map<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
    printed.forEach((partition, offset) -> offsets.put(partition, CommittedOffset.of(offset)));
    return offsets;
  }

  /// Commits only the printed records, even if more were fetched.
  private void stop() {
    if (stopping) {
      return;
    }
    stopping = true;
    progress.close();
    endSearch();
    admin.close();
    if (settings.groupId() == null || printed.isEmpty()) {
      consumer.close(() -> ended.complete(!hasSkipped));
      return;
    }
    consumer.commit(
        printedOffsets(),
        Reply.of(
            _ -> consumer.close(() -> ended.complete(!hasSkipped)),
            (code, message) -> fail("the offsets were not committed: " + code + ": " + message)));
  }

  private void fail(String line) {
    stopping = true;
    progress.close();
    endSearch();
    consumer.abandon();
    admin.close();
    ended.completeExceptionally(new ToolFailure(line));
  }
}
