package barnabas.sim.workload;

import barnabas.client.Admin;
import barnabas.client.ClientSettings;
import barnabas.client.CommittedOffset;
import barnabas.client.ConfigAdmin;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.image.Holds;
import barnabas.sim.check.Change;
import barnabas.sim.check.TopicModel;
import barnabas.sim.history.RecordingNetwork;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Scenario;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListOffsetsResponse;
import barnabas.wire.ResponseMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A simulated administrator that changes one cluster's metadata, one change at a time. Owned by
/// the simulation.
final class AdminClient extends Client {
  private static final short LIST_OFFSETS_VERSION = 7;
  private static final short DELETE_RECORDS_VERSION = 2;
  private static final short DEFAULT_REPLICAS = -1;

  private final Admin admin;
  private final RecordingNetwork tap = network();
  private final RawClient raw;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private final Set<String> unsure = new TreeSet<>();

  /// Changes that took several attempts, of which one may still be on its way to another broker.
  private final List<Change> repeated = new ArrayList<>();

  private boolean busy;

  AdminClient(WorkloadContext stage, int broker) {
    super(stage, "a" + broker, broker);
    TreeMap<String, String> own = new TreeMap<>();
    own.put("default.api.timeout.ms", "30000");
    own.put("request.timeout.ms", "8000");
    this.admin = new Admin(loop(), tap, ClientSettings.of(settings(own)));
    this.raw = rawClient();
  }

  /// Whether nothing is in flight.
  boolean idle() {
    return !busy && waiting.isEmpty();
  }

  void create(Scenario.Topic topic) {
    enqueue(
        () -> {
          TopicModel facts =
              stage.history().topics().add(topic.name(), topic.durable(), topic.expires());
          if (topic.compacted()) {
            facts.compacts(topic.tombstonesStay());
          }
          ConfigRange.elements(topic.configs().getOrDefault(Holds.GROUPS, ""))
              .forEach(group -> stage.history().topics().holds().add(topic.name(), group));
          admin.createTopic(
              topic.name(),
              topic.partitions(),
              DEFAULT_REPLICAS,
              topic.configs(),
              reply(
                  new Change.Created(topic.name(), topic.partitions()),
                  ErrorCode.TOPIC_ALREADY_EXISTS));
        });
  }

  void delete(String topic) {
    enqueue(
        () -> {
          stage.history().topics().of(topic).askDeletion();
          admin.deleteTopic(
              topic, reply(new Change.Deleted(topic), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        });
  }

  /// Checkers know topics by name, so clients are promised nothing of this one. Its replicas must
  /// still agree.
  void remake(String topic, int partitions) {
    stage.history().topics().add(topic, false, true).askDeletion();
    enqueue(() -> admin.deleteTopic(topic, whatever()));
    enqueue(() -> admin.createTopic(topic, partitions, DEFAULT_REPLICAS, Map.of(), whatever()));
  }

  void grow(String topic, int partitions) {
    enqueue(
        () ->
            admin.createPartitions(
                topic, partitions, reply(new Change.Grown(topic, partitions), ErrorCode.NONE)));
  }

  void configure(String topic, String key, String value) {
    enqueue(
        () ->
            admin
                .configs()
                .alter(
                    ConfigAdmin.Resource.topic(topic),
                    new TreeMap<>(Map.of(key, value)),
                    reply(new Change.Configured(topic, key, value), ErrorCode.NONE)));
  }

  /// Commits for a group without members.
  void commit(String group, String topic, long offset) {
    enqueue(
        () ->
            admin
                .groups()
                .commit(
                    group,
                    Map.of(new TopicPartition(topic, 0), CommittedOffset.of(offset)),
                    whatever()));
  }

  /// Commits an offset some way before a partition's end, but not before its start.
  void moveHold(String group, String topic, int partition, int behindEnd) {
    var place = new OnePartition(topic, partition);
    enqueue(
        () ->
            raw.call(
                place.offset(OnePartition.EARLIEST),
                LIST_OFFSETS_VERSION,
                first ->
                    raw.call(
                        place.offset(OnePartition.LATEST),
                        LIST_OFFSETS_VERSION,
                        last -> {
                          if (end(first) < 0 || end(last) < 0) {
                            done();
                            return;
                          }
                          long offset = Math.max(end(first), end(last) - behindEnd);
                          admin
                              .groups()
                              .commit(
                                  group,
                                  Map.of(
                                      new TopicPartition(topic, partition),
                                      CommittedOffset.of(offset)),
                                  whatever());
                        })));
  }

  /// Deletes records up to a share of what a partition holds.
  void trim(String topic, int partition, int percent) {
    enqueue(
        () ->
            raw.call(
                new OnePartition(topic, partition).offset(OnePartition.LATEST),
                LIST_OFFSETS_VERSION,
                answer -> {
                  long end = end(answer);
                  if (end > 0) {
                    trimTo(topic, partition, end * percent / 100);
                  } else {
                    done();
                  }
                }));
  }

  private static long end(@Nullable ResponseMessage answer) {
    return answer instanceof ListOffsetsResponse listed
        ? listed.topics().getFirst().partitions().getFirst().offset()
        : -1;
  }

  private void trimTo(String topic, int partition, long offset) {
    stage.history().topics().of(topic).askStart(partition, offset);
    DeleteRecordsRequest request =
        DeleteRecordsRequest.DEFAULT
            .withTimeoutMs(5_000)
            .withTopics(
                List.of(
                    DeleteRecordsRequest.DeleteRecordsTopic.DEFAULT
                        .withName(topic)
                        .withPartitions(
                            List.of(
                                DeleteRecordsRequest.DeleteRecordsPartition.DEFAULT
                                    .withPartitionIndex(partition)
                                    .withOffset(offset)))));
    raw.call(
        request,
        DELETE_RECORDS_VERSION,
        answer -> {
          if (answer instanceof DeleteRecordsResponse deleted
              && deleted.topics().getFirst().partitions().getFirst().errorCode() == 0) {
            long start = deleted.topics().getFirst().partitions().getFirst().lowWatermark();
            stage.world().count(CoveragePoint.RECORDS_DELETED.description());
            reported(new Change.Trimmed(topic, partition, start));
          }
          done();
        });
  }

  private <R> Reply<R> whatever() {
    return Reply.of(_ -> done(), (_, _) -> done());
  }

  private <R> Reply<R> reply(Change change, ErrorCode doneBefore) {
    int before = tap.requests();
    return Reply.of(
        _ -> succeeded(change, tap.requests() - before),
        (code, message) -> {
          if (code == doneBefore && code != ErrorCode.NONE) {
            succeeded(change, tap.requests() - before);
          } else {
            stage.chronicle().log(() -> change + " fails: " + code + " " + message);
            stage.world().count("metadata change failed");
            noteLateCreation(change);
            leaveOpen(change.topic());
            done();
          }
        });
  }

  private void noteLateCreation(Change change) {
    if (change instanceof Change.Created) {
      stage.history().topics().mayBeCreatedLate(change.topic());
    }
  }

  private void leaveOpen(String topic) {
    unsure.add(topic);
    stage.history().changed(new Change.Open(topic));
  }

  private static boolean undoes(Change late, Change change) {
    return late.topic().equals(change.topic())
        && switch (change) {
          case Change.Deleted _ -> late instanceof Change.Created;
          case Change.Configured set ->
              late instanceof Change.Configured other && other.key().equals(set.key());
          default -> false;
        };
  }

  private void succeeded(Change change, int attempts) {
    if (repeated.stream().anyMatch(late -> undoes(late, change))) {
      leaveOpen(change.topic());
    }
    if (attempts > 1 && stage.history().topics().replicated()) {
      repeated.add(change);
      noteLateCreation(change);
    }
    stage.chronicle().log(() -> "done: " + change);
    reported(change);
    done();
  }

  /// Nothing is known of a topic with a change of unknown outcome: the change may take effect at
  /// any time.
  private void reported(Change change) {
    if (!unsure.contains(change.topic())) {
      stage.history().changed(change);
    }
  }

  private void enqueue(Runnable action) {
    loop()
        .post(
            () -> {
              waiting.add(action);
              next();
            });
  }

  private void done() {
    busy = false;
    next();
  }

  private void next() {
    Runnable action = busy ? null : waiting.poll();
    if (action != null) {
      busy = true;
      action.run();
    }
  }

  void close() {
    loop().post(admin::close);
  }
}
