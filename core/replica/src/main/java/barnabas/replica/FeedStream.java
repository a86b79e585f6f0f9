package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.EpochHistory;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Payload;
import org.jspecify.annotations.Nullable;

/// The leader's end of a stream: reads one partition for one follower, part after part. Owned by
/// the partition's loop.
///
/// It is held, then served once the logs are found to agree, then ended.
final class FeedStream {
  private final Feed feed;
  private final Poll.Open position;
  private final Allowance allowance;
  private Poll.Report reported;
  private long nextOffset;
  private @Nullable Source source;
  private boolean reading;

  /// Whether the last read failed. The next one waits for a tick.
  private boolean failed;

  FeedStream(Feed feed, Poll.Open position, Replicator replicator) {
    this.feed = feed;
    this.position = position;
    this.allowance = new Allowance(replicator, feed.brokerId(), this::resume);
    this.reported =
        Poll.Report.DEFAULT
            .withStartOffset(position.startOffset())
            .withSafeOffset(position.safeOffset());
    this.nextOffset = position.endOffset();
  }

  Feed feed() {
    return feed;
  }

  /// The follower's log when the stream began.
  Poll.Open position() {
    return position;
  }

  PartitionId partition() {
    return new PartitionId(position.topicId(), position.partition());
  }

  /// Whether the follower would serve a consumer at an offset.
  boolean servesConsumersAt(long offset) {
    return reported.serving()
        && offset >= reported.startOffset()
        && offset <= reported.safeOffset();
  }

  /// From now on records are sent, and reports count.
  void serve(Followers followers, FollowerState follower) {
    source = new Source(followers, follower);
    tell();
    count();
  }

  void take(Poll.Report report) {
    if (report.watched() && !reported.watched()) {
      tell();
    }
    reported = report;
    if (allowance.take(report)) {
      resume();
    }
    count();
  }

  /// There is something to send. Of records that have to wait, the follower hears in a while.
  void wake() {
    if (source != null && allowedBytes(source) == 0) {
      feed.linger(this);
    } else {
      tell();
    }
  }

  /// Records that had to wait may be allowed now.
  void resume() {
    if (source != null && hasBacklog(source) && allowedBytes(source) > 0) {
      tell();
    }
  }

  /// Sends a part soon, with or without records.
  void tell() {
    if (source != null && !reading && !failed) {
      feed.ready(this, source.follower.isAwaited());
    }
  }

  /// There are offsets to send. They can wait, unless consumers wait for them.
  void offsetsMoved() {
    if (reported.watched()) {
      tell();
    } else {
      feed.linger(this);
    }
  }

  /// Reads again if the last read failed.
  void retry() {
    if (failed) {
      failed = false;
      wake();
    }
  }

  void end() {
    Source served = source;
    source = null;
    feed.forget(this);
    allowance.spend(0);
    if (served != null) {
      served.follower.streamEnded();
      served.followers.watch();
    }
  }

  /// Ends it, and tells the follower what to do.
  void end(Delivery.Correction correction) {
    end();
    feed.deliver(correction.withStream(position.stream()));
  }

  /// Ends it because its link is gone.
  void lost(int silentTicks) {
    if (source != null) {
      source.follower.linkLost(silentTicks);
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
    PartitionLog log = source.followers.log();
    int epoch = log.epochs().epochAt(nextOffset);
    EpochHistory.EpochEnd end =
        epoch == log.epochs().latest() ? null : log.epochs().endOf(epoch, log.endOffset());
    long epochEnd = Math.min(log.writtenOffset(), end == null ? Long.MAX_VALUE : end.endOffset());
    int allowedBytes = allowedBytes(source);
    long limit = allowedBytes == 0 ? nextOffset : epochEnd;
    reading = true;
    log.read(
        nextOffset,
        Math.min(bytesMax, allowedBytes),
        limit,
        true,
        result -> {
          reading = false;
          if (source != null) {
            deliver(source, result, epoch, limit);
          } else if (result instanceof ReadResult.Batches batches) {
            batches.payload().release();
          }
          done.run();
        });
  }

  private int allowedBytes(Source served) {
    return isExempt(served.follower) || !hasBacklog(served)
        ? Integer.MAX_VALUE
        : allowance.claim(served.followers.replica());
  }

  /// Nothing slows down a follower for which producers wait.
  private static boolean isExempt(FollowerState follower) {
    return follower.isAwaited();
  }

  private boolean hasBacklog(Source served) {
    return nextOffset < served.followers.log().writtenOffset();
  }

  private void deliver(Source served, ReadResult result, int epoch, long limit) {
    switch (result) {
      case ReadResult.Batches(Payload records, long next) -> {
        failed = records.size() == 0 && nextOffset < limit;
        nextOffset = next;
        if (records.size() > 0) {
          allowance.spend(records.size());
        }
        feed.deliver(served.followers.part(served.follower, position.stream(), epoch, records));
        resume();
      }
      case ReadResult.OutOfRange _ -> end(Delivery.Correction.DEFAULT);
      case ReadResult.Refused _ -> {
        failed = true;
        served.followers.unreadable(nextOffset);
      }
    }
  }

  private void count() {
    if (source != null) {
      source.follower.reported(reported.startOffset(), Math.min(reported.safeOffset(), nextOffset));
      source.followers.advanced(source.follower);
    }
  }

  private record Source(Followers followers, FollowerState follower) {}
}
