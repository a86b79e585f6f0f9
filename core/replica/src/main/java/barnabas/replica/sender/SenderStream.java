package barnabas.replica.sender;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.EpochHistory;
import barnabas.log.readiness.Need;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import barnabas.wire.Payload;
import barnabas.world.FileSlice;
import barnabas.world.Invariant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The leader's end of a replication stream: reads one partition for one follower, in chunks. Owned
/// by the partition's loop.
///
/// A stream starts paused, and sends records once the follower's log is known to match.
public final class SenderStream {
  private final ReplicationSender sender;
  private final long number;
  private final int partBytesMax;

  /// Null until the stream is metered or its follower is outside the ISR with a backlog.
  private @Nullable SendCredit credit;

  /// Null once the stream is served, since a broker may have a hundred thousand of them.
  private Poll.@Nullable Open position;

  /// From the follower's last report.
  private long startOffset;

  private long safeOffset;
  private boolean serving;
  private boolean watched;
  private boolean lacksSpace;
  private long nextOffset;
  private @Nullable StreamSource source;
  private boolean reading;
  private boolean preloaded;

  /// Whether the last read failed. The next one waits for a tick.
  private boolean failed;

  SenderStream(ReplicationSender sender, Poll.Open position) {
    this.sender = sender;
    this.number = position.stream();
    this.partBytesMax = position.partBytesMax();
    this.position = position;
    this.startOffset = position.startOffset();
    this.safeOffset = position.safeOffset();
    this.nextOffset = position.endOffset();
  }

  public int followerId() {
    return sender.brokerId();
  }

  /// The broker epoch of the follower's process.
  public long followerEpoch() {
    return sender.brokerEpoch();
  }

  /// The follower's log when the stream began. Only until it is served.
  public Poll.Open position() {
    return Objects.requireNonNull(position);
  }

  boolean wasServed() {
    return position == null;
  }

  int partBytesMax() {
    return partBytesMax;
  }

  PartitionId partition() {
    return new PartitionId(position().topicId(), position().partition());
  }

  /// Whether the follower would serve a consumer at an offset.
  public boolean servesConsumersAt(long offset) {
    return serving && offset >= startOffset && offset <= safeOffset;
  }

  /// Starts to send records and to apply the follower's reports.
  public void serve(StreamSource leader) {
    Invariant.check(source == null, "a stream must be opened only once", number);
    source = leader;
    position = null;
    schedule();
    count();
  }

  void take(Poll.Report report) {
    if (report.watched() && !watched) {
      schedule();
    }
    startOffset = report.startOffset();
    safeOffset = report.safeOffset();
    serving = report.serving();
    watched = report.watched();
    lacksSpace = report.lacksSpace();
    if ((credit != null || report.metered() || report.grantBytes() > 0) && credit().take(report)) {
      resume();
    }
    count();
  }

  /// Schedules new records. If they are throttled, only the new offsets are sent, after the linger
  /// time.
  public void wake() {
    if (source != null && allowedBytes(source) == 0) {
      sender.linger(this);
    } else {
      schedule();
    }
  }

  /// Schedules throttled records if there is credit now.
  public void resume() {
    if (source != null && hasBacklog(source) && allowedBytes(source) > 0) {
      schedule();
    }
  }

  /// Sends a part soon, with or without records.
  void schedule() {
    if (source != null && !reading && !failed) {
      sender.ready(this, source.isAwaited());
    }
  }

  /// Schedules new offsets: at once if consumers wait at the follower, else after the linger time.
  public void offsetsMoved() {
    if (watched) {
      schedule();
    } else {
      sender.linger(this);
    }
  }

  /// Reads again if the last read failed.
  public void retry() {
    if (failed) {
      failed = false;
      wake();
    }
  }

  public void end() {
    StreamSource served = source;
    source = null;
    sender.forget(this);
    spend(0);
    if (served != null) {
      served.ended();
    }
  }

  /// Ends the stream with a correction for the follower's log.
  public void end(Delivery.Correction correction) {
    end();
    sender.deliver(correction.withStream(number));
  }

  /// Ends the stream because its link is lost.
  void lost(int silentTicks) {
    if (source != null) {
      source.linkLost(silentTicks);
    }
    end();
  }

  /// Delivers the next part, with batches of one epoch.
  ///
  /// @param done runs when the read is over, possibly before this call returns
  void read(int bytesMax, Runnable done) {
    if (source == null || reading) {
      done.run();
      return;
    }
    PartitionLog log = source.log();
    if (!log.isReady(Need.READ) && hasBacklog(source)) {
      load(log);
      done.run();
      return;
    }
    EpochHistory epochs = log.epochs();
    int epoch = epochs.epochAt(nextOffset);
    EpochHistory.EpochEnd end =
        epoch == epochs.latest() ? null : epochs.endOf(epoch, log.endOffset());
    long epochEnd = Math.min(log.writtenOffset(), end == null ? Long.MAX_VALUE : end.endOffset());
    int allowedBytes = allowedBytes(source);
    long limit = allowedBytes == 0 ? nextOffset : epochEnd;
    reading = true;
    log.replicate(
        nextOffset,
        Math.min(bytesMax, allowedBytes),
        limit,
        result -> {
          reading = false;
          if (source != null && !preloads(source, result)) {
            deliver(source, result, epoch, limit);
          } else if (result instanceof ReadResult.Batches batches) {
            batches.payload().release();
          }
          done.run();
        });
  }

  /// Reads a backlog's next part into memory before it is queued on the link, where the parts of
  /// in-sync replicas would wait behind it. The log is then read again.
  private boolean preloads(StreamSource served, ReadResult result) {
    preloaded =
        !preloaded
            && !served.isAwaited()
            && result instanceof ReadResult.Batches(FileSlice slice, _, _)
            && slice
                .file()
                .preload(
                    sender.context().loop(), slice.position(), slice.size(), this::preloadEnded);
    if (preloaded) {
      reading = true;
      sender.preloadBegan();
    }
    return preloaded;
  }

  private void preloadEnded() {
    reading = false;
    schedule();
    sender.preloadEnded(this);
  }

  private void load(PartitionLog log) {
    reading = true;
    log.whenReady(
        Need.READ,
        refusal -> {
          reading = false;
          failed = refusal != null;
          if (failed && source != null) {
            source.readFailed(nextOffset);
          }
          schedule();
        });
  }

  private int allowedBytes(StreamSource served) {
    return isExempt(served) || !hasBacklog(served)
        ? Integer.MAX_VALUE
        : credit().claim(served.replica());
  }

  private SendCredit credit() {
    if (credit == null) {
      credit = new SendCredit(sender.context(), sender.brokerId(), this::resume);
    }
    return credit;
  }

  private void spend(int sentBytes) {
    if (credit != null) {
      credit.spend(sentBytes);
    }
  }

  /// A follower that producers wait for is never throttled.
  private static boolean isExempt(StreamSource served) {
    return served.isAwaited();
  }

  private boolean hasBacklog(StreamSource served) {
    return nextOffset < served.log().writtenOffset();
  }

  private void deliver(StreamSource served, ReadResult result, int epoch, long limit) {
    switch (result) {
      case ReadResult.Batches(Payload records, long next, _) -> {
        failed = records.size() == 0 && nextOffset < limit;
        Invariant.ordered(
            nextOffset, next, "a stream's offset must not decrease", served.log().id());
        nextOffset = next;
        if (records.size() > 0) {
          spend(records.size());
        }
        sender.deliver(served.part(number, epoch, records));
        resume();
      }
      case ReadResult.OutOfRange _ -> end(Delivery.Correction.DEFAULT);
      case ReadResult.Refused _ -> {
        failed = true;
        served.readFailed(nextOffset);
      }
    }
  }

  private void count() {
    if (source != null) {
      source.reported(startOffset, Math.min(safeOffset, nextOffset), lacksSpace);
    }
  }
}
