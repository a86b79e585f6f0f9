package barnabas.broker.api.records;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.PartitionCalls;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.Permissions;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.transaction.PartitionName;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.TierConfigs;
import barnabas.metadata.image.Topic;
import barnabas.replica.model.ListedOffset;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListOffsetsRequest;
import barnabas.wire.ListOffsetsRequest.ListOffsetsPartition;
import barnabas.wire.ListOffsetsRequest.ListOffsetsTopic;
import barnabas.wire.ListOffsetsResponse;
import barnabas.wire.ListOffsetsResponse.ListOffsetsPartitionResponse;
import barnabas.wire.ListOffsetsResponse.ListOffsetsTopicResponse;
import barnabas.wire.OwnTimestamps;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// ListOffsets, key 2, versions 1 to 11: finds the offset for a timestamp, or the first and last
/// offsets.
///
/// - 2 adds the isolation level.
/// - 4 adds the leader's epoch and returns that of the record (KIP-320).
/// - 5 may return OFFSET_NOT_AVAILABLE; before, that is LEADER_NOT_AVAILABLE (KIP-207).
/// - 6 is flexible.
/// - 7 supports -3, the largest timestamp (KIP-734).
/// - 8 supports -4, the earliest local offset (KIP-405).
/// - 9 supports -5, the latest tiered offset (KIP-1005).
/// - 10 adds a timeout (KIP-1075), which can only shorten the broker's own.
/// - 11 supports -6, the earliest offset that is to be tiered (KIP-1023).
///
/// The replica id is ignored: kafka-python 3 sends 0. All versions support `OwnTimestamps`.
record ListOffsetsHandler(ApiContext apis) implements Handler {
  private static final short NOT_AVAILABLE_SINCE = 5;
  private static final long MAX_TIMESTAMP = -3;
  private static final long[] LOWEST_TIMESTAMP_BY_VERSION = {
    -2, -2, -2, -2, -2, -2, -2, -3, -4, -5, -5, -6
  };

  /// The partitions that are queried at a time. Other requests are served in between.
  private static final int PARTITIONS_PER_ROUND = 512;

  @Override
  public void handle(RequestContext context) {
    int entries = LargeRequests.entriesOfBody(context);
    if (entries > LargeRequests.SMALL_ENTRIES_MAX) {
      // The decoded request stays on the heap during all its rounds.
      LargeRequests.inTurn(context, () -> start(context, entries));
    } else {
      start(context, entries);
    }
  }

  private void start(RequestContext context, int entries) {
    ClusterImage image = apis.shard().image();
    short version = context.version();
    LargeRequests.compute(
        context,
        entries,
        client -> check(client, image, ListOffsetsRequest.read(context.body(), version), version),
        checked -> queryNext(context, checked, new ArrayList<>(checked.queries().size())));
  }

  /// A request with one query for each of its partitions.
  private record Checked(ListOffsetsRequest request, List<Query> queries) {}

  /// @param topic null if it does not exist
  /// @param refusal NONE if the partition is to be asked
  private record Query(@Nullable Topic topic, ListOffsetsPartition partition, ErrorCode refusal) {}

  /// Touches nothing that the loop owns.
  private static Checked check(
      Permissions client, ClusterImage image, ListOffsetsRequest request, short version) {
    Set<PartitionName> twice = namedTwice(request);
    List<Query> queries = new ArrayList<>();
    for (ListOffsetsTopic topic : request.topics()) {
      boolean allowed = client.allows(Operation.DESCRIBE, Resource.topic(topic.name()));
      Topic known = image.topic(topic.name());
      for (ListOffsetsPartition partition : topic.partitions()) {
        ErrorCode refusal = ErrorCode.NONE;
        if (!allowed) {
          refusal = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        } else if (partition.timestamp() < LOWEST_TIMESTAMP_BY_VERSION[version]
            && partition.timestamp() != OwnTimestamps.PURGED) {
          refusal = ErrorCode.UNSUPPORTED_VERSION;
        } else if (twice.contains(new PartitionName(topic.name(), partition.partitionIndex()))) {
          refusal = ErrorCode.INVALID_REQUEST;
        }
        queries.add(new Query(known, partition, refusal));
      }
    }
    return new Checked(request, queries);
  }

  /// Runs the next round of queries.
  ///
  /// @param answers those of the earlier rounds
  private void queryNext(RequestContext context, Checked checked, List<ListedOffset> answers) {
    var calls =
        new PartitionCalls<>(
            apis.shard(),
            context,
            ListedOffset::refused,
            more -> {
              answers.addAll(more);
              endRound(context, checked, answers);
            });
    boolean stable = checked.request().isolationLevel() == FetchResponseBuilder.READ_COMMITTED;
    int end = Math.min(checked.queries().size(), answers.size() + PARTITIONS_PER_ROUND);
    for (Query query : checked.queries().subList(answers.size(), end)) {
      ListOffsetsPartition wanted = query.partition();
      if (query.refusal() != ErrorCode.NONE) {
        calls.answer(ListedOffset.refused(query.refusal()));
      } else {
        calls.ask(
            query.topic(),
            wanted.partitionIndex(),
            (partition, answer) ->
                partition.listOffset(
                    wanted.timestamp(),
                    wanted.currentLeaderEpoch(),
                    stable,
                    withTimeout(query, checked.request().timeoutMs(), answer)));
      }
    }
    calls.go();
  }

  /// Limits the wait for a search of remote storage. Runs on the partition's loop.
  private Consumer<ListedOffset> withTimeout(
      Query query, int timeoutMs, Consumer<ListedOffset> answer) {
    long timestampMs = query.partition().timestamp();
    if (timeoutMs <= 0 || (timestampMs < 0 && timestampMs != MAX_TIMESTAMP)) {
      return answer;
    }
    Topic topic = Objects.requireNonNull(query.topic());
    Shard owner = apis.shard().owner(topic.id(), query.partition().partitionIndex());
    if (!TierConfigs.isEnabled(owner.image(), topic.name())) {
      return answer;
    }
    boolean[] timedOut = {false};
    var timer =
        owner
            .loop()
            .after(
                timeoutMs,
                () -> {
                  timedOut[0] = true;
                  answer.accept(ListedOffset.refused(ErrorCode.REQUEST_TIMED_OUT));
                });
    return listed -> {
      if (!timedOut[0]) {
        timer.cancel();
        answer.accept(listed);
      }
    };
  }

  private void endRound(RequestContext context, Checked checked, List<ListedOffset> answers) {
    short version = context.version();
    if (answers.size() == checked.queries().size()) {
      LargeRequests.answer(
          context, answers.size(), _ -> response(checked.request(), version, answers));
    } else if (context.session().isClosing()) {
      context.answerNothing();
    } else {
      apis.shard().loop().post(() -> context.step(() -> queryNext(context, checked, answers)));
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return response(
        ListOffsetsRequest.read(body, version),
        version,
        PartitionCalls.forAll(ListedOffset.refused(error)));
  }

  /// The partitions that the request lists more than once, which is useless and would multiply the
  /// work.
  private static Set<PartitionName> namedTwice(ListOffsetsRequest request) {
    Set<PartitionName> once = new HashSet<>();
    Set<PartitionName> twice = new HashSet<>();
    for (ListOffsetsTopic topic : request.topics()) {
      for (ListOffsetsPartition partition : topic.partitions()) {
        PartitionName name = new PartitionName(topic.name(), partition.partitionIndex());
        if (!once.add(name)) {
          twice.add(name);
        }
      }
    }
    return twice;
  }

  private static ListOffsetsResponse response(
      ListOffsetsRequest request, short version, List<ListedOffset> answers) {
    Iterator<ListedOffset> next = answers.iterator();
    List<ListOffsetsTopicResponse> topics = new ArrayList<>();
    for (ListOffsetsTopic topic : request.topics()) {
      List<ListOffsetsPartitionResponse> partitions = new ArrayList<>();
      for (ListOffsetsPartition partition : topic.partitions()) {
        ListedOffset answer = next.next();
        partitions.add(
            new ListOffsetsPartitionResponse(
                partition.partitionIndex(),
                errorForVersion(answer.error(), version).code(),
                answer.timestampMs(),
                answer.offset(),
                answer.leaderEpoch()));
      }
      topics.add(new ListOffsetsTopicResponse(topic.name(), partitions));
    }
    return ListOffsetsResponse.DEFAULT.withTopics(topics);
  }

  private static ErrorCode errorForVersion(ErrorCode error, short version) {
    return error == ErrorCode.OFFSET_NOT_AVAILABLE && version < NOT_AVAILABLE_SINCE
        ? ErrorCode.LEADER_NOT_AVAILABLE
        : error;
  }
}
