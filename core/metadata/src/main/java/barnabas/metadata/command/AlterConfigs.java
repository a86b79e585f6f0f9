package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_CONFIG;
import static barnabas.wire.ErrorCode.INVALID_REQUEST;
import static barnabas.wire.ErrorCode.POLICY_VIOLATION;
import static barnabas.wire.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.ConfigType;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.MetricsSubscription;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.Requester;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.metadata.image.TopicRules;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changes the dynamic configs of topics, brokers, groups and subscriptions to client metrics,
/// atomically for each resource.
///
/// @param replaceAll whether configs that are not named are removed, as by the legacy AlterConfigs
///   API
/// @param validateOnly whether to validate the request without applying it
public record AlterConfigs(List<Change> changes, boolean replaceAll, boolean validateOnly)
    implements Command<AlterConfigs.Answer> {

  /// The maximum number of groups with configs; topic configs are bounded by the number of topics.
  static final int GROUPS_MAX = 10_000;

  /// Each client is matched against all of them.
  static final int SUBSCRIPTIONS_MAX = 100;

  /// Bounds the work of counting the subscriptions that one request creates.
  private static final int SUBSCRIPTION_EVENTS_MAX = 3 * SUBSCRIPTIONS_MAX;

  public AlterConfigs {
    changes = List.copyOf(changes);
  }

  /// The changes of one resource.
  public record Change(ConfigResource resource, List<Operation> operations) {}

  /// An operation on one key.
  public record Operation(String key, ChangeKind action, @Nullable String value) {
    /// Without the value, which may be a password.
    @Override
    public String toString() {
      return action + " " + key;
    }
  }

  /// The operations of IncrementalAlterConfigs; the legacy AlterConfigs has only the first.
  public enum ChangeKind {
    /// Sets a value.
    SET,
    /// Removes the key, so that the default applies.
    DELETE,
    /// Adds elements to a list.
    APPEND,
    /// Removes elements from a list.
    SUBTRACT;

    /// The operation with Kafka's code, or null.
    public static @Nullable ChangeKind of(byte code) {
      return code >= 0 && code < values().length ? values()[code] : null;
    }
  }

  /// The result for each resource, in request order.
  public record Answer(List<Altered> resources) {}

  /// The result for one resource.
  public record Altered(ConfigResource resource, Verdict refusal) {}

  @Override
  public long items() {
    return changes.size();
  }

  @Override
  public Answer refused(Verdict refusal) {
    return new Answer(changes.stream().map(c -> new Altered(c.resource(), refusal)).toList());
  }

  /// The command is idempotent.
  @Override
  public boolean repeatable() {
    return true;
  }

  @Override
  public Decision<Answer> decide(Situation situation) {
    SortedMap<ConfigResource, Integer> timesNamed = new TreeMap<>();
    changes.forEach(change -> timesNamed.merge(change.resource(), 1, Integer::sum));
    List<Event> events = new ArrayList<>();
    List<Altered> answers = new ArrayList<>();
    for (Change change : changes) {
      Verdict refusal =
          timesNamed.getOrDefault(change.resource(), 0) > 1
              ? Verdict.of(
                  INVALID_REQUEST, "%s is in the request more than once.", change.resource())
              : alter(situation, change, events);
      answers.add(new Altered(change.resource(), refusal));
    }
    Answer answer = new Answer(List.copyOf(answers));
    if (validateOnly) {
      return Decision.nothing(answer);
    }
    if (!bearsOnElections(events)) {
      return new Decision<>(events, answer);
    }
    Elections elections = new Elections(situation, events);
    for (Broker broker : situation.image().brokers().values()) {
      if (Cordons.covers(situation.image(), broker)) {
        InternalTopicRules.growOnto(broker.id(), situation.configs(), elections);
      }
    }
    elections.settle(topicsConcerned(situation.image()));
    return elections.decision(answer, "the replication configs changed");
  }

  /// The dynamic configs that a node would have after a change of its own; null if the controller
  /// will refuse one of the operations.
  public static @Nullable SortedMap<String, String> preview(
      Configs own, ClusterImage image, Change change, boolean replaceAll) {
    SortedMap<String, String> after =
        new TreeMap<>(replaceAll ? Map.of() : image.configs(change.resource()));
    return operateAll(own, image, change, after).refused() ? null : after;
  }

  /// Applies this release's rules to a change of broker configs, before a node sends the change.
  /// Until an upgrade is finalized, the controller may run an earlier release, and would store each
  /// key that it does not know unchecked.
  public static Verdict checkForEarlierController(Configs own, ClusterImage image, Change change) {
    if (Features.reached(image, Features.highestLevel(Features.SUPPORTED))) {
      return Verdict.NONE;
    }
    Map<String, String> before = image.configs(change.resource());
    SortedMap<String, String> after = new TreeMap<>(before);
    Verdict verdict = operateAll(own, image, change, after);
    return verdict.refused()
        ? verdict
        : ConfigRules.brokerKeys(
            own.catalogue(), image, change.resource(), after, changed(before, after));
  }

  /// Applies a change's operations to `after`, up to the first that is refused.
  private static Verdict operateAll(
      Configs configs, ClusterImage image, Change change, SortedMap<String, String> after) {
    for (Operation operation : change.operations()) {
      Verdict verdict = operate(configs, image, change.resource(), operation, after);
      if (verdict.refused()) {
        return verdict;
      }
    }
    return Verdict.NONE;
  }

  /// A lower `min.insync.replicas` lets the high watermark pass the eligible leader replicas. A
  /// broker that is uncordoned may be what internal topics have waited for.
  private static boolean bearsOnElections(List<Event> events) {
    return events.stream()
        .anyMatch(
            event ->
                event instanceof ConfigSet set
                    && List.of(MinIsr.KEY, Elections.UNCLEAN_KEY, Cordons.KEY).contains(set.key()));
  }

  private Collection<Topic> topicsConcerned(ClusterImage image) {
    Map<String, Topic> named = new TreeMap<>();
    for (Change change : changes) {
      if (change.resource().kind() != ConfigResource.Kind.TOPIC) {
        return image.topics().values();
      }
      Topic topic = image.topic(change.resource().name());
      if (topic != null) {
        named.put(topic.name(), topic);
      }
    }
    return named.values();
  }

  private Verdict alter(Situation situation, Change change, List<Event> events) {
    Verdict refusal = resource(situation, change.resource(), events);
    SortedMap<String, String> before = new TreeMap<>(situation.image().configs(change.resource()));
    SortedMap<String, String> after = new TreeMap<>(before);
    after.keySet().removeIf(key -> replaceAll && !survivesReplacement(change.resource(), key));
    SortedSet<String> named = new TreeSet<>();
    Configs configs =
        refusal.refused() || change.resource().kind() != ConfigResource.Kind.BROKER
            ? situation.configs()
            : configsOf(situation, change.resource());
    for (Operation operation : change.operations()) {
      if (!refusal.refused()) {
        refusal =
            named.add(operation.key())
                ? operate(configs, situation.image(), change.resource(), operation, after)
                : Verdict.of(
                    INVALID_REQUEST,
                    "%s is in the request more than once.",
                    ConfigRange.shortened(operation.key()));
      }
    }
    if (change.resource().kind() == ConfigResource.Kind.TOPIC) {
      Holds.addForNewTable(situation.image(), change.resource().name(), before, after);
    }
    if (!refusal.refused()) {
      refusal = check(situation, change.resource(), before, after);
    }
    if (!refusal.refused()) {
      difference(change.resource(), before, after, events);
    }
    return refusal;
  }

  /// The legacy AlterConfigs resets each key that the request omits. But the topics of the schema
  /// registry and of the other services must keep their configs. Otherwise a tool that only sets
  /// `segment.ms` would switch off compaction, and retention would then delete the service's state.
  private static boolean survivesReplacement(ConfigResource resource, String key) {
    return Configs.isClusterState(key)
        || key.equals(StandbyState.SOURCE_TOPIC_ID)
        || key.equals(StandbyState.DIVERGENCE)
        || key.equals(StandbyState.PENDING_PARTITIONS)
        || (resource.kind() == ConfigResource.Kind.TOPIC
            && (resource.name().equals(InternalTopic.SCHEMAS)
                || InternalTopic.isOfService(resource.name())));
  }

  /// @param earlier the events of the request's earlier changes
  private static Verdict resource(
      Situation situation, ConfigResource resource, List<Event> earlier) {
    ClusterImage image = situation.image();
    if (resource.kind() == ConfigResource.Kind.TOPIC && resource.name().isEmpty()) {
      return Verdict.of(INVALID_REQUEST, "Default topic resources are not allowed.");
    }
    return switch (resource.kind()) {
      case TOPIC ->
          image.topic(resource.name()) != null
              ? Verdict.NONE
              : Verdict.of(
                  UNKNOWN_TOPIC_OR_PARTITION,
                  "The topic '%s' does not exist.",
                  ConfigRange.shortened(resource.name()));
      case BROKER -> broker(situation, resource.name());
      case GROUP -> group(image, resource);
      case CLIENT_METRICS -> subscription(image, resource, earlier);
    };
  }

  private static Verdict subscription(
      ClusterImage image, ConfigResource resource, List<Event> earlier) {
    if (resource.name().isEmpty()) {
      return Verdict.of(INVALID_REQUEST, "Subscription name can't be empty");
    }
    if (earlier.size() > SUBSCRIPTION_EVENTS_MAX) {
      return Verdict.TOO_LARGE;
    }
    if (image.configs(resource).isEmpty()
        && image.with(earlier).metricsSubscriptions().size() >= SUBSCRIPTIONS_MAX) {
      return Verdict.of(POLICY_VIOLATION, "There are at most %d subscriptions.", SUBSCRIPTIONS_MAX);
    }
    return Features.check(image, Features.TELEMETRY_LEVEL, "A subscription to client metrics");
  }

  /// A group may have configs before it has members.
  private static Verdict group(ClusterImage image, ConfigResource resource) {
    if (resource.name().isEmpty()) {
      return Verdict.of(INVALID_REQUEST, "Default group resources are not allowed.");
    }
    if (!image.configs(resource).isEmpty()) {
      return Verdict.NONE;
    }
    long groups =
        image.configs().keySet().stream()
            .filter(each -> each.kind() == ConfigResource.Kind.GROUP)
            .count();
    return groups < GROUPS_MAX
        ? Verdict.NONE
        : Verdict.of(POLICY_VIOLATION, "At most %d groups have configs.", GROUPS_MAX);
  }

  /// A node that is only a controller is not registered: it is a voter, or asks for itself.
  private static Verdict broker(Situation situation, String name) {
    if (name.isEmpty()) {
      return Verdict.NONE;
    }
    if (!name.matches("[0-9]{1,9}")) {
      return Verdict.of(INVALID_REQUEST, "'%s' is not a broker's id.", ConfigRange.shortened(name));
    }
    int id = Integer.parseInt(name);
    return situation.image().brokers().containsKey(id)
            || situation.voters().contains(id)
            || id == situation.requester().nodeId()
        ? Verdict.NONE
        : Verdict.of(INVALID_REQUEST, "Broker %s is not registered.", name);
  }

  private static Verdict operate(
      Configs configs,
      ClusterImage image,
      ConfigResource resource,
      Operation operation,
      SortedMap<String, String> after) {
    String value = operation.value();
    if (operation.key().equals(StandbyState.KEY)) {
      return Verdict.of(INVALID_REQUEST, "Only the standby commands change %s.", StandbyState.KEY);
    }
    if (operation.action() == ChangeKind.DELETE) {
      after.remove(operation.key());
      return Verdict.NONE;
    }
    if (value == null) {
      return Verdict.of(
          INVALID_REQUEST,
          "Null value not supported for %s.",
          ConfigRange.shortened(operation.key()));
    }
    if (operation.action() == ChangeKind.SET) {
      after.put(operation.key(), value);
      return Verdict.NONE;
    }
    return changeList(configs, image, resource, operation, value, after);
  }

  private static Verdict changeList(
      Configs configs,
      ClusterImage image,
      ConfigResource resource,
      Operation operation,
      String value,
      SortedMap<String, String> after) {
    ConfigKey key = configs.catalogue().key(resource.kind(), operation.key());
    if (key == null || key.type() != ConfigType.LIST) {
      return Verdict.of(
          INVALID_CONFIG,
          "Can't %s %s: it is not a list.",
          operation.action() == ChangeKind.APPEND ? "append to" : "subtract from",
          ConfigRange.shortened(operation.key()));
    }
    String current = after.get(key.name());
    if (current == null) {
      current =
          switch (resource.kind()) {
            case TOPIC -> configs.topic(image, after, key.name());
            case BROKER -> configs.find(image, key.name());
            case GROUP -> configs.group(image, resource.name(), key.name());
            case CLIENT_METRICS -> key.defaultValue();
          };
    }
    List<String> elements = ConfigRange.elements(current == null ? "" : current);
    for (String element : ConfigRange.elements(value)) {
      switch (operation.action()) {
        case APPEND -> {
          if (!elements.contains(element)) {
            elements.add(element);
          }
        }
        case SUBTRACT -> elements.remove(element);
        case SET, DELETE -> throw new IllegalStateException("not of lists");
      }
    }
    after.put(key.name(), String.join(",", elements));
    return Verdict.NONE;
  }

  /// The static configuration of the broker that is altered, which is not the controller's. Clients
  /// send such a request to that broker; of any other, only the dynamic configs are known.
  private static Configs configsOf(Situation situation, ConfigResource broker) {
    Requester requester = situation.requester();
    int id = broker.name().isEmpty() ? requester.nodeId() : Integer.parseInt(broker.name());
    return new Configs(
        situation.configs().catalogue(),
        id,
        id == requester.nodeId() ? requester.settings() : new TreeMap<>());
  }

  /// Validates the changed values, and the set as a whole. An unchanged value is not validated
  /// again.
  private static Verdict check(
      Situation situation,
      ConfigResource resource,
      SortedMap<String, String> before,
      SortedMap<String, String> after) {
    SortedMap<String, String> changed = changed(before, after);
    return switch (resource.kind()) {
      case TOPIC -> {
        Verdict valid =
            ConfigRules.topic(situation.configs(), situation.image(), resource.name(), after);
        yield valid.refused()
            ? valid
            : new TopicRules(situation.configs(), situation.image())
                .alteration(
                    Objects.requireNonNull(situation.image().topic(resource.name())), after);
      }
      case BROKER -> {
        Verdict cordon = ConfigRules.cordon(situation.image(), resource, changed);
        yield cordon.refused()
            ? cordon
            : ConfigRules.broker(
                configsOf(situation, resource), situation.image(), resource, after, changed);
      }
      case GROUP -> ConfigRules.group(situation.configs(), situation.image(), changed);
      case CLIENT_METRICS -> MetricsSubscription.check(situation.configs().catalogue(), after);
    };
  }

  private static SortedMap<String, String> changed(
      Map<String, String> before, SortedMap<String, String> after) {
    SortedMap<String, String> changed = new TreeMap<>(after);
    changed.entrySet().removeIf(e -> e.getValue().equals(before.get(e.getKey())));
    return changed;
  }

  private static void difference(
      ConfigResource resource,
      SortedMap<String, String> before,
      SortedMap<String, String> after,
      List<Event> events) {
    for (String key : before.keySet()) {
      if (!after.containsKey(key)) {
        events.add(ImageEvents.config(resource, key, null));
      }
    }
    for (Map.Entry<String, String> each : after.entrySet()) {
      if (!each.getValue().equals(before.get(each.getKey()))) {
        events.add(ImageEvents.config(resource, each.getKey(), each.getValue()));
      }
    }
  }
}
