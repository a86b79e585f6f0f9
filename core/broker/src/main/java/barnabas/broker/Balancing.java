package barnabas.broker;

import barnabas.broker.balance.AutoBalancer;
import barnabas.broker.balance.LoadMeter;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.Configs;
import barnabas.world.Disk;
import java.util.List;

/// Adds balancing by traffic and size to a node. The testkit's brokers run without it.
public final class Balancing {

  private Balancing() {}

  /// To be called before the node's start.
  public static void install(Node node) {
    Ports ports = node.ports();
    Configs configs = node.settings().configs();
    Shard first = node.shards().getFirst();
    List<Disk> disks = node.context().disks();
    LoadMeter meter = new LoadMeter(first, configs, ports.work(), disks);
    node.shards().forEach(shard -> shard.measureLoadBy(meter));
    var controller = node.context().controllerClient(first.loop());
    new AutoBalancer(first, configs, ports.work(), meter, controller, node.services().watches())
        .start();
  }
}
