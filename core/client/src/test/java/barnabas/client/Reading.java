package barnabas.client;

import barnabas.record.Record;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// A consumer on its own machine, with the records and events that it received.
final class Reading implements ConsumerListener {
  final Map<TopicPartition, List<Record>> records = new TreeMap<>();
  final SortedSet<TopicPartition> assigned = new TreeSet<>();
  final List<String> failures = new ArrayList<>();
  final List<String> scenario = new ArrayList<>();

  /// How many records came at a time.
  final List<Integer> portions = new ArrayList<>();

  final Consumer consumer;
  private final SimWorld world;
  private final SimNode node;
  private long takesItsTimeMs;
  private boolean pauses;

  /// A consumer that is in a group, unless that is null.
  Reading(
      SimWorld world,
      String name,
      Network.Address bootstrap,
      String group,
      Map<String, String> settings) {
    this(world, name, bootstrap, group, settings, node -> Connector.plain(node.network()));
  }

  Reading(
      SimWorld world,
      String name,
      Network.Address bootstrap,
      String group,
      Map<String, String> settings,
      Function<SimNode, Connector> connector) {
    this.world = world;
    this.node = world.node(name);
    Map<String, String> all = new TreeMap<>(settings);
    all.put("bootstrap.servers", bootstrap.toString());
    if (group != null) {
      all.put("group.id", group);
    }
    consumer =
        new Consumer(
            node.loop("l"),
            connector.apply(node),
            node.randomness(),
            ConsumerSettings.of(all),
            this);
  }

  /// Gives up what it is to only after a while.
  void takesItsTime(long ms) {
    takesItsTimeMs = ms;
  }

  /// Pauses a partition whenever it has got records of it.
  void pauses() {
    pauses = true;
  }

  void run(java.util.function.Consumer<Consumer> action) {
    node.loop("l").post(() -> action.accept(consumer));
  }

  void close() {
    world.awaitDone(120_000, done -> run(c -> c.close(done)));
  }

  int count() {
    return records.values().stream().mapToInt(List::size).sum();
  }

  /// The values read of a partition, as often as they were read.
  List<String> values(String topic, int partition) {
    return records.getOrDefault(new TopicPartition(topic, partition), List.of()).stream()
        .map(r -> Texts.text(r.value()))
        .toList();
  }

  /// Those of partition 0 of the topic `t`.
  TreeSet<String> distinctValues() {
    return new TreeSet<>(values("t", 0));
  }

  @Override
  public void records(TopicPartition partition, List<Record> read) {
    records.computeIfAbsent(partition, p -> new ArrayList<>()).addAll(read);
    portions.add(read.size());
    if (pauses) {
      consumer.pause(partition);
    }
  }

  @Override
  public void assigned(SortedSet<TopicPartition> partitions) {
    scenario.add("assigned " + partitions.size());
    assigned.addAll(partitions);
  }

  @Override
  public void restarted(SortedSet<TopicPartition> partitions) {
    scenario.add("restarted " + partitions.size());
  }

  @Override
  public void revoked(SortedSet<TopicPartition> partitions, Runnable done) {
    scenario.add("revoked " + partitions.size());
    if (takesItsTimeMs == 0) {
      letGo(partitions, done);
    } else {
      node.loop("l").after(takesItsTimeMs, () -> letGo(partitions, done));
    }
  }

  private void letGo(SortedSet<TopicPartition> partitions, Runnable done) {
    assigned.removeAll(partitions);
    done.run();
  }

  @Override
  public void lost(SortedSet<TopicPartition> partitions) {
    scenario.add("lost " + partitions.size());
    assigned.removeAll(partitions);
  }

  @Override
  public void failed(ErrorCode code, String message) {
    failures.add(code + " " + message);
  }
}
