package barnabas.replica;

import barnabas.log.PartitionLog;
import barnabas.wire.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The other replicas of a partition that this broker leads: whose streams are served, and how far
/// they have come together. Owned by the partition's loop, for one leader epoch.
final class Followers {
  private final Replica replica;
  private final PartitionLog log;
  private final Progress progress;
  private final Replicator replicator;
  private final List<FollowerState> all = new ArrayList<>(2);
  private final IsrPolicy isr;
  private final Drain drain;
  private int partitionEpoch = -1;
  private long spreadHighWatermark;
  private long spreadEverywhereOffset;

  Followers(Replica replica, PartitionLog log, Progress progress, Replicator replicator) {
    this.replica = replica;
    this.log = log;
    this.progress = progress;
    this.replicator = replicator;
    this.drain = new Drain(replica, log, replicator, all);
    this.isr = new IsrPolicy(replica, log, progress, replicator, all, drain);
    changed();
  }

  Replica replica() {
    return replica;
  }

  PartitionLog log() {
    return log;
  }

  IsrPolicy isr() {
    return isr;
  }

  Drain drain() {
    return drain;
  }

  /// The smallest safe end of those that are in the ISR, or on their way into it.
  long safeOffset() {
    long least = Long.MAX_VALUE;
    for (FollowerState follower : all) {
      if (follower.isAwaited()) {
        least = Math.min(least, follower.safeOffset());
      }
    }
    return least;
  }

  /// Up to where all replicas have the committed log, absent ones too.
  long everywhereOffset() {
    long least = progress.highWatermark();
    for (FollowerState follower : all) {
      least = Math.min(least, follower.safeOffset());
    }
    return Math.max(0, least);
  }

  /// The smallest start of the replicas that may be elected.
  long lowWatermark() {
    long least = log.startOffset();
    for (FollowerState follower : all) {
      if (isComplete(follower)) {
        least = Math.min(least, follower.startOffset());
      }
    }
    return Math.max(0, least);
  }

  /// The follower to which a consumer is sent, null if it stays with the leader (KIP-392).
  @Nullable FollowerState nearTo(ReadRequest request) {
    List<Integer> near = request.nearBrokers();
    if (near.isEmpty() || near.contains(replicator.brokerId())) {
      return null;
    }
    for (FollowerState follower : all) {
      if (near.contains(follower.brokerId()) && follower.servesConsumersAt(request.offset())) {
        return follower;
      }
    }
    return null;
  }

  /// Takes the partition's metadata and settings. A new partition epoch settles all that was
  /// proposed.
  void changed() {
    Leadership leadership = progress.leadership();
    if (leadership.partitionEpoch() != partitionEpoch) {
      partitionEpoch = leadership.partitionEpoch();
      assign(leadership.replicas());
      isr.settled();
      drain.partitionEpochChanged();
    }
    brokersChanged();
    eachStream(FeedStream::resume);
  }

  void brokersChanged() {
    for (FollowerState follower : all) {
      follower.registered(replicator.partitions().image().brokers().get(follower.brokerId()));
      isr.consider(follower);
      watchUnlessAtRest(follower);
    }
    isr.review();
  }

  /// Whether a stream is of this leader epoch, and from the registered process of a replica.
  boolean admits(FeedStream stream) {
    FollowerState follower = find(stream.feed().brokerId());
    return follower != null
        && isOfThisEpoch(stream)
        && isOfRegisteredProcess(stream, follower)
        && follower.isNewest(stream.position().stream());
  }

  /// Serves an admitted stream if the logs agree, else tells the follower what to do.
  void serve(FeedStream stream) {
    FollowerState follower = Objects.requireNonNull(find(stream.feed().brokerId()));
    Poll.Open position = stream.position();
    follower.opened(position.stream());
    watch();
    Delivery.Correction correction =
        new LogComparison(log.epochs(), log.startOffset(), log.writtenOffset(), purgedOffset())
            .correction(position, isComplete(follower));
    if (correction != null) {
      stream.end(correction);
      return;
    }
    if (position.damaged() && position.endOffset() < log.writtenOffset()) {
      log.suspect(position.endOffset());
    }
    follower.served(stream, log.writtenOffset());
    stream.serve(this, follower);
  }

  /// A follower has reported.
  void advanced(FollowerState follower) {
    isr.consider(follower);
    progress.advance();
  }

  /// The log's start or written end has moved.
  void logMoved() {
    replicator.noteProduced();
    eachStream(FeedStream::wake);
    watch();
  }

  /// Lets the followers know how far all have come, if that is news.
  void spreadOffsets() {
    long everywhere = everywhereOffset();
    if (spreadHighWatermark != progress.highWatermark() || spreadEverywhereOffset != everywhere) {
      spreadHighWatermark = progress.highWatermark();
      spreadEverywhereOffset = everywhere;
      eachStream(FeedStream::offsetsMoved);
    }
  }

  Delivery.Part part(FollowerState to, long stream, int batchEpoch, Payload records) {
    return new Delivery.Part(
        stream,
        log.startOffset(),
        progress.highWatermark(),
        log.endOffset(),
        everywhereOffset(),
        purgedOffset(),
        batchEpoch,
        records,
        !to.isAwaited() && replicator.isBusy(),
        List.of());
  }

  /// A read for a follower has failed. Committed records are repaired from another replica; others
  /// would hold the high watermark back for ever.
  void unreadable(long offset) {
    if (offset >= progress.highWatermark()) {
      replica.troubled("records can't be read for followers");
    }
  }

  void watch() {
    replica.watch();
  }

  void tick() {
    for (FollowerState follower : all) {
      follower.tick(
          log.writtenOffset(),
          follower.stream() != null || replicator.feeds().reach(follower.brokerId()));
      watchUnlessAtRest(follower);
    }
    isr.tick();
    progress.advance();
  }

  void stop() {
    drain.stop();
    eachStream(FeedStream::end);
  }

  private void watchUnlessAtRest(FollowerState follower) {
    if (!follower.isAtRest(log.writtenOffset())) {
      watch();
    }
  }

  private boolean isOfThisEpoch(FeedStream stream) {
    return stream.position().leaderEpoch() == progress.leadership().leaderEpoch();
  }

  private static boolean isOfRegisteredProcess(FeedStream stream, FollowerState follower) {
    return stream.feed().brokerEpoch() == follower.brokerEpoch();
  }

  private boolean isComplete(FollowerState follower) {
    return follower.mayBeInSync() || progress.leadership().isComplete(follower.brokerId());
  }

  private long purgedOffset() {
    return Math.min(log.purgedOffset(), progress.highWatermark());
  }

  private void assign(List<Integer> replicas) {
    eachStream(
        stream -> {
          if (!replicas.contains(stream.feed().brokerId())) {
            stream.end(Delivery.Correction.DEFAULT);
          }
        });
    all.removeIf(follower -> !replicas.contains(follower.brokerId()));
    for (int brokerId : replicas) {
      if (brokerId != replicator.brokerId() && find(brokerId) == null) {
        all.add(new FollowerState(brokerId));
      }
    }
  }

  private @Nullable FollowerState find(int brokerId) {
    for (FollowerState follower : all) {
      if (follower.brokerId() == brokerId) {
        return follower;
      }
    }
    return null;
  }

  private void eachStream(Consumer<FeedStream> task) {
    for (FollowerState follower : all) {
      FeedStream stream = follower.stream();
      if (stream != null) {
        task.accept(stream);
      }
    }
  }
}
