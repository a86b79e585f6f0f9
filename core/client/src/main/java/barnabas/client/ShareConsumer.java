package barnabas.client;

import barnabas.record.MalformedBatchException;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.record.UnusableCodecException;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Refusal;
import barnabas.wire.ShareFetchResponse;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A member of a share group (KIP-932), which acquires records and acknowledges each one. Owned by
/// its loop.
///
/// It fetches only while a poll waits, since a lock's time runs from the fetch. Leaders with a
/// backlog are asked in turn, so that it seldom acquires more than a poll wants. Further records
/// are kept for half of their lock's time. A record that is not acknowledged stays locked until its
/// lock expires or the consumer closes.
public final class ShareConsumer {
  private static final int DECOMPRESSED_BYTES_MAX = 256 << 20;

  /// The time after which a leader's turn ends without its response.
  private static final long TURN_MS = 250;

  private final ShareConsumerSettings settings;
  private final Cluster cluster;
  private final String memberId;
  private final ShareMember member;
  private final TopicWatch topicWatch = new TopicWatch();
  private final SortedMap<Integer, ShareSession> sessions = new TreeMap<>();
  private final ArrayDeque<AcquiredRecord> buffered = new ArrayDeque<>();
  private SortedMap<Integer, SortedSet<ShareSession.Key>> byLeader = new TreeMap<>();
  private SortedSet<String> topics = new TreeSet<>();
  private @Nullable Poll poll;
  private @Nullable Refusal failure;
  private Loop.Timer refresh = Loop.Timer.NONE;
  private boolean closed;

  /// The leader that had the last turn, and that turn's timer while it lasts.
  private int turnLeader = -1;

  private Loop.@Nullable Timer turn;

  private record Poll(int recordsMax, Loop.Timer timer, Reply<List<AcquiredRecord>> reply) {}

  public ShareConsumer(
      Loop loop, Connector connector, Randomness randomness, ShareConsumerSettings settings) {
    this.settings = settings;
    cluster = new Cluster(loop, connector, settings.client());
    memberId = new Uuid(randomness.nextLong(), randomness.nextLong()).toString();
    member = new ShareMember(cluster, settings.groupId(), memberId, this::route, this::fail);
    cluster.onUpdate(this::route);
    cluster.onDenial(this::fail);
  }

  public Cluster cluster() {
    return cluster;
  }

  /// Joins the group, or changes the subscription.
  ///
  /// @param names at least one
  public void subscribe(Collection<String> names) {
    topics = new TreeSet<>(names);
    topics.forEach(cluster::want);
    member.subscribe(List.copyOf(topics));
  }

  /// Its id in the group's description.
  public String memberId() {
    return memberId;
  }

  /// Whether it knows a partition to fetch from.
  public boolean isAssigned() {
    return !byLeader.isEmpty();
  }

  /// The partitions that the coordinator has assigned to it, also those without a leader.
  public SortedSet<TopicPartition> assignment() {
    SortedSet<TopicPartition> assigned = new TreeSet<>();
    for (var topic : member.assignment()) {
      if (cluster.topology().nameOf(topic.topicId()) instanceof String name) {
        topic.partitions().forEach(index -> assigned.add(new TopicPartition(name, index)));
      }
    }
    return assigned;
  }

  /// The time for which the records of a lost session may stay locked; 0 if it has lost none. A
  /// group that orders keys does not release them earlier.
  public int lostLockMs() {
    return sessions.values().stream().mapToInt(ShareSession::lostLockMs).max().orElse(0);
  }

  /// Waits for records. Only one poll may wait at a time.
  ///
  /// @param recordsMax lowers `max.poll.records`
  /// @param reply gets no records if the time passes first
  public void poll(long timeoutMs, int recordsMax, Reply<List<AcquiredRecord>> reply) {
    if (closed || poll != null || topics.isEmpty()) {
      reply.failed(
          ErrorCode.INVALID_REQUEST,
          closed
              ? "the consumer is closed"
              : poll != null ? "another poll is waiting" : "the consumer has not subscribed");
      return;
    }
    poll =
        new Poll(
            Math.min(recordsMax, settings.pollRecordsMax()),
            cluster.loop().after(Math.max(0, timeoutMs), this::answer),
            reply);
    proceed();
  }

  /// Acknowledges a record of this consumer.
  ///
  /// @param reply succeeds once the broker has stored that
  public void acknowledge(
      AcquiredRecord record, AcquiredRecord.AcknowledgeType verdict, Reply<Boolean> reply) {
    ShareSession session = sessions.get(record.source().brokerId());
    if (closed || session == null) {
      reply.failed(
          ErrorCode.INVALID_RECORD_STATE, "the consumer is closed, or did not acquire the record");
    } else {
      session.acknowledge(record, verdict, reply);
    }
  }

  /// Sends the last acknowledgements, releases all other records, and leaves the group.
  public void close(Runnable done) {
    if (closed) {
      done.run();
      return;
    }
    closed = true;
    refresh.cancel();
    buffered.clear();
    answer();
    int[] open = {sessions.size() + 1};
    Runnable closedOne =
        () -> {
          if (--open[0] == 0) {
            member.leave(
                () -> {
                  cluster.close();
                  done.run();
                });
          }
        };
    sessions.values().forEach(session -> session.close(closedOne));
    closedOne.run();
  }

  /// Groups the assigned partitions by their leaders.
  private void route() {
    Topology topology = cluster.topology();
    topicWatch.check(topics, topology, this::fail);
    byLeader = new TreeMap<>();
    boolean complete = true;
    for (var topic : member.assignment()) {
      String name = topology.nameOf(topic.topicId());
      for (int index : topic.partitions()) {
        int leader =
            name == null ? Topology.NO_LEADER : topology.leader(new TopicPartition(name, index));
        complete &= leader != Topology.NO_LEADER;
        if (leader != Topology.NO_LEADER) {
          byLeader
              .computeIfAbsent(leader, _ -> new TreeSet<>())
              .add(new ShareSession.Key(topic.topicId(), index));
        }
      }
    }
    refresh.cancel();
    if (!complete && !closed) {
      refresh = cluster.loop().after(settings.client().retryBackoffMs(1), cluster::refresh);
    }
    proceed();
  }

  private void proceed() {
    Poll waiting = poll;
    buffered.removeIf(
        record -> {
          ShareSession session = session(record.source().brokerId());
          return !session.isSourceOf(record) || session.isOld(record);
        });
    if (waiting == null) {
      return;
    } else if (!buffered.isEmpty() || failure != null) {
      answer();
      return;
    }
    var leaders = new ArrayList<>(byLeader.entrySet());
    Collections.rotate(leaders, -byLeader.headMap(turnLeader + 1).size());
    for (var leader : leaders) {
      ShareSession session = session(leader.getKey());
      if (leaders.size() == 1 || !session.expectsRecords()) {
        session.fetch(leader.getValue(), waiting.recordsMax, true);
      } else if (turn == null) {
        turnLeader = leader.getKey();
        turn = cluster.loop().after(TURN_MS, this::endTurn);
        session.fetch(leader.getValue(), waiting.recordsMax, false);
      }
    }
  }

  private void endTurn() {
    if (turn != null) {
      turn.cancel();
      turn = null;
    }
    proceed();
  }

  private void answer() {
    Poll waiting = poll;
    Refusal refusal = failure;
    if (waiting == null) {
      return;
    }
    poll = null;
    waiting.timer.cancel();
    if (refusal != null && buffered.isEmpty()) {
      failure = null;
      waiting.reply.failed(refusal.code(), refusal.reason());
      return;
    }
    List<AcquiredRecord> records = new ArrayList<>();
    while (records.size() < waiting.recordsMax && !buffered.isEmpty()) {
      records.add(buffered.remove());
    }
    waiting.reply.answered(records);
  }

  private void fail(ErrorCode code, String message) {
    failure = new Refusal(code, message);
    if (buffered.isEmpty()) {
      answer();
    }
  }

  private ShareSession session(int brokerId) {
    return sessions.computeIfAbsent(
        brokerId,
        _ -> new ShareSession(cluster, settings, memberId, brokerId, new SessionEvents(brokerId)));
  }

  /// Buffers the records whose offsets are in the acquired ranges.
  private void take(
      AcquiredRecord.Source source,
      TopicPartition partition,
      ShareFetchResponse.PartitionData data) {
    var ranges = new ArrayDeque<>(data.acquiredRecords());
    for (RecordBatch batch : RecordBatches.in(((Payload.Memory) data.records()).bytes())) {
      if (!batch.crcIsValid()) {
        throw new MalformedBatchException("its checksum is wrong");
      }
      for (Record record :
          batch.isControl() ? List.<Record>of() : batch.records(DECOMPRESSED_BYTES_MAX)) {
        while (!ranges.isEmpty() && ranges.getFirst().lastOffset() < record.offset()) {
          ranges.removeFirst();
        }
        if (!ranges.isEmpty() && ranges.getFirst().firstOffset() <= record.offset()) {
          buffered.add(
              new AcquiredRecord(partition, record, ranges.getFirst().deliveryCount(), source));
        }
      }
    }
  }

  private final class SessionEvents implements ShareSession.Listener {
    private final int brokerId;

    SessionEvents(int brokerId) {
      this.brokerId = brokerId;
    }

    @Override
    public void acquired(AcquiredRecord.Source source, ShareFetchResponse.PartitionData data) {
      String topic = cluster.topology().nameOf(source.topicId());
      if (topic == null || closed) {
        return;
      }
      var partition = new TopicPartition(topic, data.partitionIndex());
      try {
        take(source, partition, data);
      } catch (MalformedBatchException | UnusableCodecException e) {
        failure =
            new Refusal(
                ErrorCode.CORRUPT_MESSAGE,
                "a batch of " + partition + " can't be read: " + e.getMessage());
      }
    }

    @Override
    public void failed(ErrorCode code, String message) {
      failure = new Refusal(code, message);
    }

    @Override
    public void idle() {
      if (brokerId == turnLeader) {
        endTurn();
      } else {
        proceed();
      }
    }
  }
}
