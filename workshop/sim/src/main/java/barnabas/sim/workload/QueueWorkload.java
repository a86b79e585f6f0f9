package barnabas.sim.workload;

import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.ConfigAdmin;
import barnabas.client.Reply;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Topic;
import barnabas.record.DeadLetterHeaders;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.sim.check.Violation;
import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.loss.Losses;
import barnabas.sim.ports.SimNode;
import barnabas.sim.queue.Place;
import barnabas.sim.queue.Queue;
import barnabas.sim.queue.QueueContents;
import barnabas.sim.queue.QueueFaults;
import barnabas.sim.queue.QueueHistory;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The operator and the changing set of workers of a scenario's queue. Owned by the simulation.
public final class QueueWorkload extends Client {
  private static final String LIVENESS = "a recovered queue finishes its records";
  private static final int WORKERS_MAX = 5;
  private static final long DRAIN_MS = 240_000;
  private static final long PAUSE_MS = 1_000;
  private static final long SESSIONS_END_MS = 2_000;
  private static final long REPEATED_MAX = 30;
  private static final short DEFAULT_REPLICAS = -1;

  /// Letters wait if their headers exceed a segment, which only a simulated broker allows.
  private static final int EMPTY_LETTER_BYTES_MAX = 600;

  private final QueueHistory history;
  private final Queue queue;
  private final Admin admin;
  private final List<QueueWorker> workers = new ArrayList<>();
  private final Set<Place> lettersBeforeReset = new HashSet<>();
  private int letterPartitions;
  private int joined;

  public QueueWorkload(WorkloadContext stage, QueueHistory history) {
    super(stage, "queue-" + history.queue().group(), 0);
    this.history = history;
    this.queue = history.queue();
    this.admin = new Admin(loop(), network(), ClientSettings.of(settings(new TreeMap<>())));
  }

  /// Configures the group and creates its dead-letter topic, before the faults.
  ///
  /// @param source a topic whose replication the dead letters get too
  public void prepare(Scenario.Topic source) {
    SortedMap<String, String> configs = new TreeMap<>(source.configs());
    configs.keySet().retainAll(List.of("min.insync.replicas"));
    configs.put("errors.deadletterqueue.group.enable", "true");
    configs.put("retention.ms", "-1");
    String segmentBytes = stage.cluster().broker(0).shape().keys().get("log.segment.bytes");
    if (segmentBytes != null && Integer.parseInt(segmentBytes) < EMPTY_LETTER_BYTES_MAX) {
      configs.put("segment.bytes", "1048576");
    }
    stage.history().topics().add(queue.deadLetterTopic(), true, false);
    if (isUnsynced()) {
      stage.history().losses().watchUnsynced(queue.topic());
    }
    letterPartitions = 1 + stage.world().random().nextInt(2);
    ask(
        (Reply<CreatableTopicResult> reply) ->
            admin.createTopic(
                queue.deadLetterTopic(), letterPartitions, DEFAULT_REPLICAS, configs, reply));
    SortedMap<String, @Nullable String> changes = new TreeMap<>(queue.configs());
    ask(
        (Reply<AlterConfigsResourceResponse> reply) ->
            admin.configs().alter(ConfigAdmin.Resource.group(queue.group()), changes, reply));
    stage.world().runFor(PAUSE_MS);
  }

  public void perform(Event.OfWorker action) {
    stage.chronicle().log(() -> "ACTION " + action);
    if (action == Event.OfWorker.JOIN) {
      join();
    } else if (!workers.isEmpty()) {
      QueueWorker worker = workers.remove(stage.world().random().nextInt(workers.size()));
      if (action == Event.OfWorker.LEAVE) {
        worker.close();
      } else {
        worker.kill();
      }
    }
  }

  /// Asks for a change of the group's configs, which may fail or take effect late.
  public void configure(Event.ConfigureQueue change) {
    stage.chronicle().log(() -> "ACTION " + change);
    if (change.key().equals(Queue.ATTEMPTS_KEY)) {
      history.allowAttempts(Integer.parseInt(change.value()));
    }
    SortedMap<String, @Nullable String> changes =
        new TreeMap<>(Map.of(change.key(), change.value()));
    Reply<AlterConfigsResourceResponse> reply =
        Reply.of(
            _ -> stage.world().count(CoveragePoint.QUEUE_CONFIGURED.description()),
            (code, _) -> stage.world().count("a queue's change fails with " + code));
    loop()
        .post(
            () -> admin.configs().alter(ConfigAdmin.Resource.group(queue.group()), changes, reply));
  }

  /// Lets workers finish all records before these offsets, ends the workers, and runs the checkers.
  public void drain(SortedMap<TopicPartition, Long> ends) {
    join();
    workers.forEach(QueueWorker::becomeReliable);
    stage.cluster().clocks().correct();
    long deadlineNanos = stage.world().nanos() + DRAIN_MS * 1_000_000;
    for (Place first; (first = firstUnfinished(ends)) != null; ) {
      if (stage.world().nanos() > deadlineNanos) {
        throw new Violation(LIVENESS, "it still waits at " + history.describe(topicId(), first));
      }
    }
    workers.forEach(QueueWorker::close);
    workers.clear();
    stage.world().runFor(PAUSE_MS);
    check(ends);
  }

  /// Sets a drained queue back to random offsets. Exactly the records from there on must come
  /// again.
  public void reset() {
    stage.world().runFor(SESSIONS_END_MS);
    Map<TopicPartition, Long> offsets = starts();
    offsets.values().removeIf(start -> start <= 0);
    if (offsets.isEmpty()) {
      return;
    }
    offsets.replaceAll(
        (_, start) -> start - stage.world().random().upTo(Math.min(start, REPEATED_MAX)));
    stage.chronicle().log(() -> "ACTION " + queue.group() + " is reset to " + offsets);
    ask(
        (Reply<AlterShareGroupOffsetsResponse> reply) ->
            new ShareAdmin(admin).reset(queue.group(), offsets, reply));
    stage.world().count(CoveragePoint.QUEUE_RESET.description());
    offsets.forEach((name, offset) -> history.reset(new Place(name.partition(), offset)));
    read(queue.deadLetterTopic())
        .forEach(
            (place, letter) -> {
              Place origin = origin(letter);
              if (origin.offset()
                  >= offsets.getOrDefault(
                      new TopicPartition(queue.topic(), origin.partition()), Long.MAX_VALUE)) {
                lettersBeforeReset.add(place);
              }
            });
  }

  /// Zero if the topic is deleted.
  private Uuid topicId() {
    return stage.cluster().brokers().stream()
        .map(BrokerMachine::node)
        .filter(Objects::nonNull)
        .map(each -> each.image().topic(queue.topic()))
        .filter(Objects::nonNull)
        .map(Topic::id)
        .findFirst()
        .orElse(Uuid.ZERO);
  }

  private void join() {
    if (workers.size() < WORKERS_MAX) {
      workers.add(new QueueWorker(stage, queue.group() + "m" + joined++, queue));
    }
  }

  private @Nullable Place firstUnfinished(SortedMap<TopicPartition, Long> ends) {
    stage.world().runFor(PAUSE_MS);
    Map<TopicPartition, Long> starts = starts();
    for (var end : ends.entrySet()) {
      long start = Math.max(0, starts.getOrDefault(end.getKey(), 0L));
      if (end.getKey().topic().equals(queue.topic()) && start < end.getValue()) {
        return new Place(end.getKey().partition(), start);
      }
    }
    return null;
  }

  /// The first unfinished offsets. There are none before the first worker has joined.
  private Map<TopicPartition, Long> starts() {
    DescribeQueueResponse described =
        ask(
            reply ->
                new ShareAdmin(admin)
                    .describeQueue(
                        queue.group(),
                        0,
                        Reply.of(
                            reply::answered,
                            (code, message) -> {
                              if (code == ErrorCode.GROUP_ID_NOT_FOUND) {
                                reply.answered(DescribeQueueResponse.DEFAULT);
                              } else {
                                reply.failed(code, message);
                              }
                            })));
    Map<TopicPartition, Long> starts = new TreeMap<>();
    for (var each : described.partitions()) {
      starts.put(new TopicPartition(each.topic(), each.partition()), each.startOffset());
    }
    return starts;
  }

  private void check(SortedMap<TopicPartition, Long> ends) {
    SortedMap<Place, List<Record>> letters = new TreeMap<>();
    SortedMap<Place, Record> stored = read(queue.deadLetterTopic());
    stored.keySet().removeAll(lettersBeforeReset);
    for (Record letter : stored.values()) {
      letters.computeIfAbsent(origin(letter), _ -> new ArrayList<>()).add(letter);
      stage.world().count(CoveragePoint.QUEUE_DEAD_LETTER.description());
    }
    SortedMap<Place, Record> records = new TreeMap<>();
    SortedMap<Place, Record> later = new TreeMap<>();
    SortedMap<Place, Record> all = topicId().isZero() ? new TreeMap<>() : read(queue.topic());
    Predicate<Place> removed = removed(all);
    all.forEach(
        (place, record) -> {
          long end = ends.getOrDefault(new TopicPartition(queue.topic(), place.partition()), 0L);
          (place.offset() < end && !removed.test(place) ? records : later).put(place, record);
        });
    if (isUnsynced() && !stage.history().losses().ofTopic(queue.topic()).isEmpty()) {
      stage.world().count(CoveragePoint.QUEUE_UNSYNCED.description());
    }
    history.check(
        topicId(),
        new QueueContents(records, later, letters),
        new QueueFaults(
            stage.history().losses(), removed, stage.cluster().clocks().errors(), this::mayRepeat));
  }

  /// Whether the coordinator has lost a write from before the first letter, such as its plan, or
  /// the second came after their producer had expired.
  private boolean mayRepeat(Record first, Record second) {
    Losses losses = stage.history().losses();
    var name =
        new TopicPartition(queue.deadLetterTopic(), origin(first).partition() % letterPartitions);
    long secondNanos = losses.appendNanosMax(name, second.offset());
    long builtNanos =
        (first.timestampMs() - SimNode.WALL_START_MS) * 1_000_000
            - stage.cluster().clocks().errors().spreadNanos(0, secondNanos);
    int expirationMs = stage.cluster().broker(0).shape().producerExpirationMs();
    return (expirationMs < Integer.MAX_VALUE
            && secondNanos - expirationMs * 1_000_000L >= builtNanos)
        || losses.ofGroup(queue.group()).stream()
            .anyMatch(
                loss -> loss.overlaps(builtNanos, losses.appendNanosMax(name, first.offset())));
  }

  private boolean isUnsynced() {
    return !stage
        .cluster()
        .insight()
        .image()
        .configs(ConfigResource.topic(queue.topic()))
        .getOrDefault("flush.messages", "1")
        .equals("1");
  }

  /// The records that some leader may not have shown: each replica deletes and compacts at its own
  /// time, and a transaction that has lost its marker may end in another way.
  private Predicate<Place> removed(SortedMap<Place, Record> present) {
    Map<TopicPartition, Long> starts = stage.cluster().insight().replicas().highestStarts();
    boolean compacted = stage.history().topics().of(queue.topic()).compacted();
    Set<List<Object>> keys = new HashSet<>();
    Set<Place> latest = new HashSet<>();
    present
        .reversed()
        .forEach(
            (place, record) -> {
              if (record.key() instanceof ByteBuffer key
                  && keys.add(List.of(place.partition(), key))
                  && record.value() != null) {
                latest.add(place);
              }
            });
    return place -> {
      var name = new TopicPartition(queue.topic(), place.partition());
      return place.offset() < starts.getOrDefault(name, 0L)
          || (compacted && !latest.contains(place))
          || stage.history().losses().of(name).stream()
              .anyMatch(loss -> loss.reopens(place.offset()));
    };
  }

  private SortedMap<Place, Record> read(String topic) {
    List<Record> found = new ArrayList<>();
    SnapshotReader.RecordIds index =
        (record, _) -> {
          found.add(record);
          return found.size() - 1;
        };
    var reader =
        new SnapshotReader(
            stage.world(),
            stage.cluster().routes(0),
            stage.history().topics(),
            SnapshotReader.BYTES_MAX,
            index);
    SortedMap<Place, Record> records = new TreeMap<>();
    for (var partition : reader.take(topic).partitions().entrySet()) {
      for (var value : partition.getValue().values().entrySet()) {
        records.put(
            new Place(partition.getKey(), value.getKey()), found.get(value.getValue().intValue()));
      }
    }
    return records;
  }

  private static Place origin(Record letter) {
    return new Place(
        (int) number(letter, DeadLetterHeaders.PARTITION),
        number(letter, DeadLetterHeaders.OFFSET));
  }

  private static long number(Record letter, String name) {
    for (Header header : letter.headers()) {
      if (header.key().equals(name) && header.value() instanceof ByteBuffer value) {
        return Long.parseLong(StandardCharsets.UTF_8.decode(value.duplicate()).toString());
      }
    }
    throw new Violation("a dead letter names its record", letter + " lacks " + name);
  }

  /// Runs the simulation until an operation of the admin client has succeeded.
  private <R> R ask(Consumer<Reply<R>> operation) {
    List<R> answers = new ArrayList<>();
    Reply<R> reply =
        Reply.of(
            answers::add,
            (code, message) -> {
              throw new Violation(LIVENESS, "its operator gets " + code + ": " + message);
            });
    loop().post(() -> operation.accept(reply));
    if (!stage.world().runUntil(() -> !answers.isEmpty(), DRAIN_MS)) {
      throw new Violation(LIVENESS, "its operator gets no response");
    }
    return answers.getFirst();
  }
}
