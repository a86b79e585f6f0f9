package barnabas.copy.imports;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.Append;
import barnabas.copy.log.Appends;
import barnabas.copy.log.Comparison;
import barnabas.copy.log.LogCopy;
import barnabas.copy.log.LogView;
import barnabas.copy.log.PartitionFollower;
import barnabas.copy.log.RecordComparison;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Copies the batches of some partitions over connections of its own. Used by one thread at a time.
final class ImportLane implements AutoCloseable {
  private final Endpoint source;
  private final Endpoint target;
  private final ImportContext context;
  private final LongAdder copiedBytes;

  /// One partition's import.
  static final class Partition {
    final PartitionFollower follower;
    final TopicDefinition original;
    final TopicDefinition copy;

    /// Whether an earlier run has copied records whose keys were not compared since.
    boolean wasInterrupted;

    Partition(
        PartitionFollower follower,
        TopicDefinition original,
        TopicDefinition copy,
        boolean wasInterrupted) {
      this.follower = follower;
      this.original = original;
      this.copy = copy;
      this.wasInterrupted = wasInterrupted;
    }
  }

  ImportLane(ImportContext context, LongAdder copiedBytes) {
    this.source = context.source().another();
    this.target = context.target().another();
    this.context = context;
    this.copiedBytes = copiedBytes;
  }

  /// @throws CopyFailure unless the source continues the copy
  static void require(TopicPartition partition, @Nullable Comparison comparison) {
    if (comparison != null && !comparison.isEqual()) {
      throw Cause.IMPORT_DIVERGED.failure(
          "%s: the source no longer has the records that were copied (%s), as after an unclean election or a long interruption",
          partition, comparison.reason());
    }
  }

  /// Copies up to the followers' goals. After a failure, their positions are invalid.
  void copy(
      List<PartitionFollower> followers,
      Map<TopicPartition, Partition> all,
      BooleanSupplier stopped) {
    var appends = new Appends(target);
    LogCopy.Sink sink =
        (follower, append) -> take(requireNonNull(all.get(follower.partition)), append, appends);
    new LogCopy(source, false).run(followers, sink, stopped);
    followers.forEach(each -> each.raiseStart(append -> sink.append(each, append)));
    appends.flush();
    followers.forEach(each -> require(each.partition, each.fault()));
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }

  private void take(Partition own, Append append, Appends appends) {
    TopicPartition partition = own.follower.partition;
    if (own.wasInterrupted && append.hasGap()) {
      appends.flush();
      compareKeys(own, append.offset());
      own.wasInterrupted = false;
    } else if (append.offset() > 0 && append.startOffset() > append.offset()) {
      context.report().note(partition + ": the source has deleted records before they were copied");
    }
    context.schemas().addNamedIn(append.bytes());
    copiedBytes.add(append.bytes().remaining());
    appends.add(partition, append.to(own.copy.topicId()));
  }

  /// Kafka does not tell whether its compaction has removed tombstones or abort markers that were
  /// not copied. So all keys are compared once it has passed the end of an interrupted copy.
  private void compareKeys(Partition own, long end) {
    TopicPartition partition = own.follower.partition;
    require(
        partition,
        new RecordComparison(
                LogView.of(source, own.original, partition),
                LogView.of(target, own.copy, partition))
            .ofAll(end));
  }
}
