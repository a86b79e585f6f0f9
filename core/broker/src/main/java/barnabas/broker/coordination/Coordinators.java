package barnabas.broker.coordination;

import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.PartitionConfigs;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.GroupCoordinator;
import barnabas.coordinator.GroupRecordCodec;
import barnabas.coordinator.GroupSnapshot;
import barnabas.coordinator.assignment.ClusterTopics;
import barnabas.coordinator.engine.Coordinator;
import barnabas.coordinator.engine.PartitionEvents;
import barnabas.coordinator.hold.HoldLink;
import barnabas.coordinator.state.GroupMemory;
import barnabas.coordinator.transaction.MarkerDestination;
import barnabas.coordinator.transaction.PartitionName;
import barnabas.coordinator.transaction.ProducerIds;
import barnabas.coordinator.transaction.TransactionCoordinator;
import barnabas.coordinator.transaction.TransactionLink;
import barnabas.coordinator.transaction.TransactionMemory;
import barnabas.coordinator.transaction.TransactionRecordCodec;
import barnabas.coordinator.transaction.TransactionSnapshot;
import barnabas.log.retention.TrustedClock;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.wire.Uuid;
import barnabas.world.HeapBudget.Share;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The group and transaction coordinators of one loop, and the state that they share. Owned by that
/// loop.
public final class Coordinators {
  private final Shard shard;
  private final CoordinatorConfigs configs;
  private final Randomness randomness;
  private final ProducerIds producerIds;
  private final GroupMemory groupMemory;
  private final TransactionMemory transactionMemory;
  private final TrustedClock clock;
  private final ClusterTopics topics;
  private final TopicCoordinators<GroupCoordinator> groups;
  private final TopicCoordinators<TransactionCoordinator> transactions;
  private final Map<InternalTopic, TopicCoordinators<?>> byTopic =
      new EnumMap<>(InternalTopic.class);
  private final MarkerInbox markers;
  private final HoldRevocations revocations;
  private final ImplicitHoldWriter implicitHolds;
  private TransactionLink link;
  private VerificationSender verifications;

  /// Follows the partitions of a shard from now on.
  ///
  /// @param randomness for this loop alone
  /// @param all those of each loop by the number of its shard; complete before any is asked
  public Coordinators(
      Shard shard,
      Configs configs,
      Randomness randomness,
      ControllerClient controller,
      List<Coordinators> all) {
    this.shard = shard;
    this.configs = new CoordinatorConfigs(shard, configs);
    this.randomness = randomness;
    producerIds = new ProducerIdBlocks(shard, configs.nodeId(), controller);
    groupMemory =
        new GroupMemory(
            shard.heap().account(Share.GROUP_MEMBERS), shard.heap().account(Share.GROUP_STATE));
    transactionMemory = new TransactionMemory(shard.heap().account(Share.TRANSACTIONS));
    clock = new TrustedClock(shard.loop().wallMs(), shard.loop().nanos());
    topics =
        new ClusterTopics(
            shard.image(),
            AccessPolicy.of(configs.fixed()),
            topic -> PartitionConfigs.heldAgeMaxMs(configs, shard.image(), topic));
    groups =
        host(
            InternalTopic.CONSUMER_OFFSETS,
            this::groupCoordinator,
            other -> all.get(other.number()).groups());
    transactions =
        host(
            InternalTopic.TRANSACTION_STATE,
            this::transactionCoordinator,
            other -> all.get(other.number()).transactions());
    revocations = new HoldRevocations(shard);
    implicitHolds = new ImplicitHoldWriter(shard, controller, groups);
    markers = new MarkerInbox(shard);
    LocalTransactionLink local =
        new LocalTransactionLink(shard, transactions, other -> all.get(other.number()).markers);
    link =
        shard.interBrokerListener() == null ? local : new ClusterTransactionLink(local, controller);
    verifications = new VerificationSender(shard.loop(), link);
    shard.onChange(this::changed);
  }

  private <T extends Coordinator> TopicCoordinators<T> host(
      InternalTopic topic,
      BiFunction<Partition, Loop, T> make,
      Function<Shard, TopicCoordinators<T>> peers) {
    var hosted = new TopicCoordinators<>(shard, topic.topicName(), make, peers);
    byTopic.put(topic, hosted);
    return hosted;
  }

  /// The coordinators of an internal topic that has an [InternalTopic#coordinator].
  public TopicCoordinators<?> of(InternalTopic topic) {
    return Objects.requireNonNull(byTopic.get(topic), topic.topicName());
  }

  public TopicCoordinators<GroupCoordinator> groups() {
    return groups;
  }

  public TopicCoordinators<TransactionCoordinator> transactions() {
    return transactions;
  }

  public ProducerIds producerIds() {
    return producerIds;
  }

  /// Asks the coordinators of transactions for the partitions of this loop.
  public VerificationSender verifications() {
    return verifications;
  }

  /// The groups of the next coordinator on this loop, in the order of `__consumer_offsets`
  /// partitions; null after the last.
  ///
  /// @param partition of the coordinator before
  public @Nullable Surveyed collectAfter(int partition) {
    Map.Entry<Integer, CoordinatorHost<GroupCoordinator>> next =
        groups.here().higherEntry(partition);
    return next == null
        ? null
        : new Surveyed(next.getKey(), next.getValue().coordinator().snapshot());
  }

  /// The groups of one coordinator.
  ///
  /// @param partition the `__consumer_offsets` partition that they belong to
  public record Surveyed(int partition, List<GroupSnapshot> groups) {}

  /// A snapshot of the transactions that this loop coordinates.
  public TransactionSnapshot snapshotTransactions() {
    return TransactionSnapshot.sum(
        transactions.here().values().stream().map(host -> host.coordinator().snapshot()).toList());
  }

  /// See `Node.interceptTransactions`.
  public void intercept(BiFunction<Loop, TransactionLink, TransactionLink> wrap) {
    link = wrap.apply(shard.loop(), link);
    verifications = new VerificationSender(shard.loop(), link);
  }

  /// A partition that the image lacks has been deleted: the coordinator that added it to a
  /// transaction knew it, and its successors have newer metadata.
  private @Nullable MarkerDestination destination(PartitionName name) {
    Topic topic = shard.image().topic(name.topic());
    if (topic == null || name.index() >= topic.partitions().size()) {
      return null;
    }
    PartitionState state = topic.partitions().get(name.index());
    return new MarkerDestination(
        new PartitionId(topic.id(), name.index()), state.leader(), state.leaderEpoch());
  }

  private GroupCoordinator groupCoordinator(Partition partition, Loop loop) {
    return new GroupCoordinator(
        partition.id().partition(),
        loop,
        randomness,
        configs.groups(),
        groupMemory,
        clock,
        topics,
        new Link(),
        new PartitionEvents<>(shard.loop(), partition, shard.logs(), new GroupRecordCodec()));
  }

  private TransactionCoordinator transactionCoordinator(Partition partition, Loop loop) {
    return new TransactionCoordinator(
        partition.topic() + "-" + partition.id().partition(),
        loop,
        new TransactionCoordinator.Shared(
            configs.transactions(), transactionMemory, clock, producerIds, this::destination, link),
        () -> partition.leadership().leaderEpoch(),
        new PartitionEvents<>(shard.loop(), partition, shard.logs(), new TransactionRecordCodec()));
  }

  private void changed(ClusterDelta delta) {
    topics.follow(delta);
    implicitHolds.follow(delta);
    if (!delta.changedPartitions().isEmpty() || !delta.deletedTopics().isEmpty()) {
      transactions
          .here()
          .values()
          .forEach(host -> host.send(TransactionCoordinator::followLeaders));
    }
    for (Topic topic : delta.deletedTopics()) {
      groups.here().values().forEach(host -> host.send(each -> each.topicDeleted(topic.name())));
    }
  }

  private final class Link implements HoldLink {
    @Override
    public void revoke(
        Uuid topicId, SortedSet<Integer> partitions, Runnable revoked, Runnable failed) {
      revocations.ask(topicId, partitions, false, _ -> revoked.run(), failed);
    }

    @Override
    public void findStartOffsets(
        Uuid topicId,
        SortedSet<Integer> partitions,
        Consumer<Map<Integer, Long>> found,
        Runnable failed) {
      revocations.ask(topicId, partitions, true, found, failed);
    }

    @Override
    public void implicitHoldsChanged() {
      implicitHolds.compareSoon();
    }
  }
}
