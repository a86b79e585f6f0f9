package barnabas.broker.api.cluster;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListPartitionReassignmentsRequest;
import barnabas.wire.ListPartitionReassignmentsResponse;
import barnabas.wire.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import barnabas.wire.ListPartitionReassignmentsResponse.OngoingTopicReassignment;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// ListPartitionReassignments, key 46, version 0: lists partitions that are moving to other brokers
/// (KIP-455).
///
/// Tools treat an unlisted reassignment as finished, so the broker first catches up with the
/// controller. A request without a timeout gets the broker's own view, even without a quorum. So
/// does, after 3 s, a request that names its partitions, as `kafka-topics --describe` sends it.
record ListPartitionReassignmentsHandler(AdminContext parts) implements Handler {
  /// Longer than a change of the controller takes.
  private static final int NAMED_WAIT_MS_MAX = 3_000;

  @Override
  public void handle(RequestContext context) {
    var request = ListPartitionReassignmentsRequest.read(context.body(), context.version());
    if (context.refusedWithout(DESCRIBE, Resource.CLUSTER)) {
      return;
    }
    if (request.timeoutMs() <= 0) {
      answer(context, request);
      return;
    }
    boolean named = request.topics() != null;
    parts
        .controller()
        .submit(
            context,
            new ReadIndex(),
            named ? Math.min(request.timeoutMs(), NAMED_WAIT_MS_MAX) : request.timeoutMs(),
            verdict -> {
              if (verdict.refused() && !named) {
                context.answer(response(verdict));
              } else {
                answer(context, request);
              }
            });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return response(new Verdict(error, message));
  }

  private static ListPartitionReassignmentsResponse response(Verdict verdict) {
    return ListPartitionReassignmentsResponse.DEFAULT
        .withErrorCode(verdict.code().code())
        .withErrorMessage(verdict.message());
  }

  private void answer(RequestContext context, ListPartitionReassignmentsRequest request) {
    parts.list(
        context,
        (long) parts.image().partitionCount() + LargeRequests.entriesOfBody(context),
        image -> moves(image, request),
        topics -> topics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
        topics -> response(Verdict.NONE).withTopics(topics));
  }

  private static List<OngoingTopicReassignment> moves(
      ClusterImage image, ListPartitionReassignmentsRequest request) {
    var asked = request.topics();
    List<OngoingTopicReassignment> topics = new ArrayList<>();
    if (asked == null) {
      for (Topic topic : image.topics().values()) {
        topics.add(moves(topic, IntStream.range(0, topic.partitions().size()).boxed().toList()));
      }
    } else {
      for (var each : asked) {
        Topic topic = image.topic(each.name());
        if (topic != null) {
          topics.add(moves(topic, each.partitionIndexes()));
        }
      }
    }
    topics.removeIf(topic -> topic.partitions().isEmpty());
    return topics;
  }

  private static OngoingTopicReassignment moves(Topic topic, List<Integer> indexes) {
    List<OngoingPartitionReassignment> moves = new ArrayList<>();
    for (int index : new TreeSet<>(indexes).subSet(0, topic.partitions().size())) {
      PartitionState partition = topic.partitions().get(index);
      Move move = partition.move();
      if (move != null) {
        moves.add(
            new OngoingPartitionReassignment(
                index, partition.replicas(), move.newcomers(), move.removing(partition)));
      }
    }
    return new OngoingTopicReassignment(topic.name(), moves);
  }
}
