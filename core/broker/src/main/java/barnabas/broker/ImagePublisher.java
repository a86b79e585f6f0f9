package barnabas.broker;

import barnabas.broker.shard.BugReporter;
import barnabas.broker.shard.Shard;
import barnabas.metadata.Metadata;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ClusterListener;
import barnabas.metadata.image.Ownership;
import barnabas.quorum.NodeFailure;
import barnabas.world.Invariant;
import java.util.List;
import java.util.function.Consumer;

/// Publishes each metadata change to every loop. Owned by the quorum's loop.
///
/// It starts once this broker has registered. Older metadata is withheld, since it may name the
/// node as a leader or lack topics that the node stores.
final class ImagePublisher implements ClusterListener {
  private final List<Shard> shards;
  private final Consumer<NodeFailure> failed;
  private final BugReporter bugs;
  private Consumer<ClusterImage> configListener = _ -> {};
  private boolean begun;

  ImagePublisher(Ports ports, List<Shard> shards, Consumer<NodeFailure> failed) {
    this.shards = shards;
    this.failed = failed;
    this.bugs = new BugReporter(ports.quorumLoop(), ports.meter());
  }

  void onConfigs(Consumer<ClusterImage> listener) {
    configListener = configListener.andThen(listener);
  }

  /// Hands out all of the present image.
  void begin(Metadata metadata) {
    Invariant.check(!begun, "the whole image is published once", metadata.index());
    begun = true;
    changed(ClusterDelta.whole(metadata.index(), metadata.image()));
  }

  @Override
  public void changed(ClusterDelta delta) {
    if (!begun) {
      return;
    }
    if (delta.changedConfigs().stream()
            .anyMatch(each -> each.kind() == ConfigResource.Kind.BROKER || hasTable(delta, each))
        || delta.deletedTopics().stream()
            .anyMatch(each -> hasTable(delta, ConfigResource.topic(each.name())))
        || delta.before().brokers().size() != delta.after().brokers().size()
        || changesTableWriters(
            delta.before().remoteLogs().tables(), delta.after().remoteLogs().tables())
        || !delta.before().features().equals(delta.after().features())) {
      configListener.accept(delta.after());
    }
    for (Shard shard : shards) {
      shard.loop().post(() -> shard.apply(delta));
    }
  }

  @Override
  public void bug(RuntimeException bug) {
    bugs.report("executing a metadata command", bug);
  }

  @Override
  public void failed(NodeFailure reason) {
    failed.accept(reason);
  }

  private static boolean hasTable(ClusterDelta delta, ConfigResource topic) {
    return delta.before().configs(topic).containsKey(TopicSettings.TABLE)
        || delta.after().configs(topic).containsKey(TopicSettings.TABLE);
  }

  private static boolean changesTableWriters(Ownership before, Ownership after) {
    return before.nextBrokerEpoch() != after.nextBrokerEpoch()
        || !before.refusal().equals(after.refusal());
  }
}
