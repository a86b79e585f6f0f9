package barnabas.client;

import static java.util.Objects.requireNonNullElse;

import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.ShareAcknowledgeRequest;
import barnabas.wire.ShareAcknowledgeResponse;
import barnabas.wire.ShareFetchRequest;
import barnabas.wire.ShareFetchResponse;
import barnabas.wire.Uuid;
import barnabas.world.Loop;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A [ShareConsumer]'s sessions with one broker, one after another. Owned by that consumer.
///
/// At most one fetch is in flight. Acknowledgements go with the next fetch, or by themselves if
/// none follows at once. Any failure ends the session, and with it its unsent acknowledgements.
final class ShareSession {
  private static final int OPENS = 0;
  private static final int CLOSES = -1;
  private static final byte RECORD_LIMIT = 1;
  private static final int RENEWAL_SINCE = 2;

  /// The time that acknowledgements wait to be sent with a fetch.
  private static final long LINGER_MS = 1;

  private final Cluster cluster;
  private final ShareConsumerSettings settings;
  private final String memberId;
  private final int brokerId;
  private final Listener listener;
  private final SortedSet<Key> partitions = new TreeSet<>();
  private PendingAcknowledgements unsent = new PendingAcknowledgements();
  private Loop.@Nullable Timer linger;
  private int number;
  private int epoch = OPENS;
  private int failures;
  private int lockMs;
  private boolean busy;
  private boolean backlog = true;

  /// A partition by its topic's id.
  record Key(Uuid topicId, int index) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byTopic = topicId.compareTo(other.topicId);
      return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
    }
  }

  /// The session's consumer.
  interface Listener {
    /// The buffers of `data` belong to the listener.
    void acquired(AcquiredRecord.Source source, ShareFetchResponse.PartitionData data);

    /// An error that a retry does not cure.
    void failed(ErrorCode code, String message);

    /// It can fetch again.
    void idle();
  }

  ShareSession(
      Cluster cluster,
      ShareConsumerSettings settings,
      String memberId,
      int brokerId,
      Listener listener) {
    this.cluster = cluster;
    this.settings = settings;
    this.memberId = memberId;
    this.brokerId = brokerId;
    this.listener = listener;
  }

  /// Whether the session that a record came by still exists.
  boolean isSourceOf(AcquiredRecord record) {
    return record.source().number() == number;
  }

  /// The time for which the records of a failed session may stay locked: the broker's lock
  /// duration, or 0 if no session has failed.
  int lostLockMs() {
    return number == 0 ? 0 : lockMs;
  }

  /// Whether a fetch could be sent now, and would probably get records at once.
  boolean expectsRecords() {
    return backlog && !busy;
  }

  /// Whether half of a record's first lock has passed.
  boolean isOld(AcquiredRecord record) {
    return cluster.loop().nanos() - record.source().halfLockNanos() >= 0;
  }

  /// Asks for records, unless a fetch is in flight or it backs off.
  ///
  /// @param waits whether the broker should wait for records
  void fetch(SortedSet<Key> wanted, int recordsMax, boolean waits) {
    if (busy) {
      return;
    } else if (unsent.renews()) {
      sendAcknowledgements(false, () -> {});
    }
    busy = true;
    PendingAcknowledgements sent = takeUnsent();
    SortedSet<Key> named = new TreeSet<>(wanted);
    named.removeAll(partitions);
    named.addAll(sent.partitions());
    partitions.addAll(named);
    List<Key> forgotten = partitions.stream().filter(key -> !wanted.contains(key)).toList();
    forgotten.forEach(partitions::remove);
    var request =
        new ShareFetchRequest(
            settings.groupId(),
            memberId,
            nextEpoch(),
            waits ? settings.fetchMaxWaitMs() : 0,
            1,
            settings.fetchMaxBytes(),
            recordsMax,
            recordsMax,
            RECORD_LIMIT,
            false,
            byTopic(
                named,
                key ->
                    new ShareFetchRequest.FetchPartition(
                        key.index, sent.ranges(key, ShareFetchRequest.AcknowledgementBatch::new)),
                ShareFetchRequest.FetchTopic::new),
            byTopic(forgotten, Key::index, ShareFetchRequest.ForgottenTopic::new));
    int began = number;
    cluster.send(
        brokerId,
        Call.of(
            request,
            ShareFetchResponse.class,
            settings.client().requestTimeoutMs() + settings.fetchMaxWaitMs()),
        Reply.of(
            response -> fetched(response, sent, began),
            (code, message) -> fetchFailed(code, message, sent, began)));
  }

  void acknowledge(
      AcquiredRecord record, AcquiredRecord.AcknowledgeType verdict, Reply<Boolean> reply) {
    var partition = new Key(record.source().topicId(), record.partition().partition());
    if (!isSourceOf(record)) {
      reply.failed(
          ErrorCode.SHARE_SESSION_NOT_FOUND,
          "the connection to its broker was lost, so the record will be delivered again");
      return;
    }
    // An older broker does not support renewals. A failed request would end the share session, and
    // all records of the session would be delivered again. So the renewal is not sent.
    if (verdict == AcquiredRecord.AcknowledgeType.RENEW
        && cluster.predates(brokerId, ApiKey.SHARE_ACKNOWLEDGE, RENEWAL_SINCE)) {
      reply.failed(ErrorCode.UNSUPPORTED_VERSION, "the broker is too old to renew a lock");
      return;
    }
    // A partition's acknowledgements fail together, so one whose lock may have expired goes alone.
    boolean alone = isOld(record);
    if (alone && !unsent.isEmpty()) {
      sendAcknowledgements(false, () -> {});
    }
    if (!unsent.add(partition, record.record().offset(), verdict, reply)) {
      reply.failed(ErrorCode.INVALID_RECORD_STATE, "the record is acknowledged already");
    } else if (alone) {
      sendAcknowledgements(false, () -> {});
    } else if (linger == null) {
      linger = cluster.loop().after(LINGER_MS, () -> sendAcknowledgements(false, () -> {}));
    }
  }

  /// Sends the last acknowledgements, and releases all other records.
  void close(Runnable done) {
    if (epoch == OPENS) {
      done.run();
    } else {
      sendAcknowledgements(true, done);
    }
  }

  private void sendAcknowledgements(boolean closes, Runnable done) {
    PendingAcknowledgements sent = takeUnsent();
    var request =
        new ShareAcknowledgeRequest(
            settings.groupId(),
            memberId,
            closes ? CLOSES : nextEpoch(),
            sent.renews(),
            byTopic(
                sent.partitions(),
                key ->
                    new ShareAcknowledgeRequest.AcknowledgePartition(
                        key.index,
                        sent.ranges(key, ShareAcknowledgeRequest.AcknowledgementBatch::new)),
                ShareAcknowledgeRequest.AcknowledgeTopic::new));
    Call<ShareAcknowledgeResponse> call = cluster.call(request, ShareAcknowledgeResponse.class);
    int began = number;
    BiConsumer<ErrorCode, String> failed =
        (code, message) -> {
          end(code, message, sent, began);
          done.run();
        };
    cluster.send(
        brokerId,
        sent.renews() ? call.from(RENEWAL_SINCE) : call,
        Reply.of(
            response -> {
              if (response.errorCode() != ErrorCode.NONE.code()) {
                failed.accept(
                    ErrorCode.of(response.errorCode()),
                    requireNonNullElse(response.errorMessage(), "the acknowledgement was refused"));
                return;
              }
              for (var topic : response.responses()) {
                topic
                    .partitions()
                    .forEach(
                        each ->
                            sent.settle(
                                new Key(topic.topicId(), each.partitionIndex()),
                                ErrorCode.of(each.errorCode()),
                                each.errorMessage()));
              }
              sent.fail(
                  ErrorCode.UNKNOWN_SERVER_ERROR, "the response has no result for the partition");
              done.run();
            },
            failed));
  }

  private void fetched(ShareFetchResponse response, PendingAcknowledgements sent, int began) {
    if (response.errorCode() != ErrorCode.NONE.code()) {
      fetchFailed(
          ErrorCode.of(response.errorCode()),
          requireNonNullElse(response.errorMessage(), "the fetch was refused"),
          sent,
          began);
      return;
    }
    boolean troubled = false;
    boolean acquired = false;
    lockMs = response.acquisitionLockTimeoutMs();
    long halfLockNanos = cluster.loop().nanos() + lockMs * 500_000L;
    for (var topic : response.responses()) {
      var source = new AcquiredRecord.Source(brokerId, began, topic.topicId(), halfLockNanos);
      for (ShareFetchResponse.PartitionData each : topic.partitions()) {
        sent.settle(
            new Key(topic.topicId(), each.partitionIndex()),
            ErrorCode.of(each.acknowledgeErrorCode()),
            each.acknowledgeErrorMessage());
        ErrorCode error = ErrorCode.of(each.errorCode());
        if (error != ErrorCode.NONE) {
          troubled = true;
          report(
              error,
              "partition "
                  + each.partitionIndex()
                  + " of "
                  + cluster.topology().nameOf(topic.topicId())
                  + " can't be read");
        } else if (!each.acquiredRecords().isEmpty() && began == number) {
          acquired = true;
          listener.acquired(source, each);
        }
      }
    }
    sent.fail(ErrorCode.UNKNOWN_SERVER_ERROR, "the response has no result for the partition");
    if (troubled) {
      cluster.refresh();
    }
    backlog = acquired;
    resume(troubled && !acquired);
  }

  private void fetchFailed(
      ErrorCode code, String message, PendingAcknowledgements sent, int began) {
    end(code, message, sent, began);
    report(code, message);
    cluster.refresh();
    backlog = false;
    resume(true);
  }

  private void report(ErrorCode code, String message) {
    if (code == ErrorCode.CORRUPT_MESSAGE || !Retrying.isRetriable(code)) {
      listener.failed(code, message);
    }
  }

  private void resume(boolean backsOff) {
    failures = backsOff ? failures + 1 : 0;
    Runnable idle =
        () -> {
          busy = false;
          listener.idle();
        };
    if (backsOff) {
      cluster.loop().after(settings.client().retryBackoffMs(failures), idle);
    } else {
      idle.run();
    }
  }

  private void end(ErrorCode code, String message, PendingAcknowledgements sent, int began) {
    if (began != number) {
      sent.fail(code, message);
      return;
    }
    PendingAcknowledgements lost = takeUnsent();
    number++;
    epoch = OPENS;
    partitions.clear();
    sent.fail(code, message);
    lost.fail(code, message);
  }

  private PendingAcknowledgements takeUnsent() {
    if (linger != null) {
      linger.cancel();
      linger = null;
    }
    PendingAcknowledgements taken = unsent;
    unsent = new PendingAcknowledgements();
    return taken;
  }

  private int nextEpoch() {
    int current = epoch;
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return current;
  }

  private static <P, T> List<T> byTopic(
      Collection<Key> keys, Function<Key, P> partition, BiFunction<Uuid, List<P>, T> topic) {
    return ByTopic.of(keys, Key::topicId, partition, topic);
  }
}
