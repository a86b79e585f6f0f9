package barnabas.broker.coordination;

import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.engine.Coordinator;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.replica.model.Verifier;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a coordinator for each partition of an internal topic that this loop owns, and routes
/// requests for the other partitions to their loops. Owned by that loop.
///
/// A key is a group id or a transactional id. A request runs on the coordinator's loop, and gets
/// exactly one answer, on this loop.
public final class TopicCoordinators<T extends Coordinator> {
  private final Shard shard;
  private final String topic;
  private final Function<Shard, TopicCoordinators<T>> peers;
  private final NavigableMap<Integer, CoordinatorHost<T>> hosts = new TreeMap<>();

  /// Follows the partitions of a shard from now on.
  ///
  /// @param make makes the coordinator of a partition, on the loop that it is given
  /// @param peers finds those of the same topic on any loop
  TopicCoordinators(
      Shard shard,
      String topic,
      BiFunction<Partition, Loop, T> make,
      Function<Shard, TopicCoordinators<T>> peers) {
    this.shard = shard;
    this.topic = topic;
    this.peers = peers;
    shard.partitions().onArrival(partition -> arrived(partition, make));
    shard.onChange(_ -> forgetDeparted());
  }

  /// The partition that a key belongs to; null while the topic does not exist.
  public @Nullable PartitionId partitionOf(String key) {
    Topic known = shard.image().topic(topic);
    return known == null || known.partitions().isEmpty()
        ? null
        : new PartitionId(known.id(), Coordinator.partitionFor(key, known.partitions().size()));
  }

  /// The leader and replicas of that partition; null likewise.
  public @Nullable PartitionState stateOf(String key) {
    PartitionId id = partitionOf(key);
    return id == null ? null : shard.image().partition(id);
  }

  /// The partitions on this loop whose coordinators take requests.
  public List<Integer> loadedHere() {
    return hosts.entrySet().stream()
        .filter(each -> each.getValue().coordinator().isOpen())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The coordinator of a partition on this loop; null unless it takes requests.
  public @Nullable T loaded(int partition) {
    CoordinatorHost<T> host = hosts.get(partition);
    return host != null && host.coordinator().isOpen() ? host.coordinator() : null;
  }

  /// The leader epoch of a partition on this loop; -1 if it is not here.
  public int leaderEpoch(int partition) {
    CoordinatorHost<T> host = hosts.get(partition);
    return host == null ? -1 : host.partition().leadership().leaderEpoch();
  }

  /// Asks the coordinator of a key.
  ///
  /// @param refused builds the result if it can't be reached
  public <A> void ask(
      String key,
      BiConsumer<T, Consumer<A>> question,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    visit(partitionOf(key), (host, back) -> host.ask(question, refused, back), refused, answer);
  }

  /// The same for the coordinator of a partition.
  public <A> void askAt(
      int index,
      BiConsumer<T, Consumer<A>> question,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    Topic known = shard.image().topic(topic);
    PartitionId partition = known == null ? null : new PartitionId(known.id(), index);
    visit(partition, (host, back) -> host.ask(question, refused, back), refused, answer);
  }

  /// Asks the coordinator of a key, once its partition is known to belong to a producer's
  /// transaction.
  public <A> void askInTransaction(
      String key,
      ProducerIdentity producer,
      Verifier verifier,
      BiConsumer<T, Consumer<A>> question,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    visit(
        partitionOf(key),
        (host, back) ->
            host.partition()
                .inTransaction(
                    producer.id(),
                    producer.epoch(),
                    verifier,
                    refusal -> {
                      if (refusal == null) {
                        host.ask(question, refused, back);
                      } else {
                        back.accept(refused.apply(refusal.code()));
                      }
                    }),
        refused,
        answer);
  }

  /// Asks all coordinators of this broker.
  public <A> void askAll(
      BiConsumer<T, Consumer<A>> question,
      Function<ErrorCode, A> refused,
      Consumer<List<A>> answers) {
    ResultCollector.<Shard, List<A>>all(
        shard.shards(),
        (owner, answer) ->
            shard.send(
                owner, () -> peers.apply(owner).askHere(question, refused, back(owner, answer))),
        byLoop -> answers.accept(byLoop.stream().flatMap(List::stream).toList()));
  }

  /// The coordinators on this loop, by partition.
  NavigableMap<Integer, CoordinatorHost<T>> here() {
    return hosts;
  }

  private <A> void askHere(
      BiConsumer<T, Consumer<A>> question,
      Function<ErrorCode, A> refused,
      Consumer<List<A>> answers) {
    refreshPartitions();
    ArrayDeque<Runnable> unasked = new ArrayDeque<>();
    ResultCollector.<CoordinatorHost<T>, A>all(
        hosts.values().stream().filter(CoordinatorHost::isElected).toList(),
        (host, answer) ->
            unasked.add(() -> host.onceLoaded(() -> host.ask(question, refused, answer))),
        answers);
    askInTurns(unasked);
  }

  /// A large metadata change, as at a start, is applied in slices. A look-up applies a partition's
  /// part at once; without it, a listing would silently lack that partition's keys.
  private void refreshPartitions() {
    Topic known = shard.image().topic(topic);
    for (int index = 0; known != null && index < known.partitions().size(); index++) {
      var _ = shard.partitions().find(known.id(), index);
    }
  }

  /// Asks one coordinator in each turn of the loop, since each may copy thousands of entries.
  private void askInTurns(ArrayDeque<Runnable> unasked) {
    if (!unasked.isEmpty()) {
      unasked.removeFirst().run();
    }
    if (!unasked.isEmpty()) {
      shard.loop().post(() -> askInTurns(unasked));
    }
  }

  private <A> void visit(
      @Nullable PartitionId partition,
      BiConsumer<CoordinatorHost<T>, Consumer<A>> task,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    if (partition == null) {
      answer.accept(refused.apply(ErrorCode.NOT_COORDINATOR));
      return;
    }
    Shard owner = shard.owner(partition.topicId(), partition.index());
    Consumer<A> back = back(owner, answer);
    shard.send(
        owner,
        () -> {
          CoordinatorHost<T> host = peers.apply(owner).hosts.get(partition.index());
          if (host == null) {
            back.accept(refused.apply(ErrorCode.NOT_COORDINATOR));
          } else {
            host.onceLoaded(() -> task.accept(host, back));
          }
        });
  }

  private <A> Consumer<A> back(Shard owner, Consumer<A> answer) {
    return given -> owner.send(shard, () -> answer.accept(given));
  }

  private void arrived(Partition partition, BiFunction<Partition, Loop, T> make) {
    if (partition.topic().equals(topic)) {
      CoordinatorHost<T> host = new CoordinatorHost<>(shard, partition, make);
      hosts.put(partition.id().partition(), host);
      partition.listen(host);
    }
  }

  /// A partition that was deleted or moved away keeps naming its last leader.
  private void forgetDeparted() {
    hosts.values().removeIf(host -> !isHere(host.partition()));
  }

  private boolean isHere(Partition partition) {
    return shard.partitions().find(partition.id().topicId(), partition.id().partition()) != null;
  }
}
