package barnabas.broker.api.records;

import barnabas.broker.api.common.FetchKey;
import barnabas.broker.session.Attachment;
import barnabas.broker.shard.Shard;
import barnabas.replica.model.ReadAnswer;
import barnabas.replica.model.ReadRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.FetchRequest.FetchPartition;
import barnabas.wire.FetchRequest.FetchTopic;
import barnabas.wire.FetchRequest.ForgottenTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// An incremental fetch session (KIP-227): the partitions that a client fetches, so that it need
/// not list them in each request. Owned by the loop of the connection that created it, and visible
/// only to that connection.
final class FetchSession implements Attachment {
  private final int id;
  private final boolean byTopicId;
  private final LinkedHashMap<FetchKey, Entry> entries = new LinkedHashMap<>();
  private Shard shard;
  private int epoch = 1;
  private int countedPartitions;
  private Runnable onEnd = () -> {};
  private boolean ended;

  FetchSession(int id, Shard shard, boolean byTopicId) {
    this.id = id;
    this.shard = shard;
    this.byTopicId = byTopicId;
  }

  int id() {
    return id;
  }

  @Override
  public void detached() {
    ended = true;
    shard.fetchLimits().ended(countedPartitions);
    onEnd.run();
  }

  @Override
  public void leave() {
    shard.fetchLimits().ended(countedPartitions);
    onEnd = () -> {};
  }

  /// A session that does not fit is evicted, and its client begins a new one (KIP-227).
  @Override
  public boolean arrive(int loop) {
    shard = shard.shards().get(loop);
    return shard.fetchLimits().admits(countedPartitions);
  }

  /// Whether the session has been closed.
  boolean hasEnded() {
    return ended;
  }

  /// Sets the action that its latest request runs when the session ends.
  void onEnd(Runnable action) {
    onEnd = action;
  }

  /// Validates a request that continues this session.
  ErrorCode check(int requestEpoch, boolean requestByTopicId) {
    if (requestEpoch != epoch) {
      return ErrorCode.INVALID_FETCH_SESSION_EPOCH;
    }
    return requestByTopicId == byTopicId ? ErrorCode.NONE : ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR;
  }

  /// Applies an incremental request: removes, adds and updates the partitions that it lists.
  ///
  /// @return whether the grown session still fits the limit
  boolean proceed(FetchRequest request) {
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        entries.remove(new FetchKey(topic.topic(), topic.topicId(), partition));
      }
    }
    return take(request);
  }

  /// Adds and updates the partitions that the request names.
  ///
  /// @return whether the grown session still fits the limit
  boolean take(FetchRequest request) {
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        FetchKey key = new FetchKey(topic.topic(), topic.topicId(), partition.partition());
        entries.computeIfAbsent(key, Entry::new).wanted = wanted(partition);
      }
    }
    boolean fits = shard.fetchLimits().grows(entries.size() - countedPartitions);
    countedPartitions = entries.size();
    return fits;
  }

  /// The partitions to read now, in order.
  List<Entry> entries() {
    return new ArrayList<>(entries.values());
  }

  /// Moves the partitions that returned records to the end, so that the others get their turn.
  void served(List<Entry> served) {
    for (Entry entry : served) {
      if (entries.remove(entry.key, entry)) {
        entries.put(entry.key, entry);
      }
    }
  }

  static ReadRequest wanted(FetchPartition partition) {
    return new ReadRequest(
        partition.fetchOffset(),
        partition.currentLeaderEpoch(),
        partition.lastFetchedEpoch(),
        partition.partitionMaxBytes());
  }

  /// The partitions that a request names, as entries that belong to no session.
  static List<Entry> loose(FetchRequest request) {
    Map<FetchKey, Entry> named = new LinkedHashMap<>();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        FetchKey key = new FetchKey(topic.topic(), topic.topicId(), partition.partition());
        named.computeIfAbsent(key, Entry::new).wanted = wanted(partition);
      }
    }
    return List.copyOf(named.values());
  }

  /// One partition of a session, and the state that was last sent to the client.
  static final class Entry {
    private final FetchKey key;
    private ReadRequest wanted = new ReadRequest(0, -1, -1, 0);
    private long sentHighWatermark = -1;
    private long sentLastStableOffset = -1;
    private long sentLogStartOffset = -1;
    private boolean reported;

    Entry(FetchKey key) {
      this.key = key;
    }

    FetchKey key() {
      return key;
    }

    ReadRequest wanted() {
      return wanted;
    }

    /// Whether this result must be sent to the client; remembers it if so.
    boolean isNews(ReadAnswer answer) {
      boolean news =
          !reported
              || answer.error() != ErrorCode.NONE
              || answer.records().size() > 0
              || answer.redirects()
              || answer.highWatermark() != sentHighWatermark
              || answer.lastStableOffset() != sentLastStableOffset
              || answer.logStartOffset() != sentLogStartOffset;
      reported = answer.error() == ErrorCode.NONE;
      sentHighWatermark = answer.highWatermark();
      sentLastStableOffset = answer.lastStableOffset();
      sentLogStartOffset = answer.logStartOffset();
      return news;
    }
  }
}
