package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.log.file.EpochHistory;
import barnabas.metadata.PartitionId;
import barnabas.wire.Payload;
import org.jspecify.annotations.Nullable;

/// The leader's end of a stream: reads one partition for one follower, part after part. Owned by
/// the partition's loop.
///
/// It is held, then served once the logs are found to agree, then ended.
final class FeedStream {
  private final Feed feed;
  private final Poll.Open position;
  private long startOffset;
  private long safeOffset;
  private long nextOffset;
  private @Nullable Source source;
  private boolean reading;

  /// Whether the last read failed. The next one waits for a tick.
  private boolean failed;

  FeedStream(Feed feed, Poll.Open position) {
    this.feed = feed;
    this.position = position;
    this.startOffset = position.startOffset();
    this.safeOffset = position.safeOffset();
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

  /// From now on records are sent, and reports count.
  void serve(Followers followers, FollowerState follower) {
    source = new Source(followers, follower);
    wake();
    count();
  }

  void take(Poll.Report report) {
    startOffset = report.startOffset();
    safeOffset = report.safeOffset();
    count();
  }

  /// There is something to send.
  void wake() {
    if (source != null && !reading && !failed) {
      feed.ready(this, source.follower.isAwaited());
    }
  }

  /// There are offsets to send, which can wait.
  void wakeLater() {
    feed.linger(this);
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
    long limit = Math.min(log.writtenOffset(), end == null ? Long.MAX_VALUE : end.endOffset());
    reading = true;
    log.read(
        nextOffset,
        bytesMax,
        limit,
        true,
        result -> {
          reading = false;
          if (source != null) {
            deliver(source.followers, result, epoch, limit);
          } else if (result instanceof ReadResult.Batches batches) {
            batches.payload().release();
          }
          done.run();
        });
  }

  private void deliver(Followers followers, ReadResult result, int epoch, long limit) {
    switch (result) {
      case ReadResult.Batches(Payload records, long next) -> {
        failed = records.size() == 0 && nextOffset < limit;
        nextOffset = next;
        feed.deliver(followers.part(position.stream(), epoch, records));
        if (nextOffset < followers.log().writtenOffset()) {
          wake();
        }
      }
      case ReadResult.OutOfRange _ -> end(Delivery.Correction.DEFAULT);
      case ReadResult.Refused _ -> {
        failed = true;
        followers.unreadable(nextOffset);
      }
    }
  }

  private void count() {
    if (source != null) {
      source.follower.reported(startOffset, Math.min(safeOffset, nextOffset));
      source.followers.advanced(source.follower);
    }
  }

  private record Source(Followers followers, FollowerState follower) {}
}
