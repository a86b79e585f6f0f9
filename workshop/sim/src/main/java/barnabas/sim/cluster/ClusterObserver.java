package barnabas.sim.cluster;

import barnabas.broker.Node;
import barnabas.client.TopicPartition;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.Topic;
import barnabas.quorum.QuorumStatus;
import barnabas.sim.check.ImagesAgree;
import barnabas.sim.check.NoElectionWithoutFault;
import barnabas.sim.check.OneLeader;
import barnabas.sim.check.Violation;
import barnabas.sim.history.History;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.TaskScheduler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Observes the metadata of all nodes directly, which no client can do, and passes it to the
/// cluster's checkers. Owned by the simulated cluster.
public final class ClusterObserver {
  private static final long EVENTS_PER_SECOND_MAX = 200_000;
  public static final String UNCLEAN_KEY = "unclean.leader.election.enable";
  private static final String QUORUM = "the quorum";

  private final SimWorld world;
  private final EventLog chronicle;
  private final List<BrokerMachine> nodes;
  private final OneLeader leaders = new OneLeader();
  private final Set<Long> termsWon = new HashSet<>();
  private final History history;
  private final Set<String> topicNames = new HashSet<>();
  private final Set<PartitionId> uncleanAsked = new HashSet<>();
  private final Map<Object, List<PartitionId>> unansweredElections = new HashMap<>();
  private final NoElectionWithoutFault calm = new NoElectionWithoutFault();
  private final ReplicaObserver replicas;
  private final BucketObserver bucket;
  private final Configs configs;
  private ObjIntConsumer<Event.Moment> moments = (_, _) -> {};
  private BiConsumer<ClusterImage, ClusterImage> onImage = (_, _) -> {};
  private QuorumStatus quorum = new QuorumStatus(-1, -1, -1, List.of(), List.of());
  private ClusterImage image = ClusterImage.EMPTY;
  private long index = -1;
  private ImagesAgree images = new ImagesAgree();

  public ClusterObserver(
      SimWorld world,
      EventLog chronicle,
      History history,
      List<BrokerMachine> nodes,
      SimObjectStore store) {
    this.history = history;
    this.world = world;
    this.chronicle = chronicle;
    this.nodes = List.copyOf(nodes);
    this.bucket = new BucketObserver(world, chronicle, history, store, this);
    this.replicas =
        new ReplicaObserver(world, leaders, history, bucket, this::image, this::mayGiveWay);
    this.configs = nodes.getFirst().configs();
  }

  /// Holds give way once fewer replicas have space than writes need. The full disks may have been
  /// those of former replicas.
  private boolean mayGiveWay(String topic, PartitionState partition) {
    long full = nodes.stream().filter(each -> each.faults().wasFilled()).count();
    return full > partition.target().size() - inSyncMin(topic, partition);
  }

  /// Watches every process from now on.
  ///
  /// @param listener receives each fault trigger with the id of its node
  public void begin(ObjIntConsumer<Event.Moment> listener) {
    moments = listener;
    watchPace(world.events());
    for (BrokerMachine machine : nodes) {
      machine.onCut(() -> moments.accept(Event.Moment.TRUNCATING, machine.id()));
      machine.onStop(replicas::pollAll);
      machine.onStart(
          node -> {
            String process = machine.process();
            machine.quorumLoop().afterEachTurn(new NodeObserver(machine.id(), process, node));
            replicas.watch(machine.id(), process, machine.address().toString(), node);
          });
    }
  }

  /// The machines that have a node now.
  public List<BrokerMachine> nodes() {
    return nodes.stream().filter(each -> each.installation().present()).toList();
  }

  /// Also those whose node comes later, or was removed.
  public List<BrokerMachine> machines() {
    return nodes;
  }

  /// Shows an observer each newest image after the one before it.
  public void onImage(BiConsumer<ClusterImage, ClusterImage> observer) {
    onImage = observer;
  }

  /// All partitions of the newest image.
  public SortedMap<TopicPartition, PartitionState> partitions() {
    SortedMap<TopicPartition, PartitionState> all = new TreeMap<>();
    for (Topic topic : image.topics().values()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        all.put(new TopicPartition(topic.name(), number), topic.partitions().get(number));
      }
    }
    return all;
  }

  public BrokerMachine node(int id) {
    return nodes.get(id - 1);
  }

  public BucketObserver bucket() {
    return bucket;
  }

  /// The value of a topic's numeric config.
  long config(String topic, String key) {
    return Long.parseLong(configs.topic(image, image.configs(ConfigResource.topic(topic)), key));
  }

  public ReplicaObserver replicas() {
    return replicas;
  }

  /// The newest image that any node has had.
  public ClusterImage image() {
    return image;
  }

  /// The quorum as its newest leader saw it lately.
  public QuorumStatus quorum() {
    return quorum;
  }

  public List<Integer> voters() {
    return quorum.voters().stream().map(QuorumStatus.Member::nodeId).toList();
  }

  /// A partition's minimum ISR, which depends on its number of replicas.
  public int inSyncMin(String topic, PartitionState partition) {
    return configs.inSyncReplicasMin(image, topic, partition);
  }

  /// The least minimum ISR of a topic's partitions; 1 if there is no such topic.
  public int inSyncMin(String name) {
    Topic topic = image.topic(name);
    return topic == null
        ? 1
        : topic.partitions().stream().mapToInt(each -> inSyncMin(name, each)).min().orElse(1);
  }

  /// A partition by any number, modulo their count; null if there is no such topic.
  public @Nullable PartitionState partition(String name, int number) {
    Topic topic = image.topic(name);
    return topic == null ? null : topic.partitions().get(number % topic.partitions().size());
  }

  /// Reports whether the cluster is healthy and undisturbed.
  public void expectCalm(boolean expected) {
    calm.expect(expected);
  }

  /// The next unclean election of each of these partitions may lose records. So may later ones
  /// until the request is answered, since another request may have caused the first.
  ///
  /// @return to be run at the answer
  public Runnable uncleanElectionsAsked(List<PartitionId> partitions) {
    uncleanAsked.addAll(partitions);
    var request = new Object();
    unansweredElections.put(request, partitions);
    return () -> unansweredElections.remove(request);
  }

  /// All nodes are down, and the cluster will continue from this image.
  public void recovered(ClusterImage recovered) {
    image
        .select(_ -> true)
        .forEach(id -> replicas.deposed(id, Objects.requireNonNull(image.partition(id))));
    image = recovered;
    bucket.recovered();
    index = -1;
    images = new ImagesAgree();
    for (Topic topic : recovered.topics().values()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        replicas.recovering.add(new PartitionId(topic.id(), number));
        electedUncleanly(topic, number, topic.partitions().get(number).leaderEpoch());
      }
    }
  }

  private void followElection(Topic topic, PartitionId id, PartitionState was, PartitionState is) {
    if (is.leaderEpoch() != was.leaderEpoch()) {
      replicas.deposed(id, was);
      history.losses().epochBegan(new TopicPartition(topic.name(), id.index()), is.leaderEpoch());
    }
    if (is.isRecovering()) {
      return;
    }
    if (is.uncleanEpoch() > was.uncleanEpoch()
        && (uncleanAsked.remove(id)
            || unansweredElections.values().stream().anyMatch(each -> each.contains(id))
            || image.configs(ConfigResource.topic(topic.name())).containsKey(UNCLEAN_KEY))) {
      world.count(CoveragePoint.ELECTED_UNCLEANLY.description());
      electedUncleanly(topic, id.index(), is.uncleanEpoch());
    } else if (is.leaderEpoch() > was.leaderEpoch()
        && replicas.recovering.contains(id)
        && !was.isRecovering()) {
      electedUncleanly(topic, id.index(), is.leaderEpoch());
    }
    if (was.isRecovering()
        || (!is.leaderless() && is.elr().isEmpty() && is.lastKnownElr().isEmpty())) {
      replicas.recovering.remove(id);
    }
  }

  private void electedUncleanly(Topic topic, int number, int epoch) {
    var name = new TopicPartition(topic.name(), number);
    history.topics().of(topic.name()).electUncleanly(number);
    history.losses().electedUncleanly(name, epoch, topic.partitions().size());
    replicas.electedUncleanly(new PartitionId(topic.id(), number), name.toString(), epoch);
  }

  /// Nodes that answer each other in circles would keep a run from ever ending.
  private void watchPace(long eventsBefore) {
    long events = world.events();
    if (events - eventsBefore > EVENTS_PER_SECOND_MAX) {
      throw new Violation("no node busy-loops", (events - eventsBefore) + " events in one second");
    }
    new TaskScheduler(world).later(1_000, () -> watchPace(events));
  }

  private void controls(int nodeId, String process, QuorumStatus status) {
    long before = quorum.term();
    leaders.leads(process, QUORUM, status.term());
    if (status.term() >= before) {
      quorum = status;
    }
    if (status.term() > before) {
      chronicle.log(() -> "%s is the controller in term %d".formatted(process, status.term()));
      world.count(CoveragePoint.CONTROLLER_ELECTED.description());
      calm.happened(process + " is elected controller");
      moments.accept(Event.Moment.CONTROLLER_ELECTED, nodeId);
    }
  }

  private void advance(long newIndex, ClusterImage newest) {
    ClusterImage before = image;
    index = newIndex;
    image = newest;
    onImage.accept(before, newest);
    countChanges(before, newest);
    bucket.advance();
    newest
        .brokers()
        .forEach(
            (id, broker) -> {
              if (broker.fenced()
                  && before.brokers().get(id) instanceof Broker was
                  && !was.fenced()) {
                world.count(CoveragePoint.BROKER_FENCED.description());
                calm.happened("broker " + id + " is fenced");
              }
            });
    for (Topic topic : newest.topics().values()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionId id = new PartitionId(topic.id(), number);
        PartitionState was = before.partition(id);
        PartitionState is = topic.partitions().get(number);
        if (was != null && !was.equals(is)) {
          followElection(topic, id, was, is);
          changed(topic.name(), number, was, is, isTieringEnding(newest, topic, id));
          replicas.check(id);
        }
      }
    }
  }

  private void countChanges(ClusterImage before, ClusterImage after) {
    for (Topic topic : after.topics().values()) {
      var resource = ConfigResource.topic(topic.name());
      if (before.topic(topic.id()) == null) {
        if (!topicNames.add(topic.name())) {
          history.losses().recreated(topic.name());
          history.topics().recreated(topic.name());
          world.count(CoveragePoint.TOPIC_RECREATED.description());
        }
      } else if (!before.configs(resource).equals(after.configs(resource))) {
        world.count(CoveragePoint.TOPIC_CONFIGURED.description());
      }
    }
  }

  private static boolean isTieringEnding(ClusterImage image, Topic topic, PartitionId id) {
    return !TierConfigs.isEnabled(image, topic.name())
        && image.remoteLogs().pointer(id).hasRecords();
  }

  /// @param ending whether one replica at a time may leave a full ISR, to copy the records that
  ///   were tiered
  private void changed(
      String topic, int number, PartitionState was, PartitionState is, boolean ending) {
    chronicle.log(() -> "%s-%d is %s".formatted(topic, number, is));
    if (!(ending
        && was.isr().size() == was.replicas().size()
        && is.isr().size() == was.isr().size() - 1)) {
      calm.changed(topic + "-" + number, was, is);
    }
    if (!is.leaderless() && is.leader() != was.leader()) {
      world.count(CoveragePoint.LEADER_ELECTED.description());
      if (was.elr().contains(is.leader())) {
        world.count(CoveragePoint.ELIGIBLE_ELECTED.description());
      }
      moments.accept(Event.Moment.LEADER_ELECTED, is.leader());
    }
    if (is.isr().size() < was.isr().size()) {
      world.count(CoveragePoint.ISR_SHRUNK.description());
      int minimum = inSyncMin(topic);
      if (is.isr().size() == minimum) {
        moments.accept(Event.Moment.ISR_AT_MINIMUM, is.leader());
      } else if (is.isr().size() < minimum && was.isr().size() >= minimum) {
        world.count(CoveragePoint.ISR_BELOW_MINIMUM.description());
      }
    }
    for (int member : is.isr()) {
      if (!was.isr().contains(member)) {
        world.count(CoveragePoint.ISR_GROWN.description());
        moments.accept(Event.Moment.ISR_GROWN, member);
      }
    }
  }

  /// Observes one process after each iteration of its quorum's loop.
  private final class NodeObserver implements Runnable {
    /// Voters change and catch up without a new image.
    private static final long STATUS_NANOS = 1_000_000_000;

    private final int nodeId;
    private final String process;
    private final Node node;
    private long seenIndex;
    private int seenController = -1;
    private long seenNanos;

    NodeObserver(int nodeId, String process, Node node) {
      this.nodeId = nodeId;
      this.process = process;
      this.node = node;
      this.seenIndex = node.metadata().index();
    }

    @Override
    public void run() {
      replicas.pollElected();
      int controller = node.controllerId();
      boolean due = controller == nodeId && world.nanos() - seenNanos > STATUS_NANOS;
      if (due || controller < 0 || controller != seenController) {
        seenController = controller;
        seenNanos = world.nanos();
        QuorumStatus status = node.quorumStatus();
        if (status.leaderId() > 0 && termsWon.add(status.term())) {
          // Followers learn of a leader before it commits anything and announces itself.
          leaders.leads(node(status.leaderId()).process(), QUORUM, status.term());
        }
        if (status.leaderId() == nodeId) {
          controls(nodeId, process, status);
          if (due) {
            leaders.ledForASecond(process, status.term(), quorum.term());
          }
        }
      }
      if (node.metadata().index() != seenIndex) {
        seenIndex = node.metadata().index();
        images.applied(process, seenIndex, node.image());
        if (seenIndex > index) {
          advance(seenIndex, node.image());
        }
      }
    }
  }
}
