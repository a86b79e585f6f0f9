package barnabas.broker.measure;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.coordination.Coordinators.Surveyed;
import barnabas.broker.peer.FindLags;
import barnabas.broker.peer.FindLags.Known;
import barnabas.broker.peer.FindLags.Question;
import barnabas.broker.peer.LagsFound;
import barnabas.broker.peer.LagsFound.Finding;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.GroupSnapshot;
import barnabas.coordinator.GroupSnapshot.Position;
import barnabas.coordinator.hold.SkipUnreadable;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Topic;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.Slice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One poll of the lag of all consumer groups. For each coordinator in turn, it reads the committed
/// offsets and then asks the partition leaders for their log offsets. Owned by the polling loop.
///
/// Coordinators are polled one at a time, and their offsets in slices, since thousands of them in
/// one loop iteration would delay all requests on that loop.
final class LagPoll {
  private static final Logger LOG = LoggerFactory.getLogger(LagPoll.class);

  /// The maximum number of group partitions that are polled; each takes some 200 bytes.
  static final int LAGS_MAX = 20_000;

  /// The most records of a loop's partitions that one poll reads to learn their age. The next poll
  /// reuses the results.
  static final int READS_MAX = 1_000;

  private final Shard asking;
  private final List<Coordinators> coordinators;
  private final MonitorQueries inquiries;
  private final LagReport before;
  private final BiConsumer<LagPoll, LagReport> done;
  private final List<GroupSnapshot> groups = new ArrayList<>();
  private final Map<Lag.Place, Lag> lags = new LinkedHashMap<>();

  /// The subject of each query, by slot.
  private final List<Subject> subjects = new ArrayList<>();

  private final Map<Integer, Integer> readsByBroker = new HashMap<>();
  private final Map<String, List<String>> holdsByTopic = new HashMap<>();

  /// Brokers that are not waited for a second time.
  private final Set<Integer> silent = new HashSet<>();

  /// The groups that still have positions to ask about.
  private final ArrayDeque<GroupSnapshot> unasked = new ArrayDeque<>();

  /// The index of the next position in the first of them.
  private int nextPosition;

  private int asked;

  /// The positions that the report keeps, for each kind of group.
  private final Map<Kind, Integer> kept = new HashMap<>();

  private int omitted;

  private boolean hasLeftOutHold;

  /// @param coordinators those of each loop
  /// @param before the last poll's report, which saves this one some reads
  /// @param done receives the poll and its report
  LagPoll(
      Shard asking,
      List<Coordinators> coordinators,
      MonitorQueries inquiries,
      LagReport before,
      BiConsumer<LagPoll, LagReport> done) {
    this.asking = asking;
    this.coordinators = coordinators;
    this.before = before;
    this.done = done;
    this.inquiries = inquiries;
  }

  void go() {
    askCoordinator(0, -1);
  }

  /// @param loop the loop whose coordinators are polled next
  /// @param behind the partition of the coordinator that was polled last, -1 for none
  private void askCoordinator(int loop, int behind) {
    if (loop == coordinators.size()) {
      // Groups without members come last, so that they are the ones beyond the limit.
      groups.stream().filter(group -> group.members() == 0).forEach(unasked::add);
      askPartitions(() -> done.accept(this, report()));
      return;
    }
    Shard shard = asking.shards().get(loop);
    asking.query(
        shard,
        () -> {
          Surveyed found = coordinators.get(loop).collectAfter(behind);
          shard.query(asking, () -> surveyed(loop, found));
        });
  }

  private void surveyed(int loop, @Nullable Surveyed found) {
    if (found == null) {
      askCoordinator(loop + 1, -1);
      return;
    }
    for (GroupSnapshot whole : found.groups()) {
      GroupSnapshot group = limited(whole);
      groups.add(group);
      if (group.members() > 0) {
        unasked.add(group);
      }
    }
    askPartitions(() -> askCoordinator(loop, found.partition()));
  }

  /// A report stays until the next but one, and would otherwise copy all committed offsets.
  private GroupSnapshot limited(GroupSnapshot group) {
    var kind = new Kind(group.isQueue(), group.members() > 0);
    if (kept.getOrDefault(kind, 0) < LAGS_MAX) {
      kept.merge(kind, group.positions().size(), Integer::sum);
      return group;
    }
    group.positions().forEach(position -> noteLeftOut(group, position));
    GroupSnapshot condensed = group.condensed();
    omitted += condensed.omitted();
    return condensed;
  }

  private void askPartitions(Runnable then) {
    ResultCollector.<Map.Entry<Integer, List<Question>>, List<Finding>>all(
        List.copyOf(nextQuestions().entrySet()),
        (each, answer) -> askLeader(each.getKey(), each.getValue(), answer),
        all -> {
          all.forEach(findings -> findings.forEach(this::note));
          // By a message, so that others have their turn.
          Runnable next = unasked.isEmpty() ? then : () -> askPartitions(then);
          asking.loop().post(() -> asking.query(asking, next));
        });
  }

  private void askLeader(int brokerId, List<Question> questions, Consumer<List<Finding>> answer) {
    int readsLeft = READS_MAX - readsByBroker.getOrDefault(brokerId, 0);
    inquiries.ask(
        brokerId,
        new FindLags(asking.loop().nanos() - before.nanos(), readsLeft, questions),
        LagsFound.class,
        found -> {
          readsByBroker.merge(brokerId, found.reads(), Integer::sum);
          answer.accept(found.findings());
        },
        () -> {
          silent.add(brokerId);
          answer.accept(List.of());
        });
  }

  /// The queries for each broker, about as many positions as one turn of a loop may take.
  private SortedMap<Integer, List<Question>> nextQuestions() {
    SortedMap<Integer, List<Question>> questions = new TreeMap<>();
    Slice slice = new Slice(asking.loop(), Slices.ITEMS_PER_TURN);
    while (!unasked.isEmpty() && slice.admitItem()) {
      GroupSnapshot group = unasked.getFirst();
      if (nextPosition == group.positions().size()) {
        unasked.removeFirst();
        nextPosition = 0;
      } else {
        Position position = group.positions().get(nextPosition++);
        Topic topic = LagReport.topicOf(position, asking.image());
        if (topic != null && asked++ < LAGS_MAX) {
          Lag.Place place =
              new Lag.Place(group.groupId(), topic.name(), topic.id(), position.partition());
          int leader = topic.partitions().get(position.partition()).leader();
          questions
              .computeIfAbsent(leader, _ -> new ArrayList<>())
              .add(question(group, place, position));
        } else {
          noteLeftOut(group, position);
        }
      }
    }
    questions.keySet().removeIf(silent::contains);
    return questions;
  }

  private Question question(GroupSnapshot group, Lag.Place place, Position position) {
    long committed = position.offset();
    Lag last = before.lags().get(place);
    Known known =
        last == null
            ? null
            : new Known(
                last.committed(),
                last.oldest().offset(),
                last.oldest().timestampMs(),
                last.oldest().settled(),
                last.appendedBytes());
    boolean holds = holds(place.group(), place.topic());
    boolean needed = holds || !group.leftTopics().contains(place.topic());
    subjects.add(new Subject(place, committed, position.finished(), needed));
    return new Question(
        subjects.size() - 1, place.topicId(), place.partition(), committed, known, holds);
  }

  private boolean holds(String group, String topic) {
    return holdsByTopic
        .computeIfAbsent(topic, _ -> Holds.of(asking.image(), topic))
        .contains(group);
  }

  /// Reports the first hold that this poll leaves out, since only a poll warns of a hold's limit.
  private void noteLeftOut(GroupSnapshot group, Position position) {
    if (!hasLeftOutHold
        && LagReport.topicOf(position, asking.image()) instanceof Topic topic
        && holds(group.groupId(), topic.name())) {
      hasLeftOutHold = true;
      var problem =
          new Problem(
              ProblemKind.HOLD_UNWATCHED,
              topic.name(),
              "A hold of %s may reach its limit without a warning".formatted(topic.name()),
              "node %d checks only %d of the committed offsets that it coordinates"
                  .formatted(asking.links().nodeId(), LAGS_MAX),
              "Delete unused groups and queues, or add brokers.");
      asking.problems().report(problem, NodeMonitors.POLL_MS);
    }
  }

  private void note(Finding found) {
    Subject subject = subjects.get(found.slot());
    lags.put(
        subject.place,
        new Lag(
            subject.place,
            subject.committed,
            found.startOffset(),
            found.highWatermark(),
            new OldestUnread(
                found.oldestOffset(), found.oldestTimestampMs(), found.oldestSettled()),
            found.deletedAtMs(),
            found.reason(),
            subject.needed && found.endangered(),
            found.appendedBytes(),
            subject.finished,
            subject.needed));
    if (found.skipEpoch() >= 0 && asking.settings().standby().isPrimary()) {
      skip(subject, found);
    }
  }

  private void skip(Subject subject, Finding found) {
    Lag.Place place = subject.place;
    var command =
        new SkipUnreadable(
            place.group(),
            place.topic(),
            new PartitionId(place.topicId(), place.partition()),
            subject.committed,
            found.oldestOffset(),
            found.skipEpoch());
    coordinators
        .get(asking.number())
        .groups()
        .<Boolean>ask(
            place.group(),
            (coordinator, answer) -> coordinator.skip(command, answer),
            _ -> false,
            moved ->
                LOG.debug(
                    "{}: moved {} to {}: {}",
                    place,
                    subject.committed,
                    found.oldestOffset(),
                    moved));
  }

  private LagReport report() {
    return new LagReport(
        List.copyOf(groups),
        Collections.unmodifiableMap(lags),
        Math.max(0, asked - LAGS_MAX) + omitted,
        asking.loop().wallMs(),
        asking.loop().nanos(),
        0);
  }

  private record Kind(boolean isQueue, boolean hasMembers) {}

  private record Subject(Lag.Place place, long committed, long finished, boolean needed) {}
}
