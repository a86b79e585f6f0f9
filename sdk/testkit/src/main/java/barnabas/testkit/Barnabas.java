package barnabas.testkit;

import barnabas.auth.Scram;
import barnabas.host.node.LazyRegistry;
import barnabas.metadata.acl.AclFilter;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.DeleteAcls;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Topic;
import barnabas.wire.ApiKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// An embedded broker for tests, which speaks the Apache Kafka protocol on its own loopback port.
/// When [#start] returns, it is ready for topics, producers, consumers and groups.
///
/// ```java
/// try (var broker = Barnabas.start()) {
///   var producer = new KafkaProducer<>(Map.of("bootstrap.servers", broker.bootstrapServers()), …);
/// }
/// ```
///
/// It may also be a [cluster][#cluster], whose nodes share the clock and the faults.
///
/// Any number of brokers can run in one JVM. Thread-safe.
public final class Barnabas implements AutoCloseable {

  /// The broker treats a timer that fires over a second late as a pause of its own, and then
  /// extends members' sessions. So steps are short while sessions may expire; the longest allowed
  /// session is half an hour.
  private static final long FINE_STEP_NANOS = Duration.ofMillis(500).toNanos();

  private static final long FINE_NANOS = Duration.ofMinutes(30).toNanos();
  private static final long COARSE_STEPS = 500;

  /// At each long step, followers time out on their leaders and reconnect.
  private static final long CLUSTER_COARSE_STEPS = 10;

  /// One [#advance] waits at most this long for remote storage, since a test may have stopped its
  /// store.
  private static final long STORE_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

  private final Machines machines;
  private final TestClock clock;
  private final Faults faults;
  private final List<CreateTopics.Wanted> topics;
  private final TestSecurity protection;
  private final Runnable afterwards;
  private final AtomicBoolean closed = new AtomicBoolean();

  /// @param topics that are there from the beginning and after each [#clear]
  /// @param afterwards runs when it has stopped
  Barnabas(
      Machines machines,
      TestClock clock,
      Faults faults,
      List<CreateTopics.Wanted> topics,
      TestSecurity protection,
      Runnable afterwards) {
    this.machines = machines;
    this.clock = clock;
    this.faults = faults;
    this.topics = topics;
    this.protection = protection;
    this.afterwards = afterwards;
  }

  /// Starts a broker with its data in memory, and with Kafka's defaults except for [a few that suit
  /// tests][BarnabasBuilder].
  public static Barnabas start() {
    return builder().start();
  }

  /// Starts a cluster with its data in memory. Its nodes have the ids 1, 2, 3 and so on, and each
  /// is broker and controller. Topics get up to three replicas.
  ///
  /// ```java
  /// try (var cluster = Barnabas.cluster(3)) {
  ///   cluster.createTopic("orders");
  ///   cluster.kill(cluster.leader("orders", 0));
  /// }
  /// ```
  ///
  /// @param nodes 1 to 7
  public static Barnabas cluster(int nodes) {
    return builder().nodes(nodes).start();
  }

  /// A builder for a broker with topics, settings, or its data in a folder.
  public static BarnabasBuilder builder() {
    return new BarnabasBuilder();
  }

  /// The value for clients' `bootstrap.servers`.
  public String bootstrapServers() {
    return String.join(
        ",",
        machines.all().stream().map(each -> BarnabasBuilder.HOST + ":" + each.port()).toList());
  }

  /// The value for clients' `schema.registry.url`; in a cluster, the URLs of all nodes. The
  /// registry starts at the first call, and has the broker's TLS, users and ACLs.
  ///
  /// @throws IllegalStateException unless the class path has `dev.barnabas:testkit-schemas`
  public String schemaRegistryUrl() {
    if (!LazyRegistry.isInstalled()) {
      throw new IllegalStateException(
          "the schema registry needs the test dependency dev.barnabas:testkit-schemas");
    }
    return String.join(",", machines.schemaRegistryUrls());
  }

  /// The properties that a client needs to connect with full permissions: `bootstrap.servers` and,
  /// if the broker is secured, the TLS settings and a super user's credentials.
  ///
  /// @return a new map, to which more can be added
  public Map<String, Object> clientProperties() {
    return clientProperties(TestSecurity.OWN_USER);
  }

  /// The client properties with the credentials of a [user][BarnabasBuilder#user].
  public Map<String, Object> clientProperties(String user) {
    Map<String, Object> properties = new TreeMap<>(protection.client(user));
    properties.put("bootstrap.servers", bootstrapServers());
    return properties;
  }

  /// Grants a user a permission until the next [#clear]. Every node has applied it when this
  /// returns.
  ///
  /// @param operation Kafka's, such as `READ`, `WRITE` or `DESCRIBE_CONFIGS`
  /// @param resource `topic:NAME`, `group:NAME`, `transactional_id:NAME` or `cluster`. A name that
  ///   ends with `*` is a prefix
  /// @throws IllegalStateException unless it was built with [ACLs][BarnabasBuilder#acls]
  public void allow(String user, String operation, String resource) {
    if (!protection.acls()) {
      throw new IllegalStateException("the broker was built without acls()");
    }
    var command = new CreateAcls(List.of(AclParser.acl(user, operation, resource)));
    check(resource, machines.submit(command).acls().getFirst());
  }

  /// The broker's port; in a cluster, the first node's.
  public int port() {
    return machines.all().getFirst().port();
  }

  /// The ids of the nodes that are running.
  public List<Integer> nodes() {
    return machines.running().stream().map(EmbeddedNode::nodeId).toList();
  }

  /// Kills a node as SIGKILL would: it hands over no leadership, its connections close, and its
  /// port refuses new ones. Its data is kept. Returns before the other nodes have taken over.
  ///
  /// @throws IllegalStateException if it is not running
  public void kill(int nodeId) {
    machines.kill(nodeId);
  }

  /// Restarts a killed node with its port and data. Returns when it is serving and its replicas are
  /// in sync, or immediately if there is still no majority of running nodes.
  ///
  /// @throws IllegalStateException if it is running
  public void revive(int nodeId) {
    machines.revive(nodeId);
  }

  /// The node that leads a partition, or -1 if none can. Waits for a fail-over in progress.
  ///
  /// @throws IllegalStateException unless a majority of the nodes is running
  public int leader(String topic, int partition) {
    Topic known = machines.image().topic(topic);
    if (known == null || partition < 0 || partition >= known.partitions().size()) {
      throw new IllegalArgumentException("there is no partition " + topic + "-" + partition);
    }
    return known.partitions().get(partition).leader();
  }

  /// The node that is the active controller. Waits for a fail-over in progress.
  ///
  /// @throws IllegalStateException unless a majority of the nodes is running
  public int controller() {
    return machines.controller();
  }

  /// Creates a topic with one partition.
  public void createTopic(String name) {
    createTopic(name, 1);
  }

  /// Creates a topic.
  public void createTopic(String name, int partitions) {
    createTopic(name, partitions, Map.of());
  }

  /// Creates a topic.
  ///
  /// @param configs by Kafka's keys, such as `cleanup.policy`
  /// @throws IllegalArgumentException if the broker rejects it
  public void createTopic(String name, int partitions, Map<String, String> configs) {
    create(List.of(wanted(name, partitions, configs)));
  }

  /// Sets configs of a group, which need not exist yet, until the next [#clear].
  ///
  /// @param configs such as `share.retry.backoff`
  /// @throws IllegalArgumentException if the broker rejects one
  public void configureGroup(String group, Map<String, String> configs) {
    List<AlterConfigs.Operation> operations =
        configs.entrySet().stream()
            .map(
                each ->
                    new AlterConfigs.Operation(
                        each.getKey(), AlterConfigs.ChangeKind.SET, each.getValue()))
            .toList();
    alter(
        new AlterConfigs.Change(new ConfigResource(ConfigResource.Kind.GROUP, group), operations),
        false);
    machines.running().forEach(EmbeddedNode::settle);
  }

  private void alter(AlterConfigs.Change change, boolean replaceAll) {
    AlterConfigs.Answer answer =
        machines.submit(new AlterConfigs(List.of(change), replaceAll, false));
    check("group " + change.resource().name(), answer.resources().getFirst().refusal());
  }

  /// Resets the broker to its state after the start: deletes topics, groups with their configs,
  /// transactions, schemas, ACLs and faults, and recreates the builder's topics empty. The broker's
  /// own settings are kept, and killed nodes are revived. Connections are kept too, unless the
  /// clock was advanced: the nodes then restart on the same ports, with the system's time.
  ///
  /// Close the previous test's clients first: a consumer that keeps running rejoins its group.
  public void clear() {
    faults.clear();
    machines.startAll();
    List<DeleteTopics.Wanted> all =
        machines.image().topics().values().stream()
            .map(topic -> new DeleteTopics.Wanted(null, topic.id()))
            .toList();
    if (!all.isEmpty()) {
      DeleteTopics.Answer deleted = machines.submit(new DeleteTopics(all));
      deleted.topics().forEach(topic -> check("topic " + topic.topicId(), topic.refusal()));
    }
    machines.image().configs().keySet().stream()
        .filter(each -> each.kind() == ConfigResource.Kind.GROUP)
        .forEach(group -> alter(new AlterConfigs.Change(group, List.of()), true));
    if (!machines.image().acls().all().isEmpty()) {
      check("ACLs", machines.submit(new DeleteAcls(List.of(AclFilter.ALL))).verdict());
    }
    machines.running().forEach(EmbeddedNode::settle);
    machines.resetClock();
    machines.running().forEach(EmbeddedNode::refreshSchemas);
    createBuilt();
  }

  /// Advances the broker's clock, as if all clients were silent meanwhile: member sessions expire,
  /// transactions time out, records become due for retention, and delayed requests continue. When
  /// it returns, all due work has started; with data in memory it has finished. The clock moves in
  /// steps, between which the call waits for remote storage, for at most five seconds in total.
  ///
  /// The clients' clocks are not affected, so a record that a producer timestamps afterwards looks
  /// that much older to the broker.
  public void advance(Duration by) {
    if (by.isNegative()) {
      throw new IllegalArgumentException(
          "the clock can only be advanced, but the duration is " + by);
    }
    long nanos = by.toNanos();
    long steps = machines.all().size() == 1 ? COARSE_STEPS : CLUSTER_COARSE_STEPS;
    long coarseStep = Math.max(FINE_STEP_NANOS, (nanos - FINE_NANOS) / steps);
    long storeDeadlineNanos = System.nanoTime() + STORE_WAIT_NANOS;
    for (long passed = 0; passed < nanos; ) {
      long step = Math.min(passed < FINE_NANOS ? FINE_STEP_NANOS : coarseStep, nanos - passed);
      machines.awaitStore(storeDeadlineNanos);
      clock.advance(step);
      machines.running().forEach(EmbeddedNode::turn);
      if (step > FINE_STEP_NANOS) {
        machines.awaitSync();
      }
      passed += step;
    }
    machines.running().forEach(EmbeddedNode::settle);
    machines.awaitSync();
  }

  /// The time by the broker's clock.
  public Instant now() {
    return Instant.now().plusNanos(clock.aheadNanos());
  }

  /// Starts to define a fault to inject into the requests of an API.
  ///
  /// ```java
  /// broker.on(ApiKey.PRODUCE).nth(3).disconnect();
  /// ```
  public FaultPlan on(ApiKey api) {
    return new FaultPlan(faults, api, false);
  }

  /// Starts to define a fault for the requests that commit a transaction. Aborts are not affected,
  /// so that the application can recover.
  ///
  /// ```java
  /// broker.onCommit().answer(ErrorCode.TRANSACTION_ABORTABLE);
  /// ```
  public FaultPlan onCommit() {
    return new FaultPlan(faults, ApiKey.END_TXN, true);
  }

  /// Stops the broker. Its data is deleted, unless a folder was given. Closing it again does
  /// nothing.
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      machines.stop();
      afterwards.run();
    }
  }

  void createUsers() {
    if (!protection.passwords().isEmpty()) {
      for (Scram scram : Scram.values()) {
        machines
            .submit(protection.credentials(scram))
            .users()
            .forEach((user, verdict) -> check("user " + user, verdict));
      }
    }
  }

  /// Creates the builder's topics, except those that its folder already has.
  void createBuilt() {
    if (!topics.isEmpty()) {
      ClusterImage image = machines.image();
      create(topics.stream().filter(each -> image.topic(each.name()) == null).toList());
    }
  }

  private void create(List<CreateTopics.Wanted> wanted) {
    if (wanted.isEmpty()) {
      return;
    }
    List<CreateTopics.Wanted> asked =
        machines.all().size() == 1 ? wanted : wanted.stream().map(Barnabas::replicated).toList();
    CreateTopics.Answer made = machines.submit(new CreateTopics(asked, false));
    made.topics().forEach(topic -> check("topic " + topic.name(), topic.refusal()));
  }

  static CreateTopics.Wanted wanted(String name, int partitions, Map<String, String> configs) {
    return new CreateTopics.Wanted(
        name,
        partitions,
        1,
        new TreeMap<>(),
        new TreeMap<>(configs)
            .entrySet().stream()
                .map(each -> new CreateTopics.Config(each.getKey(), each.getValue()))
                .toList());
  }

  /// The same with the cluster's default for the replication factor.
  private static CreateTopics.Wanted replicated(CreateTopics.Wanted topic) {
    return new CreateTopics.Wanted(
        topic.name(), topic.partitions(), -1, new TreeMap<>(), topic.configs());
  }

  private static void check(String subject, Verdict refusal) {
    if (refusal.refused()) {
      throw new IllegalArgumentException(
          subject + ": " + refusal.code() + ": " + refusal.message());
    }
  }
}
