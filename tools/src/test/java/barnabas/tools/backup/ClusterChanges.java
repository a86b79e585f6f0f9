package barnabas.tools.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.application.Task;
import barnabas.client.ClusterAdmin;
import barnabas.client.CommittedOffset;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.host.config.StartRefused;
import barnabas.record.Header;
import barnabas.tools.CommandResult;
import barnabas.wire.DescribeQuorumResponse;
import barnabas.wire.ElectLeadersResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Seeded changes of a cluster of three nodes with the group `readers` and the queue `q`. Owned by
/// a test.
public final class ClusterChanges {
  static final String EVENTS = "events";
  static final String TABLE = "table";
  static final String JOBS = "jobs";
  static final List<String> TOPICS = List.of(EVENTS, TABLE, JOBS);

  private final TestCluster cluster;
  private final Random random;
  private final Runnable copy;
  private int values;

  /// The changes besides ordinary traffic.
  public enum Change {
    PURGE,
    TRIM,
    CONFIGURE,
    RECREATE,
    MOVE,
    UNCLEAN_ELECTION,
    ROLLBACK,
    QUORUM_RECOVERY,
    DAMAGE;

    boolean losesRecords() {
      return this == UNCLEAN_ELECTION || this == ROLLBACK;
    }
  }

  /// @param copy backs up and imports the cluster, just before it loses records
  public ClusterChanges(TestCluster cluster, Random random, Runnable copy) {
    this.cluster = cluster;
    this.random = random;
    this.copy = copy;
    TOPICS.forEach(this::create);
    cluster
        .run(
            "queues set q --from earliest --dead-letters --backoff 1h"
                + anyOf("", " --order-by-key"))
        .done();
    cluster
        .run(
            "configs set --group q share.isolation.level="
                + anyOf("read_committed", "read_uncommitted"))
        .done();
  }

  public void apply(Change change) throws Exception {
    String topic = TOPICS.get(random.nextInt(TOPICS.size()));
    switch (change) {
      case PURGE -> cluster.purge(TABLE, anyOf("compact,delete", "delete"));
      case TRIM ->
          cluster
              .run(
                  "topics trim %s --partition 0 --to-offset %d --execute --force"
                      .formatted(topic, anyOffset(topic)))
              .done();
      case CONFIGURE -> configure(topic);
      case RECREATE -> {
        cluster.run("topics delete --force " + topic).done();
        create(topic);
      }
      case MOVE -> move(topic);
      case UNCLEAN_ELECTION -> electUncleanly(topic);
      case ROLLBACK -> {
        cluster.copyFolders();
        traffic();
        copy.run();
        cluster.rollBack();
      }
      case QUORUM_RECOVERY -> recoverQuorum();
      case DAMAGE -> damage(anyOf(topic, "__consumer_offsets"));
    }
  }

  /// Records, transactions, commits and work on the queue.
  public void traffic() {
    try (var client = cluster.client();
        var plain = client.producer(Map.of("compression.type", anyOf("none", "gzip")));
        var transactional = client.producer(Map.of("transactional.id", "writer"))) {
      transactional.initTransactions().join();
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        transactional.begin().join();
        transactional.sendAll(records()).join();
        plain.sendAll(records()).join();
        transactional
            .sendOffsets(
                "readers",
                Map.of(new TopicPartition(EVENTS, 0), CommittedOffset.of(anyOffset(EVENTS))))
            .join();
        (random.nextBoolean() ? transactional.commit() : transactional.abort()).join();
      }
      // This waits for the last markers.
      try (var next = client.producer(Map.of("transactional.id", "writer"))) {
        next.initTransactions().join();
      }
      if (random.nextBoolean()) {
        work();
      }
      plain.sendAll(records()).join();
    }
  }

  private void work() {
    cluster
        .run(
            "configs set --group q errors.deadletterqueue.copy.record.enable="
                + random.nextBoolean())
        .done();
    long salt = random.nextLong();
    new ClientView(cluster)
        .work(
            nextValue(),
            task ->
                switch (new SplittableRandom(salt + task.record().offset()).nextInt(6)) {
                  case 0 -> task.release();
                  case 1, 2 -> task.reject();
                  default -> task.accept();
                });
  }

  private List<ProducerRecord> records() {
    List<ProducerRecord> records = new ArrayList<>();
    for (int left = random.nextInt(1, 12); left > 0; left--) {
      String topic = TOPICS.get(random.nextInt(TOPICS.size()));
      List<Header> headers =
          random.nextInt(10) == 0
              ? List.of(Task.deliverAt(Instant.parse("2100-01-01T00:00:00Z")))
              : List.of();
      records.add(
          new ProducerRecord(
              topic,
              topic.equals(EVENTS) ? random.nextInt(2) : 0,
              ProducerRecord.NOW,
              UTF_8.encode("k" + random.nextInt(topic.equals(JOBS) ? 40 : 12)),
              random.nextInt(4) == 0 ? null : UTF_8.encode(nextValue()),
              headers));
    }
    return records;
  }

  private void create(String topic) {
    cluster
        .run(
            "topics create %s --partitions %d --config min.insync.replicas=1"
                .formatted(topic, topic.equals(EVENTS) ? 2 : 1))
        .done();
  }

  private void configure(String topic) {
    cluster
        .run(
            "topics alter --force "
                + topic
                + " --config "
                + anyOf("compression.type=lz4", "max.message.bytes=99999", "segment.ms=5"))
        .done();
    cluster
        .run(
            "topics alter events --partitions "
                + (cluster.endpoint().describe().topic(EVENTS).partitions().size() + 1))
        .done();
  }

  /// @return the two replicas that its first partition has then
  private List<Integer> move(String topic) {
    List<Integer> nodes = new ArrayList<>(List.of(1, 2, 3));
    Collections.shuffle(nodes, random);
    nodes.removeLast();
    try (var client = cluster.client();
        var admin = client.admin()) {
      admin.reassign(Map.of(new TopicPartition(topic, 0), nodes)).join();
    }
    cluster.await("the move", () -> state(topic).replicas().equals(nodes));
    cluster.awaitInSync();
    return nodes;
  }

  void electUncleanly(String topic) throws StartRefused {
    List<Integer> replicas = move(topic);
    cluster.stop(replicas.getLast());
    cluster.await("a smaller ISR", () -> state(topic).inSyncReplicas().size() == 1);
    cluster.produce(topic, "a:" + nextValue(), "b:" + nextValue());
    work();
    copy.run();
    cluster.stop(replicas.getFirst());
    cluster.start(replicas.getLast());
    cluster.await("an offline partition", () -> state(topic).leaderId() < 0);
    try (var client = cluster.client();
        var admin = client.admin()) {
      admin
          .<ElectLeadersResponse>ask(
              (one, reply) ->
                  new ClusterAdmin(one).elect(true, List.of(new TopicPartition(topic, 0)), reply))
          .join();
    }
    cluster.start(replicas.getFirst());
    cluster.awaitInSync();
  }

  private void recoverQuorum() throws Exception {
    int survivor = random.nextInt(1, 4);
    cluster.restart(
        () -> {
          for (int id = 1; id <= 3; id++) {
            CommandResult.of(
                    "",
                    "cluster",
                    id == survivor ? "recover" : "rejoin",
                    cluster.directory(id).toString(),
                    "--execute")
                .done();
          }
        });
    cluster.await(
        "three voters",
        () ->
            cluster
                    .endpoint()
                    .<DescribeQuorumResponse>ask(
                        (one, reply) -> new ClusterAdmin(one).quorum(reply))
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .currentVoters()
                    .size()
                == 3);
  }

  /// Flips a bit in the first segment of the preferred leader, unless its log is a small one.
  private void damage(String topic) throws Exception {
    Path log =
        cluster
            .directory(state(topic).replicas().getFirst())
            .resolve(cluster.endpoint().describe().topic(topic).id() + ".0");
    double place = random.nextDouble();
    cluster.restart(
        () -> {
          try (Stream<Path> files = Files.exists(log) ? Files.list(log) : Stream.empty()) {
            for (Path file :
                files
                    .filter(each -> each.toString().endsWith(".log") && each.toFile().length() > 0)
                    .sorted()
                    .limit(1)
                    .toList()) {
              byte[] bytes = Files.readAllBytes(file);
              bytes[(int) (place * bytes.length)] ^= 1;
              Files.write(file, bytes);
            }
          }
        });
  }

  private Topology.Partition state(String topic) {
    return cluster.endpoint().describe().topic(topic).partitions().getFirst();
  }

  private long anyOffset(String topic) {
    var partition = new TopicPartition(topic, 0);
    return (long)
        (random.nextDouble()
            * (cluster.endpoint().endOffsets(List.of(partition)).get(partition) + 1));
  }

  private String anyOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String nextValue() {
    return "v" + values++;
  }
}
