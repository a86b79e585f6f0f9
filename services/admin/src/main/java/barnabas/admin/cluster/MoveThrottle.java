package barnabas.admin.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.Move;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sets and removes the replication throttle for reassignments (KIP-73). Owned by one command.
///
/// The rate is a cluster-wide default, so it also applies to brokers that are down, and is distinct
/// from the per-broker rates of `kafka-reassign-partitions`. The topics' lists of throttled
/// replicas are set first and removed last, so the next command can clean up after a killed one.
/// Lists with the value `*` belong to the operator and are not changed.
public final class MoveThrottle {
  private static final String LEADERS = "leader.replication.throttled.replicas";
  private static final String FOLLOWERS = "follower.replication.throttled.replicas";
  private static final List<String> RATES =
      List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
  private static final String ALL = "*";
  private static final byte DYNAMIC_BROKER_CONFIG = 2;

  private final BlockingAdmin admin;
  private final @Nullable Long rate;

  /// The current throttled-replica lists, by topic and key.
  private final SortedMap<String, Map<String, String>> lists = new TreeMap<>();

  /// The operator's permanent rates, restored afterwards.
  private final Map<String, String> standingRates = new TreeMap<>();

  private boolean rateSet;

  /// @param rate bytes per second and broker; null for no throttle
  public MoveThrottle(BlockingAdmin admin, ClusterSnapshot cluster, @Nullable Long rate) {
    this.admin = admin;
    this.rate = rate;
    for (int id : cluster.brokers().keySet()) {
      if (rate != null && cluster.state(id) == State.UP) {
        requireNoHigherRate(id, rate);
      }
    }
    List<String> topics =
        cluster.partitions().stream().map(one -> one.name().topic()).distinct().toList();
    for (String key : List.of(LEADERS, FOLLOWERS)) {
      SortedMap<String, String> values =
          admin.ask((one, reply) -> one.configs().ofTopics(topics, key, reply));
      values.values().removeIf(String::isBlank);
      values.forEach((topic, value) -> listsOf(topic).put(key, value.strip()));
    }
    if (rate != null && topics().isEmpty()) {
      readStandingRates();
    }
  }

  /// The topics that name throttled replicas.
  public static List<String> throttledTopics(BlockingAdmin admin, ClusterSnapshot cluster) {
    return new MoveThrottle(admin, cluster, null).topics();
  }

  /// Whether a topic's configs name throttled replicas.
  public static boolean namesReplicas(Map<String, String> configs) {
    return Stream.of(LEADERS, FOLLOWERS)
        .map(key -> configs.getOrDefault(key, "").strip())
        .anyMatch(list -> !list.isEmpty() && !list.equals(ALL));
  }

  public boolean isWanted() {
    return rate != null;
  }

  /// Applies this command's rate, or no throttle if it has none, to exactly these moves.
  public void cover(List<Move> moves) {
    Map<String, List<Move>> copying =
        moves.stream()
            .filter(move -> !move.adding().isEmpty())
            .collect(Collectors.groupingBy(move -> move.partition().topic()));
    if (copying.isEmpty()) {
      return;
    }
    if (rate != null) {
      copying.forEach(
          (topic, its) ->
              setLists(
                  topic,
                  Map.of(LEADERS, list(its, Move::from), FOLLOWERS, list(its, Move::adding))));
      topics().stream().filter(topic -> !copying.containsKey(topic)).forEach(this::removeLists);
    }
    if (!rateSet && (rate != null || !topics().isEmpty())) {
      rateSet = true;
      setRates(_ -> rate == null ? null : rate.toString());
    }
  }

  /// Removes what this command or an earlier one has set.
  public void remove() {
    if (rateSet || !topics().isEmpty()) {
      setRates(standingRates::get);
      rateSet = false;
    }
    topics().forEach(this::removeLists);
  }

  private List<String> topics() {
    return lists.keySet().stream().filter(topic -> namesReplicas(listsOf(topic))).toList();
  }

  private Map<String, String> listsOf(String topic) {
    return lists.computeIfAbsent(topic, _ -> new TreeMap<>());
  }

  private static String list(List<Move> moves, Function<Move, List<Integer>> brokers) {
    return moves.stream()
        .flatMap(
            move -> brokers.apply(move).stream().map(id -> move.partition().partition() + ":" + id))
        .sorted()
        .distinct()
        .collect(Collectors.joining(","));
  }

  private void removeLists(String topic) {
    setLists(topic, Map.of());
  }

  private void setLists(String topic, Map<String, String> wanted) {
    Map<String, String> set = listsOf(topic);
    var changes = new TreeMap<String, @Nullable String>();
    for (String key : List.of(LEADERS, FOLLOWERS)) {
      String value = set.getOrDefault(key, "");
      if (!value.equals(ALL) && !value.equals(wanted.getOrDefault(key, ""))) {
        changes.put(key, wanted.get(key));
        set.compute(key, (_, _) -> wanted.get(key));
      }
    }
    if (!changes.isEmpty()) {
      alter(Resource.topic(topic), changes);
    }
  }

  /// `kafka-reassign-partitions` leaves rates on single brokers until it is run with `--verify`.
  private void requireNoHigherRate(int brokerId, long wanted) {
    DescribeConfigsResult described =
        admin.ask(admin.configsIfRunning(brokerId)).orElse(DescribeConfigsResult.DEFAULT);
    for (var config : described.configs()) {
      String value = config.value();
      if (RATES.contains(config.name())
          && config.configSource() == DYNAMIC_BROKER_CONFIG
          && value != null
          && Long.parseLong(value.strip()) > wanted) {
        throw new ToolFailure(
            "broker %d has %s=%s, which would override --throttle; run './barnabas configs delete --broker %d %s' first"
                .formatted(brokerId, config.name(), value, brokerId, String.join(" ", RATES)));
      }
    }
  }

  private void readStandingRates() {
    for (var config : admin.configs(Resource.allBrokers())) {
      if (RATES.contains(config.name()) && config.value() != null) {
        standingRates.put(config.name(), config.value());
      }
    }
  }

  private void setRates(Function<String, @Nullable String> byKey) {
    var changes = new TreeMap<String, @Nullable String>();
    RATES.forEach(key -> changes.put(key, byKey.apply(key)));
    alter(Resource.allBrokers(), changes);
  }

  /// A topic that was deleted meanwhile needs no change.
  private void alter(Resource resource, SortedMap<String, @Nullable String> changes) {
    admin.askUnless(
        List.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
        AlterConfigsResourceResponse.DEFAULT,
        (one, reply) -> one.configs().alter(resource, changes, reply));
  }
}
