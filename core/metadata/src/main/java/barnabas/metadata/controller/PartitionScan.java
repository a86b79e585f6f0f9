package barnabas.metadata.controller;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Finds partitions in an image, a few thousand in each iteration of a loop, so that heartbeats are
/// served in between. Owned by that loop.
final class PartitionScan {
  private static final int PARTITIONS_PER_TURN = 4_000;

  private final Loop loop;
  private final Iterator<Topic> topics;
  private final Predicate<PartitionState> wanted;
  private final Consumer<PartitionId> found;
  private Iterator<PartitionState> partitions = Collections.emptyIterator();
  private Uuid topicId = Uuid.ZERO;
  private int index;
  private boolean stopped;

  /// @param found gets each partition that is wanted in this image, which may be outdated by then
  PartitionScan(
      Loop loop,
      ClusterImage image,
      Predicate<PartitionState> wanted,
      Consumer<PartitionId> found) {
    this.loop = loop;
    this.topics = image.topics().values().iterator();
    this.wanted = wanted;
    this.found = found;
  }

  /// @param done runs at the end unless the scan is stopped; at once for a small image
  void run(Runnable done) {
    for (int i = 0; i < PARTITIONS_PER_TURN && !stopped; i++) {
      if (partitions.hasNext()) {
        if (wanted.test(partitions.next())) {
          found.accept(new PartitionId(topicId, index));
        }
        index++;
      } else if (topics.hasNext()) {
        Topic topic = topics.next();
        partitions = topic.partitions().iterator();
        topicId = topic.id();
        index = 0;
      } else {
        done.run();
        return;
      }
    }
    if (!stopped) {
      loop.post(() -> run(done));
    }
  }

  void stop() {
    stopped = true;
  }
}
