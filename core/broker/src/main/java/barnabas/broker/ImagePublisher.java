package barnabas.broker;

import barnabas.broker.shard.BugReporter;
import barnabas.broker.shard.Shard;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ClusterListener;
import barnabas.quorum.NodeFailure;
import java.util.function.Consumer;

/// Publishes each metadata change to every loop. Owned by the quorum's loop.
///
/// It starts once this broker has registered. Older metadata is withheld, since it may name the
/// node as a leader or lack topics that the node stores.
final class ImagePublisher implements ClusterListener {
  private final Node node;
  private final BugReporter bugs;
  private Consumer<ClusterImage> configListener = _ -> {};
  private boolean begun;

  ImagePublisher(Node node) {
    this.node = node;
    this.bugs = new BugReporter(node.ports().quorumLoop(), node.ports().meter());
  }

  void onConfigs(Consumer<ClusterImage> listener) {
    configListener = configListener.andThen(listener);
  }

  /// Hands out all of the present image.
  void begin() {
    begun = true;
    changed(ClusterDelta.whole(node.metadata().index(), node.image()));
  }

  @Override
  public void changed(ClusterDelta delta) {
    if (!begun) {
      return;
    }
    if (delta.changedConfigs().stream().anyMatch(each -> each.kind() == ConfigResource.Kind.BROKER)
        || delta.before().brokers().size() != delta.after().brokers().size()
        || !delta.before().features().equals(delta.after().features())) {
      configListener.accept(delta.after());
    }
    for (Shard shard : node.shards()) {
      shard.loop().post(() -> shard.apply(delta));
    }
  }

  @Override
  public void bug(RuntimeException bug) {
    bugs.report("executing a metadata command", bug);
  }

  @Override
  public void failed(NodeFailure reason) {
    node.failed(reason);
  }
}
