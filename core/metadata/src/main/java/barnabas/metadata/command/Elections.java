package barnabas.metadata.command;

import barnabas.metadata.command.Command.Decision;
import barnabas.metadata.command.Command.Situation;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.LeaderCounts;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs leader elections, by the rules of [Eligibility], for the partitions that a command affects.
/// Owned by that command while it runs.
///
/// The partition changes precede the events that cause them. So if they span several log entries
/// and only the first are committed, the cause is still pending, and is decided again.
final class Elections {
  static final String UNCLEAN_KEY = "unclean.leader.election.enable";

  private static final int LOW_IDS = 2_048;

  private final ClusterImage before;
  private final ClusterImage after;
  private final Configs configs;
  private final Drained drained;
  private final List<? extends Event> causes;
  private final LeaderCounts leaders;
  private final ElectionReport report = new ElectionReport();
  private final Map<String, Rules> rules = new HashMap<>();

  /// By all of a topic that its rules depend on: reading them takes lookups for each broker.
  private final Map<List<Object>, Rules> sharedRules = new HashMap<>();

  /// The brokers with low ids that are active after the causes. A lookup in the image is slow.
  private final boolean[] active;

  private final PartitionLookup lookup;
  private final Map<PartitionId, PartitionState> changed = new LinkedHashMap<>();

  /// @param causes events about brokers and configs that the command makes
  Elections(Situation situation, List<? extends Event> causes) {
    this.before = situation.image();
    this.after = before.with(causes);
    this.configs = situation.configs();
    this.drained = situation.drained();
    this.causes = causes;
    this.leaders = new LeaderCounts(before);
    this.lookup = new PartitionLookup(before);
    SortedMap<Integer, ?> low = after.brokers().subMap(0, LOW_IDS);
    this.active = new boolean[low.isEmpty() ? 0 : low.lastKey() + 1];
    for (int broker : low.keySet()) {
      active[broker] = after.isActive(broker);
    }
  }

  /// The image with the causes, and without the changes of partitions.
  ClusterImage after() {
    return after;
  }

  /// A partition with the changes so far, or null if there is none.
  @Nullable PartitionState partition(PartitionId id) {
    PartitionState newest = changed.get(id);
    return newest != null ? newest : lookup.partition(id);
  }

  /// Applies a change to a partition, and elects a leader if it then needs one. No config allows
  /// that to be a partly copied new replica: its reassignment would finish, and delete the complete
  /// ones.
  PartitionState change(PartitionId id, Consumer<Eligibility> happened) {
    return change(
        id,
        happened,
        replicas ->
            allowsUnclean(id) && !replicas.hasOnlyNewReplicas() && !replicas.awaitsSurvivor());
  }

  /// Elects a leader, even one that lacks committed records.
  PartitionState electUncleanly(PartitionId id) {
    return change(id, _ -> {}, _ -> true);
  }

  boolean hasMinIsr(PartitionId id) {
    PartitionState partition = Objects.requireNonNull(partition(id));
    return partition.isr().size() >= rules(topic(id)).minIsr(partition.settledReplicas());
  }

  /// The order in which replicas are taken as a partition's leader.
  Comparator<Integer> preference(PartitionId id) {
    return leaders.fewestFirst(topic(id));
  }

  /// Removes inactive brokers from all ISRs, elects leaders where possible, empties the ELRs that
  /// the high watermark may pass, and completes the finished reassignments.
  void settleAll() {
    settle(before.topics().values());
  }

  /// The same for some topics.
  void settle(Collection<Topic> topics) {
    for (PartitionId id : Topic.select(topics, this::isUnsettled)) {
      change(id, _ -> {});
    }
  }

  /// The partitions that satisfied a condition before the command.
  List<PartitionId> select(Predicate<PartitionState> wanted) {
    return before.select(wanted);
  }

  /// @param why for the log, if anything changes
  <A> Decision<A> decision(A answer, String why) {
    List<Event> events = new ArrayList<>();
    changed.forEach(
        (id, state) -> events.add(ImageEvents.partition(id.topicId(), id.index(), state)));
    events.addAll(causes);
    return new Decision<>(events, answer, events.isEmpty() ? List.of() : report.notes(why));
  }

  private boolean isActive(int broker) {
    return broker >= 0 && broker < active.length ? active[broker] : after.isActive(broker);
  }

  private boolean isUnsettled(PartitionState partition) {
    List<Integer> isr = partition.isr();
    for (int i = 0; i < isr.size(); i++) {
      if (!isActive(isr.get(i))) {
        return true;
      }
    }
    return partition.leaderless()
        || partition.move() != null
        || !partition.elr().isEmpty()
        || !partition.lastKnownElr().isEmpty();
  }

  private PartitionState change(
      PartitionId id, Consumer<Eligibility> happened, Predicate<Eligibility> unclean) {
    Topic topic = topic(id);
    PartitionState was = Objects.requireNonNull(partition(id));
    Eligibility eligibility = new Eligibility(was, this::isActive, rules(topic)::minIsr);
    IntPredicate successors = drained.successors(id, was);
    if (successors != null) {
      eligibility.leaderIsDrained(successors);
    }
    happened.accept(eligibility);
    Eligibility.Election election =
        eligibility.elect(leaders.fewestFirst(topic), unclean.test(eligibility));
    PartitionState is = eligibility.result();
    if (is == null) {
      return was;
    }
    changed.put(id, is);
    leaders.moved(topic, was.leader(), is.leader());
    report.add(topic, id.index(), was, is, election);
    return is;
  }

  private boolean allowsUnclean(PartitionId id) {
    return rules(topic(id)).unclean();
  }

  private Topic topic(PartitionId id) {
    return Objects.requireNonNull(lookup.topic(id.topicId()));
  }

  private Rules rules(Topic topic) {
    return rules.computeIfAbsent(topic.name(), this::findRules);
  }

  private Rules findRules(String topic) {
    ConfigResource resource = ConfigResource.topic(topic);
    String kind = MinIsr.dependsOnName(topic) ? topic : "";
    return sharedRules.computeIfAbsent(
        List.of(kind, before.configs(resource), after.configs(resource)), _ -> readRules(topic));
  }

  private Rules readRules(String topic) {
    Map<String, String> own = after.configs(ConfigResource.topic(topic));
    boolean unclean = Boolean.parseBoolean(configs.topic(after, own, UNCLEAN_KEY));
    for (Broker broker : after.brokers().values()) {
      unclean |= Boolean.parseBoolean(configs.of(broker).topic(after, own, UNCLEAN_KEY));
    }
    return new Rules(MinIsr.of(before, topic), MinIsr.of(after, topic), unclean);
  }

  private record Rules(int minIsrBefore, int minIsrAfter, boolean unclean) {
    /// Leaders may see these changes under either minimum; the lower one keeps fewer replicas
    /// eligible.
    int minIsr(int replicas) {
      return Math.min(
          MinIsr.effective(minIsrBefore, replicas), MinIsr.effective(minIsrAfter, replicas));
    }
  }
}
