package barnabas.broker.share;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.Partition;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.function.Consumer;

/// The context of one share partition: its identity, its settings and its lifetime. Owned by the
/// partition's loop.
///
/// Every callback goes through [#run]. So none runs after the end, and a bug ends only this share
/// partition, which the next request loads again.
final class ShareScope {
  final SharePartitions all;
  final String groupId;
  final PartitionId id;
  final Partition partition;
  final Loop loop;
  ShareSettings settings;

  private final Consumer<ErrorCode> onEnd;
  private boolean ended;

  /// @param onEnd gets the error for waiting requests
  ShareScope(
      SharePartitions all,
      String groupId,
      PartitionId id,
      Partition partition,
      Consumer<ErrorCode> onEnd) {
    this.all = all;
    this.groupId = groupId;
    this.id = id;
    this.partition = partition;
    this.loop = all.shard().loop();
    this.settings = all.settings(groupId, partition.topic());
    this.onEnd = onEnd;
  }

  boolean hasEnded() {
    return ended;
  }

  void run(Runnable task) {
    if (ended) {
      return;
    }
    try {
      task.run();
    } catch (RuntimeException bug) {
      all.shard().bugs().report("serving " + this, bug);
      end(ErrorCode.UNKNOWN_SERVER_ERROR);
    }
  }

  <T> Consumer<T> guard(Consumer<T> task) {
    return value -> run(() -> task.accept(value));
  }

  Loop.Timer after(long delayMs, Runnable task) {
    return loop.after(delayMs, () -> run(task));
  }

  void atTurnEnd(Runnable task) {
    loop.atTurnEnd(() -> run(task));
  }

  /// Ends it with the error that makes a client refresh its metadata and try again.
  void end() {
    end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  void end(ErrorCode error) {
    if (!ended) {
      ended = true;
      onEnd.accept(error);
    }
  }

  /// Whether a record that the queue gives up is written to another topic.
  boolean hasDeadLetters() {
    String topic = settings.deadLetterTopic();
    return !topic.isEmpty() && !topic.equals(partition.topic());
  }

  @Override
  public String toString() {
    return "share group "
        + ConfigRange.shortened(groupId)
        + " in "
        + partition.topic()
        + "-"
        + id.index();
  }
}
