package barnabas.console.api;

import barnabas.admin.cluster.ClusterHealth;
import barnabas.admin.cluster.LayoutAdvice;
import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.cluster.PeerProblems;
import barnabas.admin.facts.Activity;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.HiddenTopics;
import barnabas.admin.facts.Move;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.facts.StandbyStatus;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.user.User;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.Problem;
import barnabas.world.Network;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routes for the cluster's health, and for reassignments. Thread-safe.
final class OverviewRoutes {
  private static final int LAGGING_GROUPS = 5;
  private static final Duration SLOW_ADVICE_TIME = Duration.ofSeconds(30);
  private static final int SLOW_ADVICE_MAX = 256;

  /// Checking the brokers' connections and their balance is too costly for each refresh.
  private final Cache<SlowAdviceKey, SlowAdvice> slowAdvice =
      Caffeine.newBuilder()
          .expireAfterWrite(SLOW_ADVICE_TIME)
          .maximumSize(SLOW_ADVICE_MAX)
          .executor(Runnable::run)
          .build();

  /// The cluster at a glance.
  ///
  /// @param controllerId null without a quorum
  /// @param problems most severe first
  /// @param advice the same as sentences
  /// @param hints improvements, which are no faults
  /// @param standby null if the cluster is a primary
  record Overview(
      Health health,
      @Nullable Integer controllerId,
      List<ClusterHealth.ProblemEntry> problems,
      List<String> advice,
      List<String> hints,
      List<NodeRow> nodes,
      PartitionCounts partitions,
      int topics,
      int groups,
      List<Activity.GroupSummary> laggingGroups,
      List<Activity.ClusterSample> history,
      @Nullable StandbyStatus standby) {}

  enum Health {
    HEALTHY,
    DEGRADED,
    UNAVAILABLE
  }

  /// @param activity null if it is not a broker, or does not answer
  record NodeRow(
      int id,
      @Nullable String address,
      @Nullable String rack,
      ClusterSnapshot.State state,
      boolean voter,
      int leaders,
      int replicas,
      int inSync,
      Activity.@Nullable NodeActivity activity) {}

  /// @param internal those of the total that belong to internal topics
  record PartitionCounts(
      int total, int internal, int underReplicated, int underMinIsr, int offline, int moving) {}

  record Moves(List<MoveRow> moves) {}

  record MoveRow(
      String topic,
      int partition,
      List<Integer> from,
      List<Integer> to,
      long bytes,
      long remainingBytes) {}

  private record SlowAdviceKey(
      String principal, String host, List<ClusterSnapshot.State> states, int moves) {}

  private record SlowAdvice(List<Problem> faults, List<String> hints) {}

  void addTo(Routes routes) {
    routes.reads(
        "GET overview",
        "Shows the cluster's health, with advice.",
        Period.class,
        Overview.class,
        this::overview);
    routes.reads(
        "GET moves", "Lists the reassignments in progress.", Moves.class, OverviewRoutes::moves);
  }

  private Overview overview(Call call, Period period) {
    User user = call.user();
    ClusterImage image = user.image();
    ClusterSnapshot cluster = snapshot(user, user.topics().toList());
    DiskSnapshot disks = DiskSnapshot.ofMoves(user.admin(), cluster);
    Activity activity = user.activity();
    Activity.ClusterActivity traffic = activity.cluster(period.sinceMs());
    List<Activity.GroupSummary> groups =
        activity.groups().groups().stream()
            .filter(group -> !InternalTopic.isOfService(group.id()))
            .toList();
    SlowAdvice slow = slowAdvice(user, cluster, disks);
    var health = ClusterHealth.of(cluster, disks, traffic, slow.faults, slow.hints);
    return new Overview(
        !health.available()
            ? Health.UNAVAILABLE
            : health.problems().isEmpty() ? Health.HEALTHY : Health.DEGRADED,
        cluster.quorum().hasLeader() ? cluster.quorum().log().leaderId() : null,
        health.entries(),
        health.advice(),
        health.hints(),
        cluster.nodeIds().stream().map(id -> node(id, cluster, image, traffic)).toList(),
        new PartitionCounts(
            cluster.partitions().size(),
            user.topics()
                .filter(topic -> TopicRoutes.isInternal(topic.name()))
                .mapToInt(topic -> topic.partitions().size())
                .sum(),
            cluster.partitions(Partition::isUnderReplicated).size(),
            cluster.partitions(Partition::isUnderMin).size(),
            health.cluster().partitions(Partition::isOffline).size(),
            cluster.partitions(one -> one.move() != null).size()),
        (int) user.topics().filter(topic -> !TopicRoutes.isInternal(topic.name())).count(),
        groups.size(),
        groups.stream()
            .filter(group -> group.lagRecords() > 0 || group.incomplete() || group.beyondEnd())
            .sorted(Comparator.comparingDouble(Activity.GroupSummary::lagSeconds).reversed())
            .limit(LAGGING_GROUPS)
            .toList(),
        traffic.history(),
        health.standby());
  }

  private SlowAdvice slowAdvice(User user, ClusterSnapshot cluster, DiskSnapshot disks) {
    var key =
        new SlowAdviceKey(
            user.caller().principal(),
            user.caller().from().host(),
            cluster.nodeIds().stream().map(cluster::state).toList(),
            cluster.partitions(one -> one.move() != null).size());
    return slowAdvice.get(
        key,
        _ -> new SlowAdvice(PeerProblems.of(user.admin(), cluster), hints(user, cluster, disks)));
  }

  private static List<String> hints(User user, ClusterSnapshot cluster, DiskSnapshot disks) {
    List<String> throttled =
        user.topics()
            .map(Topic::name)
            .filter(
                name ->
                    MoveThrottle.namesReplicas(user.image().configs(ConfigResource.topic(name))))
            .filter(name -> user.may(Operation.DESCRIBE_CONFIGS, Resource.topic(name)))
            .toList();
    List<String> hints = new ArrayList<>(LayoutAdvice.on(cluster, disks, throttled));
    if (cluster.quorum().hasLeader() && HiddenTopics.arePossible(user.admin())) {
      hints.addFirst("ACLs may hide topics from you. Their partitions were not checked.");
    }
    return hints;
  }

  private static NodeRow node(
      int id, ClusterSnapshot cluster, ClusterImage image, Activity.ClusterActivity traffic) {
    Broker broker = image.brokers().get(id);
    Network.Address address =
        broker == null || broker.endpoints().isEmpty()
            ? cluster.address(id)
            : broker.endpoints().getFirst().address();
    return new NodeRow(
        id,
        address == null ? null : address.toString(),
        broker == null ? null : broker.rack(),
        cluster.state(id),
        cluster.quorum().voter(id) != null,
        cluster.partitions(one -> one.leader() == id).size(),
        cluster.partitions(one -> one.replicas().contains(id)).size(),
        cluster.partitions(one -> one.inSync().contains(id)).size(),
        traffic.nodes().stream().filter(node -> node.nodeId() == id).findFirst().orElse(null));
  }

  private static Moves moves(Call call) {
    // As in ListPartitionReassignments, DESCRIBE on the cluster shows those of all topics.
    ClusterSnapshot cluster = snapshot(call.user(), call.user().image().topics().values());
    DiskSnapshot disks = DiskSnapshot.ofMoves(call.admin(), cluster);
    return new Moves(
        Move.underWay(cluster, disks).stream()
            .map(
                one ->
                    new MoveRow(
                        one.partition().topic(),
                        one.partition().partition(),
                        one.from(),
                        one.to(),
                        one.bytes(),
                        disks.remainingBytes(one)))
            .toList());
  }

  /// Takes the partitions from the image, since a request for all would occupy an event loop.
  private static ClusterSnapshot snapshot(User user, Collection<Topic> topics) {
    ClusterImage image = user.image();
    user.require(Operation.DESCRIBE, Resource.CLUSTER);
    List<Partition> partitions = new ArrayList<>();
    for (Topic topic : topics) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionState state = topic.partitions().get(index);
        partitions.add(Partition.of(user.clients().configs(), image, topic.name(), index, state));
      }
    }
    return ClusterSnapshot.of(user.admin(), QuorumSnapshot.of(user.admin()), partitions);
  }
}
