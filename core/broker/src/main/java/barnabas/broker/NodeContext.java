package barnabas.broker;

import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.link.Connector;
import barnabas.link.Links;
import barnabas.metadata.Metadata;
import barnabas.metadata.image.ClusterImage;
import barnabas.quorum.Quorum;
import barnabas.wire.Uuid;
import barnabas.world.Disk;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parts of a node on which all others are built. Quorum, metadata and random numbers are used
/// on the quorum's loop, and each shard on its own.
///
/// @param incarnation identifies this run of the node
/// @param links those of the quorum's loop
record NodeContext(
    Ports ports,
    NodeSettings settings,
    SeededRandom random,
    Uuid incarnation,
    Links links,
    Quorum quorum,
    Metadata metadata,
    List<Shard> shards) {

  NodeContext {
    Invariant.check(
        shards.stream().map(Shard::loop).toList().equals(ports.loops()),
        "each loop has one shard, in the same order",
        ports.loops());
  }

  int id() {
    return settings.configs().nodeId();
  }

  ClusterImage image() {
    return metadata.image();
  }

  /// Whether the cluster has no other node. On the quorum's loop, once the image is up to date.
  boolean isAlone() {
    return quorum.membership().voters().equals(List.of(id()))
        && image().brokers().keySet().stream().allMatch(broker -> broker == id());
  }

  List<Disk> disks() {
    return ports.directories().stream().map(Ports.Directory::disk).toList();
  }

  ControllerClient controllerClient(Loop loop) {
    return new ControllerClient(loop, ports.quorumLoop(), metadata, ports.loops());
  }

  /// @param listener the one at which other nodes are usually dialled from that loop
  static Links newLinks(Ports ports, NodeSettings settings, Loop loop, @Nullable String listener) {
    Links made = new Links(loop, ports.network(), settings.configs().nodeId());
    var dialling = settings.cluster().dialling();
    if (listener != null && !dialling.isEmpty()) {
      made.secure(new Connector(dialling, listener, ports.work(), ports.randomness()));
    }
    return made;
  }
}
