package barnabas.copy.standby;

import barnabas.client.ConfigAdmin;
import barnabas.client.TopicPartition;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Topic;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimWorld;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One seed of operators: random changes, rollbacks, failed nodes and commands, in any order.
/// [OperatedPair] has the checks.
final class OperatorModel {
  private static final int STEPS = 30;
  private static final String TABLE = "table";
  private static final List<String> TOPICS =
      List.of(
          "shop.orders",
          "shop_orders",
          "logs",
          TABLE,
          ClusterState.EXPIRING,
          InternalTopic.SCHEMAS);

  private final SimWorld world;
  private final SimRandomness random;
  private final OperatedPair pair;
  private int schemas;

  OperatorModel(long seed, PrintStream log) {
    world = new SimWorld(seed);
    random = world.random().fork();
    pair = new OperatedPair(world, random.chance(20) ? 3 : 1, random.chance(25) ? 3 : 1, log);
    pair.purgesTombstones = random.chance(25);
    int crashPercent = random.chance(50) ? 0 : 50;
    pair.callsUntilCrash = () -> random.chance(crashPercent) ? 1 + random.upTo(70) : Long.MAX_VALUE;
  }

  void run() {
    for (int i = 0; i < 3; i++) {
      pair.change(this::createOrDeleteTopic);
    }
    changes(3);
    follow();
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    follow();
    promoteAndRejoin();
    follow();
  }

  private void step() {
    OperatedCluster either = random.chance(60) ? pair.primary : pair.standby;
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> follow();
      case 4, 5, 6 -> roundWithInterruptions();
      case 7, 8 -> pair.takeSnapshot(either);
      case 9 -> pair.rollBack(either);
      case 10 -> loseChanges();
      case 11 -> stopOrStartNodes(either);
      case 12 -> pair.stopCopier();
      case 13 -> promoteAndRejoin();
      case 14 -> {
        if (random.chance(70)) {
          follow();
          pair.switchOver();
        } else {
          pair.rejoin();
        }
      }
      default -> changes(3);
    }
  }

  /// If the points have stopped for a good reason, the operator rejoins, or promotes the standby.
  private void follow() {
    startNeededNodes(pair.standby);
    if (!pair.follow()) {
      if (random.chance(50)) {
        promoteAndRejoin();
      } else {
        pair.rejoin();
      }
      follow();
    }
  }

  private void roundWithInterruptions() {
    startNeededNodes(pair.standby);
    int percent = 5 + random.nextInt(25);
    pair.betweenCalls =
        () -> {
          if (random.chance(percent)) {
            OperatedCluster either = random.chance(50) ? pair.primary : pair.standby;
            switch (random.nextInt(25)) {
              case 0 -> pair.rollBack(either);
              case 1 -> either.restart();
              case 2 -> stopNode(pair.standby);
              default -> pair.change(this::change);
            }
          }
        };
    pair.round();
    pair.betweenCalls = () -> {};
  }

  /// The primary loses what the standby has, and then hides that as well as it can.
  private void loseChanges() {
    pair.takeSnapshot(pair.primary);
    boolean onlyRecords = random.chance(60);
    Consumer<OperatedCluster> change = onlyRecords ? this::write : this::change;
    pair.change(change);
    pair.change(change);
    follow();
    if (random.chance(60)) {
      pair.stopCopier();
    }
    pair.rollBack(pair.primary);
    for (int i = random.nextInt(3); i > 0; i--) {
      pair.change(cluster -> cluster.partitions().forEach(each -> write(cluster, each, 3)));
      world.runFor(random.upTo(1_500));
    }
    follow();
  }

  private void promoteAndRejoin() {
    long[] callsUntilStop = {random.chance(50) ? 0 : random.upTo(80)};
    Runnable stop =
        () -> {
          if (callsUntilStop[0]-- == 0) {
            stopNode(pair.standby);
          }
        };
    stop.run();
    pair.betweenCalls = stop;
    boolean isPromoted = pair.promote();
    pair.betweenCalls = () -> {};
    if (!isPromoted) {
      return;
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      change(pair.standby);
      var _ = pair.standby.state();
    }
    pair.assertNoReaderSkips();
    startNeededNodes(pair.primary);
    changes(3);
    var _ = random.chance(25) ? pair.undoPromotion() : pair.rejoin();
  }

  private void stopOrStartNodes(OperatedCluster cluster) {

    if (!cluster.nodes.isWhole()) {
      cluster.startNodes();
    } else if (cluster.nodes.machines.size() == 1 || random.chance(25)) {
      cluster.restart();
    } else {
      stopNode(cluster);
      if (cluster == pair.primary) {
        startNeededNodes(cluster);
      }
    }
  }

  private void stopNode(OperatedCluster cluster) {
    if (cluster.nodes.machines.size() > 1 && cluster.nodes.isWhole()) {
      cluster.stopNode(1 + random.nextInt(3));
    }
  }

  /// A cluster runs without a node only while all its topics have three replicas.
  private void startNeededNodes(OperatedCluster cluster) {
    if (Stream.of(pair.primary, pair.standby)
        .flatMap(each -> each.topics().stream())
        .anyMatch(each -> each.replicationFactor() < 3)) {
      cluster.startNodes();
    }
  }

  private void changes(int countMax) {
    for (int i = random.nextInt(countMax + 1); i > 0; i--) {
      pair.change(this::change);
    }
  }

  private void change(OperatedCluster cluster) {
    if (cluster.topics().isEmpty()) {
      createOrDeleteTopic(cluster);
      return;
    }
    switch (random.nextInt(16)) {
      case 0, 1 -> createOrDeleteTopic(cluster);
      case 2, 3 -> changeTopic(cluster, pick(cluster.topics()));
      case 4, 5 -> changeSetting(cluster);
      case 6, 7 -> changeGroup(cluster);
      case 8, 9, 10 -> transact(cluster);
      case 11 -> {
        TopicPartition partition = pick(cluster.partitions());
        if (!isCompacted(partition.topic()) && !cluster.hasOpenTransaction()) {
          cluster.deleteRecords(
              partition, cluster.client().stableOffsets(List.of(partition)).get(partition));
        }
      }
      default -> write(cluster);
    }
  }

  private void createOrDeleteTopic(OperatedCluster cluster) {
    String name = pick(TOPICS);
    if (cluster.topics().stream()
            .map(Topic::name)
            .filter(each -> each.replace('.', '_').equals(name.replace('.', '_')))
            .findFirst()
            .orElse(null)
        instanceof String existing) {
      if (!existing.equals(InternalTopic.SCHEMAS) && !cluster.hasOpenTransaction()) {
        cluster.deleteTopic(existing);
      }
      return;
    }
    Map<String, String> configs =
        switch (name) {
          case TABLE ->
              Map.of(
                  "cleanup.policy", "compact",
                  "segment.ms", "300",
                  "min.cleanable.dirty.ratio", "0",
                  "delete.retention.ms", pair.purgesTombstones ? "500" : "86400000");
          case ClusterState.EXPIRING -> Map.of("retention.ms", "2000", "segment.ms", "500");
          case InternalTopic.SCHEMAS -> Map.of("cleanup.policy", "compact");
          default -> Map.of();
        };
    int nodes = cluster.nodes.machines.size();
    cluster.createTopic(
        name,
        name.equals(InternalTopic.SCHEMAS) ? 1 : 1 + random.nextInt(2),
        cluster.nodes.isWhole() && !name.equals(InternalTopic.SCHEMAS) && random.chance(25)
            ? 1 + random.nextInt(nodes)
            : nodes,
        configs);
  }

  private void changeTopic(OperatedCluster cluster, Topic topic) {
    var resource = ConfigAdmin.Resource.topic(topic.name());
    boolean isPlain = !isCompacted(topic.name()) && !topic.name().equals(ClusterState.EXPIRING);
    int kind = random.nextInt(4);
    if (kind == 0 && !topic.name().equals(InternalTopic.SCHEMAS)) {
      cluster.addPartition(topic);
    } else if (kind == 1 && isPlain) {
      cluster.configure(resource, "remote.storage.enable", "true");
    } else if (kind == 2 && isPlain) {
      cluster.configure(resource, "retention.ms", valueOrNone("-1", "86400000"));
    } else {
      cluster.configure(resource, "max.message.bytes", valueOrNone("500000", "2000000"));
    }
  }

  private void changeSetting(OperatedCluster cluster) {
    String user = pick(List.of("ann", "bob"));
    switch (random.nextInt(6)) {
      case 0, 1 -> {
        if (cluster.nodes.image().users().names().contains(user) && random.chance(60)) {
          cluster.deleteUser(user);
        } else {
          cluster.setPassword(user);
        }
      }
      case 2 -> cluster.allow(user, random.chance(60));
      case 3 -> cluster.setQuota(user, random.chance(30) ? null : pick(List.of(1e6, 2e6)));
      case 4 ->
          cluster.configure(
              ConfigAdmin.Resource.group(user),
              "share.auto.offset.reset",
              valueOrNone("earliest", "latest"));
      default ->
          cluster.configure(
              ConfigAdmin.Resource.allBrokers(),
              pick(List.of("log.retention.ms", "message.max.bytes")),
              valueOrNone("40000000", "50000000"));
    }
  }

  private void changeGroup(OperatedCluster cluster) {
    String group = "group" + random.nextInt(3);
    TopicPartition partition = pick(cluster.partitions());
    if (random.chance(30) && cluster.state().groups().containsKey(group)) {
      cluster.deleteGroup(group);
    } else {
      long end = cluster.client().endOffsets(List.of(partition)).get(partition);
      cluster.commitOffset(group, partition, Math.max(0, end - random.upTo(2)));
    }
  }

  private void transact(OperatedCluster cluster) {
    List<TopicPartition> partitions =
        cluster.partitions().stream()
            .filter(each -> !each.topic().equals(InternalTopic.SCHEMAS))
            .toList();
    if (!cluster.hasOpenTransaction() && !partitions.isEmpty()) {
      cluster.begin(
          "job" + random.nextInt(3),
          random.chance(50) ? 2 : 0,
          List.of(pick(partitions), pick(partitions)),
          key());
      if (random.chance(35)) {
        return;
      }
    }
    if (cluster.hasOpenTransaction()) {
      cluster.end(random.chance(80));
    }
  }

  private void write(OperatedCluster cluster) {
    if (!cluster.topics().isEmpty()) {
      write(cluster, pick(cluster.partitions()), 1 + random.nextInt(2));
    }
  }

  private void write(OperatedCluster cluster, TopicPartition partition, int count) {
    boolean isSchema = partition.topic().equals(InternalTopic.SCHEMAS);
    cluster.write(
        partition,
        Stream.generate(() -> isSchema ? "schema" + ++schemas : key()).limit(count).toList(),
        partition.topic().equals(TABLE) && random.chance(25));
  }

  private static boolean isCompacted(String topic) {
    return topic.equals(TABLE) || topic.equals(InternalTopic.SCHEMAS);
  }

  private String key() {
    return "key" + random.nextInt(4);
  }

  private String valueOrNone(String... values) {
    return random.chance(30) ? null : pick(List.of(values));
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
