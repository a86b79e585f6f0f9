package barnabas.copy.standby;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.auth.Scram;
import barnabas.client.AclAdmin;
import barnabas.client.Admin;
import barnabas.client.CommittedOffset;
import barnabas.client.ConfigAdmin;
import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.client.Transactions;
import barnabas.client.UserAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.sim.ports.FrameCollector;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.AlterClientQuotasResponse;
import barnabas.wire.ApiKey;
import barnabas.wire.CreateAclsRequest.AclCreation;
import barnabas.wire.CreateAclsResponse;
import barnabas.wire.CreatePartitionsResponse;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DeleteAclsResponse;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.DescribeTransactionsResponse;
import barnabas.wire.EndTxnRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.Frame;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.ListOffsetsRequest;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseHeader;
import barnabas.wire.Writer;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A simulated cluster whose operator and clients do one thing at a time. Each operation returns
/// when all running nodes show its result.
final class OperatedCluster {
  private static final long WAIT_MS_MAX = 120_000;

  final SimulatedCluster nodes;

  /// The last commit of each transactional id.
  final Map<String, Transactions.Identity> commits = new TreeMap<>();

  /// See [ClusterState#seen].
  final Set<String> seen = new HashSet<>();

  /// The identities of all transactions that it has begun, by transactional id.
  final List<Map.Entry<String, Transactions.Identity>> begun = new ArrayList<>();

  private final SimWorld world;
  private final PrintStream log;
  private Endpoint client;
  private OpenTransaction open;
  private int values;

  private record OpenTransaction(String id, Producer producer, Transactions.Identity identity) {}

  OperatedCluster(SimWorld world, String name, int count, PrintStream log) {
    this.world = world;
    this.log = log;
    nodes =
        new SimulatedCluster(
            world,
            name,
            count,
            Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "remote.log.storage.url", "file:///" + name,
                "remote.log.storage.system.enable", "true",
                "log.retention.check.interval.ms", "1000"));
    reconnect();
  }

  Endpoint client() {
    return client;
  }

  ClusterState state() {
    return state(Set.of());
  }

  ClusterState state(Set<TopicPartition> skipped) {
    settle();
    ClusterState state = ClusterState.of(nodes, client, skipped, commits, seen);
    seen.addAll(state.seen());
    return state;
  }

  /// Takes over what the clients know of another history.
  void continueFrom(ClusterState state) {
    commits.clear();
    commits.putAll(state.commits());
    seen.clear();
    seen.addAll(state.seen());
    reconnect();
  }

  List<Topic> topics() {
    return ClusterState.topicsOf(nodes.image());
  }

  List<TopicPartition> partitions() {
    return topics().stream().flatMap(each -> ClusterState.partitionsOf(each).stream()).toList();
  }

  /// The partitions that can't commit a record.
  SortedSet<TopicPartition> unavailable() {
    ClusterImage image = nodes.image();
    SortedSet<TopicPartition> all = new TreeSet<>();
    for (TopicPartition each : partitions()) {
      PartitionState state = image.topic(each.topic()).partitions().get(each.partition());
      int minimum = Integer.parseInt(nodes.config(image, each.topic(), "min.insync.replicas"));
      if (state.leaderless() || state.isr().size() < Math.min(minimum, state.replicas().size())) {
        all.add(each);
      }
    }
    return all;
  }

  void stopNode(int id) {
    say("stop node " + id);
    nodes.machines.get(id - 1).kill();
    await("the node is fenced", () -> nodes.images().stream().noneMatch(each -> each.isActive(id)));
    reconnect();
  }

  void startNodes() {
    if (!nodes.isWhole()) {
      say("start the nodes");
      nodes.startAll();
      awaitReplicas();
    }
  }

  void restart() {
    say("restart");
    nodes.machines.forEach(SimNode::kill);
    startNodes();
  }

  void startFrom(SimulatedCluster.Snapshot snapshot) {
    nodes.startFrom(snapshot);
    awaitReplicas();
  }

  void createTopic(String name, int partitions, int replicas, Map<String, String> configs) {
    this.<CreateTopicsResponse.CreatableTopicResult>change(
        "create %s*%d, %d replicas".formatted(name, partitions, replicas),
        (one, reply) -> one.createTopic(name, partitions, (short) replicas, configs, reply));
  }

  void deleteTopic(String name) {
    this.<DeleteTopicsResponse.DeletableTopicResult>change(
        "delete " + name, (one, reply) -> one.deleteTopic(name, reply));
  }

  void addPartition(Topic topic) {
    this.<CreatePartitionsResponse.CreatePartitionsTopicResult>change(
        "add a partition to " + topic.name(),
        (one, reply) -> one.createPartitions(topic.name(), topic.partitions().size() + 1, reply));
  }

  /// @param value null deletes it
  void configure(ConfigAdmin.Resource resource, String key, String value) {
    SortedMap<String, String> change = new TreeMap<>();
    change.put(key, value);
    this.<IncrementalAlterConfigsResponse.AlterConfigsResourceResponse>change(
        "configure " + resource + change,
        (one, reply) -> one.configs().alter(resource, change, reply));
  }

  void setPassword(String user) {
    byte[] salted = Arrays.copyOf(nextValue("").getBytes(UTF_8), 32);
    this.<UserAdmin.Credential>change(
        "set the password of " + user,
        (one, reply) -> new UserAdmin(one).set(credential(user), salted, salted, reply));
  }

  void deleteUser(String user) {
    this.<UserAdmin.Credential>change(
        "delete user " + user, (one, reply) -> new UserAdmin(one).delete(credential(user), reply));
  }

  /// Lets a user read all topics, or ends that.
  void allow(String user, boolean isAllowed) {
    allow(user, "*", isAllowed);
  }

  void allow(String user, String topic, boolean isAllowed) {
    var acl =
        List.of(
            new AclCreation((byte) 2, topic, (byte) 3, "User:" + user, "*", (byte) 3, (byte) 3));
    if (isAllowed) {
      this.<CreateAclsResponse.AclCreationResult>change(
          "allow " + user, (one, reply) -> new AclAdmin(one).create(acl, reply));
    } else {
      this.<DeleteAclsResponse.DeleteAclsFilterResult>change(
          "disallow " + user, (one, reply) -> new AclAdmin(one).delete(acl, reply));
    }
  }

  /// @param rate null deletes it
  void setQuota(String user, Double rate) {
    SortedMap<String, Double> change = new TreeMap<>();
    change.put("producer_byte_rate", rate);
    this.<AlterClientQuotasResponse.EntryData>change(
        "quota of " + user + change,
        (one, reply) -> one.quotas().alter(new TreeMap<>(Map.of("user", user)), change, reply));
  }

  void commitOffset(String group, TopicPartition partition, long offset) {
    this.<String>change(
        "%s commits %d in %s".formatted(group, offset, partition),
        (one, reply) ->
            one.groups().commit(group, Map.of(partition, CommittedOffset.of(offset)), reply));
  }

  void deleteGroup(String group) {
    this.<String>change("delete group " + group, (one, reply) -> one.groups().delete(group, reply));
  }

  void deleteRecords(TopicPartition partition, long offset) {
    this.<SortedMap<TopicPartition, Long>>change(
        "delete before %d in %s".formatted(offset, partition),
        (one, reply) -> one.deleteRecords(Map.of(partition, offset), reply));
  }

  /// Writes a record for each key, outside of transactions.
  ///
  /// @return their values
  List<String> write(TopicPartition partition, List<String> keys, boolean areTombstones) {
    List<String> written = keys.stream().map(_ -> areTombstones ? null : nextValue("p")).toList();
    say(
        "write %s to %s"
            .formatted(keys.size() > 9 ? keys.size() : keys + "=" + written, partition));
    Producer producer = producer(Map.of());
    run(
        done -> {
          for (int index = 0; index < keys.size(); index++) {
            send(producer, partition, keys.get(index), written.get(index));
          }
          producer.close(done);
        });
    return written;
  }

  boolean hasOpenTransaction() {
    return open != null;
  }

  /// Begins a transaction with a record in each partition.
  void begin(String id, int version, List<TopicPartition> partitions, String key) {
    say("begin %s, version %d, in %s".formatted(id, version, partitions));
    Producer producer =
        producer(
            Map.of(
                "transactional.id",
                id,
                "transaction.timeout.ms",
                "600000",
                "transaction.version.max",
                Integer.toString(version)));
    Transactions.Identity identity = call(producer.transactions()::init);
    call(producer.transactions()::begin);
    run(
        done -> {
          partitions.forEach(
              each -> send(producer, each, key, nextValue(ClusterState.TRANSACTIONAL)));
          producer.flush(done);
        });
    open = new OpenTransaction(id, producer, identity);
    begun.add(Map.entry(id, identity));
  }

  /// Ends the open transaction, and waits for its markers.
  void end(boolean commit) {
    OpenTransaction ending = open;
    open = null;
    say((commit ? "commit " : "abort ") + ending.id + " " + ending.identity);
    Transactions transactions = ending.producer.transactions();
    call(commit ? transactions::commit : transactions::abort);
    run(ending.producer::close);
    if (commit) {
      commits.put(ending.id, ending.identity);
    }
    while (!client
        .<DescribeTransactionsResponse.TransactionState>ask(
            (one, reply) -> one.transactions().describe(ending.id, reply))
        .transactionState()
        .startsWith("Complete")) {
      world.runFor(20);
    }
  }

  /// Ends the producer, and leaves its transaction open.
  void abandonTransaction() {
    open = null;
    producerMachine().kill();
  }

  /// Whether a repeated EndTxn of a commit succeeds.
  boolean confirmsCommit(String id, Transactions.Identity identity) {
    var request =
        EndTxnRequest.DEFAULT
            .withTransactionalId(id)
            .withProducerId(identity.producerId())
            .withProducerEpoch(identity.producerEpoch())
            .withCommitted(true);
    for (int attempt = 0; attempt < 100; attempt++) {
      Topic states = nodes.image().topic(InternalTopic.TRANSACTION_STATE.topicName());
      if (states == null) {
        return false;
      }
      int index = Math.abs(id.hashCode()) % states.partitions().size();
      ErrorCode code = new RawCall().ask(states.partitions().get(index).leader(), request);
      if (!code.retriable()) {
        return code == ErrorCode.NONE;
      }
      world.runFor(100);
    }
    throw new AssertionError("no coordinator answers for " + id);
  }

  /// Whether the leader tells a client the partition's end.
  boolean serves(TopicPartition partition) {
    var end =
        ListOffsetsRequest.ListOffsetsPartition.DEFAULT
            .withPartitionIndex(partition.partition())
            .withTimestamp(Admin.LATEST);
    var request =
        ListOffsetsRequest.DEFAULT
            .withReplicaId(-1)
            .withTopics(
                List.of(new ListOffsetsRequest.ListOffsetsTopic(partition.topic(), List.of(end))));
    int leader =
        nodes.image().topic(partition.topic()).partitions().get(partition.partition()).leader();
    return new RawCall().ask(leader, request) == ErrorCode.NONE;
  }

  void say(String line) {
    log.printf("%d ms, %s: %s%n", world.nanos() / 1_000_000, nodes.name, line);
  }

  private void awaitReplicas() {
    await(
        "all replicas are in sync",
        () ->
            nodes.images().stream()
                .flatMap(ClusterImage::partitions)
                .allMatch(each -> !each.leaderless() && each.isr().containsAll(each.replicas())));
    reconnect();
  }

  /// A client does not expect leader epochs that go back.
  private void reconnect() {
    abandonTransaction();
    SimNode machine = world.node("operator-" + nodes.name);
    machine.kill();
    client = new SimulatedCommand(machine, log).endpoint(nodes, "operator");
  }

  private <R> void change(String what, BiConsumer<Admin, Reply<R>> request) {
    say(what);
    client.ask(request);
    settle();
  }

  /// Lets all nodes apply the metadata, and followers learn of the last commit.
  private void settle() {
    world.runFor(nodes.machines.size() == 1 ? 10 : 60);
  }

  private void await(String what, BooleanSupplier condition) {
    for (long waitedMs = 0; !condition.getAsBoolean(); waitedMs += 100) {
      assertThat(waitedMs).as(what).isLessThan(WAIT_MS_MAX);
      world.runFor(100);
    }
  }

  private static UserAdmin.Credential credential(String user) {
    return new UserAdmin.Credential(user, Scram.SHA_256, 4096);
  }

  private String nextValue(String prefix) {
    return prefix + ++values + nodes.name;
  }

  private SimNode producerMachine() {
    return world.node("producers-" + nodes.name);
  }

  private Producer producer(Map<String, String> own) {
    Map<String, String> settings = new TreeMap<>(own);
    settings.put("bootstrap.servers", nodes.address());
    SimNode machine = producerMachine();
    return new Producer(
        machine.loop("producer"),
        machine.network(),
        machine.randomness(),
        ProducerSettings.of(settings));
  }

  private static void send(Producer producer, TopicPartition partition, String key, String value) {
    var record =
        new ProducerRecord(
            partition.topic(),
            partition.partition(),
            ProducerRecord.NOW,
            UTF_8.encode(key),
            value == null ? null : UTF_8.encode(value),
            List.of());
    assertThat(producer.send(record, Delivery.of((_, _) -> {}, OperatedCluster::fail))).isTrue();
  }

  private Transactions.Identity call(Consumer<Reply<Transactions.Identity>> operation) {
    return world.await(
        WAIT_MS_MAX,
        done ->
            producerMachine()
                .loop("producer")
                .post(() -> operation.accept(Reply.of(done, OperatedCluster::fail))));
  }

  private void run(Consumer<Runnable> operation) {
    world.awaitDone(
        WAIT_MS_MAX, done -> producerMachine().loop("producer").post(() -> operation.accept(done)));
  }

  private static void fail(ErrorCode code, String message) {
    throw new AssertionError("a producer has failed with " + code + ": " + message);
  }

  /// A connection for one request, without a client's checks and retries.
  private final class RawCall extends FrameCollector {
    private static final short VERSION = 3;

    RawCall() {
      super(1 << 10);
    }

    ErrorCode ask(int broker, RequestMessage request) {
      SimNode machine = world.node("raw-client");
      machine.network().connect(machine.loop("client"), nodes.addressOf(broker), this);
      assertThat(world.runUntil(() -> connection != null, WAIT_MS_MAX)).isTrue();
      ApiKey key = request.apiKey();
      connection.send(
          Frame.request(new Writer(), new RequestHeader(key.id(), VERSION, 1, "sink"), request));
      assertThat(world.runUntil(() -> !frames.isEmpty(), WAIT_MS_MAX)).isTrue();
      machine.kill();
      var in = new Reader(frames.remove());
      var _ = ResponseHeader.read(in, key.responseHeaderVersion(VERSION));
      return ErrorCode.firstIn(key.readResponse(in, VERSION));
    }
  }
}
