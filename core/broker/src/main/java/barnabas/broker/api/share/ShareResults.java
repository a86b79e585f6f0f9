package barnabas.broker.api.share;

import static java.util.Objects.requireNonNull;

import barnabas.broker.api.common.BrokerView;
import barnabas.broker.api.common.LeaderHints;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.broker.share.Acknowledgement;
import barnabas.broker.share.SharePartition;
import barnabas.broker.share.SharePartitions;
import barnabas.coordinator.assignment.PartitionsByTopic;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.model.Leadership;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.wire.ShareFetchResponse.AcquiredRecords;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The results of one ShareFetch or ShareAcknowledge by partition, and its acknowledgements on
/// their way to the partitions' loops. Owned by the connection's loop.
final class ShareResults {
  private static final Payload NO_RECORDS = Payload.of(Reader.NO_BYTES);

  private final RequestContext context;
  private final SharePartitions home;
  private final SortedMap<PartitionId, Result> results = new TreeMap<>();
  private final SortedMap<PartitionId, List<Acknowledgement>> acknowledgements = new TreeMap<>();
  private @Nullable LeaderHints hints;

  /// The response's fields for one partition.
  static final class Result {
    ErrorCode fetchError = ErrorCode.NONE;
    ErrorCode acknowledgeError = ErrorCode.NONE;
    @Nullable String acknowledgeMessage;
    Payload records = NO_RECORDS;
    List<AcquiredRecords> ranges = List.of();
  }

  ShareResults(RequestContext context, SharePartitions home) {
    this.context = context;
    this.home = home;
  }

  /// The partition's result, which makes it a part of the response.
  Result of(PartitionId id) {
    return results.computeIfAbsent(id, _ -> new Result());
  }

  void add(PartitionId id, Acknowledgement acknowledgement) {
    acknowledgements.computeIfAbsent(id, _ -> new ArrayList<>()).add(acknowledgement);
  }

  boolean hasAcknowledgements() {
    return !acknowledgements.isEmpty();
  }

  /// Why the client can't use a partition; NONE if it can.
  ErrorCode check(PartitionId id) {
    Topic topic = home.shard().image().topic(id.topicId());
    if (topic == null) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    } else if (!context.allows(Operation.READ, Resource.topic(topic.name()))) {
      return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    } else if (home.shard().promoted().isPending(topic.name(), id.index())) {
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    return id.index() >= 0 && id.index() < topic.partitions().size()
        ? ErrorCode.NONE
        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /// Applies the acknowledgements.
  ///
  /// @param renews whether the request may renew locks
  /// @param done runs once all are stored or refused
  void acknowledge(ShareSession session, boolean renews, Runnable done) {
    ResultCollector.<PartitionId, Boolean>all(
        List.copyOf(acknowledgements.keySet()),
        (id, answer) ->
            acknowledge(
                session,
                id,
                renews,
                refusal -> {
                  Result result = of(id);
                  result.acknowledgeError = refusal == null ? ErrorCode.NONE : refusal.code();
                  result.acknowledgeMessage =
                      refusal == null || refusal.reason().isEmpty() ? null : refusal.reason();
                  answer.accept(true);
                }),
        _ -> context.step(done));
  }

  /// One element for each topic, of one for each partition.
  <T, P> List<T> byTopic(
      BiFunction<PartitionId, Result, P> partition, BiFunction<Uuid, List<P>, T> topic) {
    return PartitionsByTopic.of(
        results.keySet(),
        (topicId, indexes) -> {
          List<P> partitions = new ArrayList<>(indexes.size());
          for (int index : indexes) {
            var id = new PartitionId(topicId, index);
            partitions.add(partition.apply(id, of(id)));
          }
          return topic.apply(topicId, partitions);
        });
  }

  /// The partition's present state, if the client should turn to its leader.
  @Nullable PartitionState hint(PartitionId id, Result result) {
    if (!LeaderHints.helpWith(result.fetchError)
        && !LeaderHints.helpWith(result.acknowledgeError)) {
      return null;
    }
    hints = hints == null ? new LeaderHints(home.shard(), context) : hints;
    return hints.hint("", id.topicId(), id.index(), ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
  }

  /// The leaders of the hints so far.
  Collection<BrokerView.Entry> hintedLeaders() {
    return hints == null ? List.of() : hints.named();
  }

  private void acknowledge(
      ShareSession session, PartitionId id, boolean renews, Consumer<@Nullable Refusal> answer) {
    List<Acknowledgement> ranges = requireNonNull(acknowledgements.get(id));
    ErrorCode error = check(id);
    if (error != ErrorCode.NONE) {
      answer.accept(new Refusal(error, ""));
      return;
    } else if (!Acknowledgement.areValid(ranges, renews)) {
      answer.accept(
          new Refusal(
              ErrorCode.INVALID_REQUEST,
              "The offsets must ascend, and have one known type each, or one for all."));
      return;
    }
    Shard shard = home.shard();
    Shard owner = shard.owner(id.topicId(), id.index());
    Consumer<@Nullable Refusal> back = refusal -> owner.send(shard, () -> answer.accept(refusal));
    if (renews) {
      session.delivered(id);
    }
    shard.send(
        owner,
        () -> {
          SharePartition partition = home.of(owner).open(session.groupId, id);
          if (partition == null) {
            back.accept(Leadership.NOT_LEADER);
          } else {
            partition.acknowledge(session.holder, ranges, back);
          }
        });
  }
}
