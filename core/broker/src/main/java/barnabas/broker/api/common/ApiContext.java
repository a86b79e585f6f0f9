package barnabas.broker.api.common;

import barnabas.broker.activity.ActivityMonitor;
import barnabas.broker.coordination.Coordinators;
import barnabas.broker.coordination.TopicCoordinators;
import barnabas.broker.shard.BrokerSettings;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.NodeProcess;
import barnabas.broker.shard.SecurityUpdates;
import barnabas.broker.shard.Shard;
import barnabas.broker.share.SharePartitions;
import barnabas.coordinator.GroupCoordinator;
import barnabas.coordinator.transaction.ProducerIds;
import barnabas.coordinator.transaction.TransactionCoordinator;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Configs;
import barnabas.world.Disk;
import barnabas.world.LogLevels;
import java.util.List;
import java.util.function.Supplier;

/// The dependencies of one loop's request handlers.
///
/// @param disks all log directories
/// @param coordinators the coordinators of each loop, by loop index; each must be called on that
///   loop
/// @param firstFetchSessionId the first fetch session id, drawn at random
public record ApiContext(
    Shard shard,
    int brokerId,
    ControllerClient controller,
    Configs configs,
    List<Coordinators> coordinators,
    SharePartitions shares,
    List<Disk> disks,
    LogLevels logLevels,
    NodeProcess process,
    Supplier<SecurityUpdates> security,
    ActivityMonitor activity,
    int firstFetchSessionId) {

  public AdminContext admin() {
    return new AdminContext(
        configs, shard::image, controller, disks, logLevels, process, security, null);
  }

  public BrokerSettings settings() {
    return shard.settings();
  }

  /// This loop's access to the group coordinators.
  public TopicCoordinators<GroupCoordinator> groups() {
    return coordinators.get(shard.number()).groups();
  }

  /// This loop's access to the transaction coordinators.
  public TopicCoordinators<TransactionCoordinator> transactions() {
    return coordinators.get(shard.number()).transactions();
  }

  /// This loop's access to the coordinators of an internal topic.
  public TopicCoordinators<?> coordinatorsOf(InternalTopic topic) {
    return coordinators.get(shard.number()).of(topic);
  }

  public ProducerIds producerIds() {
    return coordinators.get(shard.number()).producerIds();
  }
}
