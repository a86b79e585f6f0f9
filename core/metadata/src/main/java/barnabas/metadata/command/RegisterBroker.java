package barnabas.metadata.command;

import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.Broker.AbsentDirectory;
import barnabas.metadata.image.Broker.Endpoint;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Cordons;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.LogReport;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.Event;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Registers a starting broker process, which is unfenced at once.
///
/// The broker leaves the ISR and the leadership of every replicated partition, and stays eligible
/// where it has lost nothing; see also [RegisterWithLogs]. It remains the leader of partitions
/// without other replicas. Their leader epoch rises, so that clients and copiers do not confuse the
/// previous process's records with new ones at the same offsets. For a cluster's only broker this
/// is one event, whatever the number of partitions, since it must fit on a full disk. Internal
/// topics with too few replicas get one on this broker.
///
/// @param directories the ids of the log directories that it has
/// @param missed the log directories of earlier processes that are missing, together with their
///   logs
/// @param cleanStart whether the last process on its data stopped cleanly
/// @param previousEpoch the epoch of the registration that it has compared its directories with; -1
///   if none
/// @param shortened replicas that lack synced records at the end of their logs
/// @param absent replicas whose folder is missing on the same disks
/// @param lost replicas whose disk is empty or an older copy
/// @param interBrokerListener the endpoint at which other brokers reach it, if any
public record RegisterBroker(
    int brokerId,
    Uuid incarnationId,
    List<Endpoint> endpoints,
    @Nullable String rack,
    List<Uuid> directories,
    List<Uuid> missed,
    boolean cleanStart,
    long previousEpoch,
    List<PartitionId> shortened,
    List<PartitionId> absent,
    List<PartitionId> lost,
    @Nullable String interBrokerListener)
    implements Command<RegisterBroker.Answer> {
  public static final String HEARTBEAT_INTERVAL_KEY = "broker.heartbeat.interval.ms";
  public static final String SESSION_TIMEOUT_KEY = "broker.session.timeout.ms";

  /// The static keys that are registered, since later controllers decide by them. So are the keys
  /// of [MinIsr].
  private static final List<String> SHARED_KEYS =
      List.of(
          Elections.UNCLEAN_KEY,
          Cordons.KEY,
          ReplicaLimits.KEY,
          HEARTBEAT_INTERVAL_KEY,
          SESSION_TIMEOUT_KEY,
          "log.flush.interval.messages");

  public RegisterBroker {

    endpoints = List.copyOf(endpoints);
    directories = List.copyOf(directories);
    missed = List.copyOf(missed);
    shortened = List.copyOf(shortened);
    absent = List.copyOf(absent);
    lost = List.copyOf(lost);
  }

  /// The registration that a request is or contains; null if it is another request.
  public static @Nullable RegisterBroker in(ControllerRequest<?> request) {
    if (request instanceof RegisterWithLogs withLogs) {
      return withLogs.registration();
    }
    return request instanceof RegisterBroker plain ? plain : null;
  }

  /// The result, with the broker's new epoch if it was registered.
  public record Answer(Verdict refusal, long brokerEpoch) {}

  @Override
  public Decision<Answer> decide(Situation situation) {
    return decide(situation, Map.of());
  }

  /// @param reports of the logs that may lack synced records
  Decision<Answer> decide(Situation situation, Map<PartitionId, LogReport> reports) {
    ClusterImage image = situation.image();
    Broker known = image.brokers().get(brokerId);
    if (known != null && known.incarnationId().equals(incarnationId)) {
      return Decision.nothing(new Answer(Verdict.NONE, known.epoch()));
    }
    Verdict refusal =
        follows(known) ? supports(situation) : Verdict.staleBroker(brokerId, previousEpoch);
    if (refusal.refused()) {
      return Decision.nothing(refused(refusal));
    }
    Broker broker = registered(situation, known);

    Answer answer = new Answer(Verdict.NONE, broker.epoch());
    if (isAlone(image)) {
      return registerAlone(situation, broker, answer);
    }
    Elections elections =
        new Elections(situation, List.of(ImageEvents.registration(broker, false)));
    restartReplicas(situation, known, reports, elections);
    InternalTopicRules.growOnto(brokerId, situation.configs(), elections);
    elections.settleAll();
    String after =
        known == null ? "" : cleanStart ? " after a clean stop" : " after an unclean stop";
    return elections.decision(
        answer, "broker " + brokerId + " is registered with epoch " + broker.epoch() + after);
  }

  /// A transaction coordinator must learn of a loss, or it would hand out producer epochs again.
  private Decision<Answer> registerAlone(Situation situation, Broker broker, Answer answer) {
    List<Event> registration = List.of(ImageEvents.registration(broker, true));
    Elections elections = null;
    for (List<PartitionId> damaged : List.of(shortened, lost)) {
      for (PartitionId id : damaged) {
        if (isTransactionState(situation.image(), id)) {
          elections = elections != null ? elections : new Elections(situation, registration);
          elections.change(id, replicas -> replicas.doubtLog(brokerId));
        }
      }
    }
    return elections == null
        ? new Decision<>(registration, answer)
        : elections.decision(answer, "broker " + brokerId + " may have lost transaction state");
  }

  private static boolean isTransactionState(ClusterImage image, PartitionId id) {
    return image.topic(id.topicId()) instanceof Topic topic
        && InternalTopic.named(topic.name()) == InternalTopic.TRANSACTION_STATE;
  }

  @Override
  public Answer refused(Verdict refusal) {
    return new Answer(refusal, -1);
  }

  @Override
  public boolean urgent() {
    return true;
  }

  @Override
  public boolean repeatable() {
    return true;
  }

  /// Whether it comes from other disks than the registered broker's: a replacement, or a second
  /// node with its id.
  public boolean rivals(Broker known) {
    return !known.incarnationId().equals(incarnationId)
        && Collections.disjoint(known.directories(), directories);
  }

  /// The late request of a dead process must not displace its successor.
  private boolean follows(@Nullable Broker known) {
    return previousEpoch == (known == null ? -1 : known.epoch());
  }

  private Verdict supports(Situation situation) {
    for (Map.Entry<String, Short> each : situation.image().features().entrySet()) {
      if (!Features.knows(situation.requester().features(), each.getKey(), each.getValue())) {
        return Verdict.of(
            ErrorCode.UNSUPPORTED_VERSION,
            "The cluster has level %d of %s, which the release of broker %d does not know.",
            each.getValue(),
            each.getKey(),
            brokerId);
      }
    }
    return Verdict.NONE;
  }

  private Broker registered(Situation situation, @Nullable Broker known) {
    SortedMap<String, String> settings = new TreeMap<>(situation.requester().settings());
    settings.keySet().removeIf(key -> !SHARED_KEYS.contains(key) && !MinIsr.isKey(key));
    return new Broker(
        brokerId,
        situation.image().nextBrokerEpoch(),
        incarnationId,
        endpoints,
        rack,
        directories,
        absentDirectories(known),
        interBrokerListener,
        situation.requester().features(),
        settings,
        Broker.State.ACTIVE);
  }

  /// The directories that it misses, each with the last process that had it.
  private List<AbsentDirectory> absentDirectories(@Nullable Broker known) {
    List<AbsentDirectory> gone = new ArrayList<>();
    if (known != null) {
      known.absent().stream().filter(each -> missed.contains(each.id())).forEach(gone::add);
      known.directories().stream()
          .filter(missed::contains)
          .forEach(id -> gone.add(new AbsentDirectory(id, known.incarnationId())));
    }
    return gone;
  }

  private boolean isAlone(ClusterImage image) {
    for (Topic topic : image.topics().values()) {
      for (PartitionState partition : topic.partitions()) {
        if (!leadsAlone(partition)) {
          return false;
        }
      }
    }
    return !image.hasBrokerBesides(brokerId);
  }

  private boolean leadsAlone(PartitionState partition) {
    return partition.replicas().size() == 1 && partition.leader() == brokerId;
  }

  private void restartReplicas(
      Situation situation,
      @Nullable Broker known,
      Map<PartitionId, LogReport> reports,
      Elections elections) {
    Set<PartitionId> cut = new TreeSet<>(shortened);
    Set<PartitionId> missing = new TreeSet<>(absent);
    Set<PartitionId> gone = new TreeSet<>(lost);
    if (known == null) {
      // The broker was unregistered, so these may be other disks.
      gone.addAll(absent);
      gone.addAll(shortened);
    }
    Set<Uuid> unsynced = known == null || cleanStart ? Set.of() : relaxedTopics(situation, known);
    for (PartitionId id : elections.select(each -> each.replicas().contains(brokerId))) {
      PartitionState partition = Objects.requireNonNull(elections.partition(id));
      LogReport log = reports.get(id);
      if (gone.contains(id)
          || (partition.isRecovering() && (log == null || missing.contains(id)))) {
        elections.change(id, replicas -> replicas.lose(brokerId));
      } else if (log != null && partition.isRecovering()) {
        elections.change(id, replicas -> replicas.survive(log));
      } else if (missing.contains(id)) {
        elections.change(id, replicas -> replicas.beginEmpty(brokerId));
      } else if (log != null && unsynced.contains(id.topicId())) {
        elections.change(id, replicas -> replicas.doubt(log.suspected()));
      } else if (log != null && (log.showsLoss() || canBeCompared(situation.image(), partition))) {
        elections.change(id, replicas -> replicas.doubt(log));
      } else if (cut.contains(id)) {
        elections.change(id, replicas -> replicas.doubtLog(brokerId));
      } else if (unsynced.contains(id.topicId())) {
        elections.change(id, replicas -> replicas.doubtTail(brokerId));
      } else {
        elections.change(id, replicas -> replicas.leave(brokerId));
      }
    }
  }

  /// Whether another eligible replica has returned, or is expected to. A recovery of the quorum
  /// gives up the brokers that have not registered since.
  private boolean canBeCompared(ClusterImage image, PartitionState partition) {
    return partition.lastKnownElr().contains(brokerId)
        || Stream.concat(
                RecoveredImage.complete(partition).stream(), partition.lastKnownElr().stream())
            .anyMatch(
                each ->
                    each != brokerId
                        && image.brokers().get(each) instanceof Broker other
                        && !RecoveredImage.predatesRecovery(image, other));
  }

  /// The topics whose records the last process acknowledged before it had synced them.
  private static Set<Uuid> relaxedTopics(Situation situation, Broker known) {
    Configs its = situation.configs().of(known);
    Set<Uuid> relaxed = new TreeSet<>();
    for (Topic topic : situation.image().topics().values()) {
      if (!TopicSettings.of(its, situation.image(), topic.name()).synced()) {
        relaxed.add(topic.id());
      }
    }
    return relaxed;
  }
}
