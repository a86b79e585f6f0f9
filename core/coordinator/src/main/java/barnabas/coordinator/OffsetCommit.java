package barnabas.coordinator;

import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.classic.LiveGroup;
import barnabas.coordinator.classic.LiveMember;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupIds;
import barnabas.coordinator.state.StoredOffsets;
import barnabas.coordinator.state.StoredSize;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetCommitResponse.OffsetCommitResponsePartition;
import barnabas.wire.OffsetCommitResponse.OffsetCommitResponseTopic;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Handles OffsetCommit and TxnOffsetCommit. Owned by the coordinator's loop.
///
/// Membership is checked against the in-memory group, and the generation against the stored one.
/// The response waits until the offsets are committed to the log.
public final class OffsetCommit {
  private static final int FIRST_WITH_GROUP_NOT_FOUND = 9;
  private static final int FIRST_WITH_EPOCHS = 9;

  /// The maximum size of an offset in a batch, without its strings: 12 bytes of the record's own,
  /// 10 of the key, 42 of the value with the topic's id, and some for long metadata.
  private static final int FIXED_BYTES = 68;

  /// The tag of an offset that the broker has moved on.
  private static final int SKIPPED_BYTES = 7;

  private final CoordinatorContext context;
  private final ClassicGroups classicGroups;

  OffsetCommit(CoordinatorContext context, ClassicGroups classicGroups) {
    this.context = context;
    this.classicGroups = classicGroups;
  }

  /// @param producer whose open transaction the offsets belong to, or null
  void commit(
      OffsetCommitRequest request,
      short version,
      @Nullable ProducerIdentity producer,
      Consumer<OffsetCommitResponse> answer) {
    ErrorCode refusal = refusal(request, version, producer);
    if (refusal != ErrorCode.NONE) {
      refuse(request, refusal, answer);
      return;
    }
    touch(request);
    List<GroupEvent.OffsetStored> stored = accepted(request);
    if (bytes(stored) > context.settings().batchBytesMax()) {
      refuse(request, ErrorCode.INVALID_COMMIT_OFFSET_SIZE, answer);
      return;
    }
    if (!hasSpace(stored, producer != null)) {
      refuse(request, ErrorCode.COORDINATOR_NOT_AVAILABLE, answer);
      return;
    }
    context.submit(
        new CommitOffsets(
            request.groupId(),
            request.memberId(),
            request.generationIdOrMemberEpoch(),
            stored,
            producer),
        outcome ->
            answer.accept(
                outcome == ErrorCode.NONE
                    ? response(request, this::fit)
                    : refused(request, outcome)),
        code -> answer.accept(refused(request, code)));
  }

  private void refuse(
      OffsetCommitRequest request, ErrorCode code, Consumer<OffsetCommitResponse> answer) {
    context.answer(answer, refused(request, code), other -> refused(request, other));
  }

  /// A commit extends the member's session.
  private void touch(OffsetCommitRequest request) {
    LiveGroup group = classicGroups.group(request.groupId());
    LiveMember member = group == null ? null : group.member(request.memberId());
    if (group != null && member != null) {
      member.touch();
    }
  }

  private boolean hasSpace(List<GroupEvent.OffsetStored> stored, boolean pending) {
    long growth = 0;
    long whilePending = 0;
    for (GroupEvent.OffsetStored each : stored) {
      growth += context.stored().growth(each);
      whilePending += StoredSize.ofPending(each.groupId(), each.offset());
    }
    return context.memory().fitsStored(growth)
        && (!pending || context.memory().fitsPending(whilePending));
  }

  /// Why the request may not commit, as far as the live group knows; NONE if it may.
  private ErrorCode refusal(
      OffsetCommitRequest request, short version, @Nullable ProducerIdentity producer) {
    int generation = request.generationIdOrMemberEpoch();
    String instanceId = request.groupInstanceId();
    LiveGroup group = classicGroups.group(request.groupId());
    if (!GroupIds.isValidOrEmpty(request.groupId())) {
      return ErrorCode.INVALID_GROUP_ID;
    }
    if (context.stored().share(request.groupId()) != null) {
      return ErrorCode.GROUP_ID_NOT_FOUND;
    }
    if (instanceId == null
        && CommitOffsets.isFencedByProducerOnly(producer, request.memberId(), generation)) {
      return ErrorCode.NONE;
    }
    if (context.stored().streams(request.groupId()) instanceof StreamsGroup streams) {
      boolean tooOld =
          version < FIRST_WITH_EPOCHS && streams.members().containsKey(request.memberId());
      return tooOld ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.NONE;
    }
    ConsumerGroup consumer = context.stored().consumer(request.groupId());
    if (!consumer.isNothing()) {
      return refusal(consumer, request, version);
    }
    if (group != null) {
      return classicGroups.refusal(group, request.memberId(), instanceId, generation);
    }
    if (generation < 0) {
      return ErrorCode.NONE;
    }
    if (context.stored().knows(request.groupId())) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return version >= FIRST_WITH_GROUP_NOT_FOUND
        ? context.groupNotFound(generation)
        : ErrorCode.ILLEGAL_GENERATION;
  }

  /// For the consumer protocol the state machine checks the epoch. Instance ids are ignored, as in
  /// Apache Kafka, whose clients treat any other error as a bug.
  private static ErrorCode refusal(
      ConsumerGroup group, OffsetCommitRequest request, short version) {
    if (group.members().isEmpty()) {
      return request.generationIdOrMemberEpoch() < 0 ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
    }
    ConsumerGroupMember member = group.members().get(request.memberId());
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    boolean tooOld = version < FIRST_WITH_EPOCHS && !member.isClassic();
    return tooOld ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.NONE;
  }

  private List<GroupEvent.OffsetStored> accepted(OffsetCommitRequest request) {
    long nowMs = context.loop().wallMs();
    StoredOffsets before = context.stored().offsets(request.groupId());
    List<GroupEvent.OffsetStored> accepted = new ArrayList<>();
    for (OffsetCommitRequestTopic topic : request.topics()) {
      for (OffsetCommitRequestPartition partition : topic.partitions()) {
        if (fit(partition) == ErrorCode.NONE) {
          accepted.add(
              new GroupEvent.OffsetStored(
                  request.groupId(),
                  topic.name(),
                  partition.partitionIndex(),
                  committed(partition, topic.topicId(), nowMs, request.retentionTimeMs())
                      .after(before.offset(topic.name(), partition.partitionIndex()))));
        }
      }
    }
    return accepted;
  }

  /// An offset with its own retention is stored in the old format, without leader epoch and topic
  /// id.
  private static CommittedOffset committed(
      OffsetCommitRequestPartition partition, Uuid topicId, long nowMs, long retentionMs) {
    long offset = partition.committedOffset();
    String metadata = metadata(partition);
    if (retentionMs < 0) {
      int epoch = partition.committedLeaderEpoch();
      long committedMs = committedMs(partition, nowMs);
      return new CommittedOffset(
          offset, epoch, metadata, committedMs, CommittedOffset.NOT_BY_ITSELF, topicId);
    }
    long expiresMs = nowMs + Math.min(retentionMs, Long.MAX_VALUE - nowMs);
    return new CommittedOffset(
        offset, CommittedOffset.UNKNOWN_EPOCH, metadata, nowMs, expiresMs, Uuid.ZERO);
  }

  /// Only old request versions have a commit timestamp. It is capped at the current time.
  private static long committedMs(OffsetCommitRequestPartition partition, long nowMs) {
    long saidMs = partition.commitTimestamp();
    return saidMs < 0 ? nowMs : Math.min(saidMs, nowMs);
  }

  private ErrorCode fit(OffsetCommitRequestPartition partition) {
    return metadata(partition).length() <= context.settings().metadataCharsMax()
        ? ErrorCode.NONE
        : ErrorCode.OFFSET_METADATA_TOO_LARGE;
  }

  private static String metadata(OffsetCommitRequestPartition partition) {
    String metadata = partition.committedMetadata();
    return metadata == null ? "" : metadata;
  }

  private static long bytes(List<GroupEvent.OffsetStored> offsets) {
    long bytes = 0;
    for (GroupEvent.OffsetStored each : offsets) {
      int chars =
          each.groupId().length() + each.topic().length() + each.offset().metadata().length();
      bytes += FIXED_BYTES + chars + (each.offset().skipped() > 0 ? SKIPPED_BYTES : 0);
    }
    return bytes;
  }

  /// The response that gives every partition of a request the same error.
  public static OffsetCommitResponse refused(OffsetCommitRequest request, ErrorCode code) {
    return response(request, partition -> code);
  }

  private static OffsetCommitResponse response(
      OffsetCommitRequest request, Function<OffsetCommitRequestPartition, ErrorCode> outcome) {
    return OffsetCommitResponse.DEFAULT.withTopics(
        request.topics().stream().map(topic -> response(topic, outcome)).toList());
  }

  private static OffsetCommitResponseTopic response(
      OffsetCommitRequestTopic topic, Function<OffsetCommitRequestPartition, ErrorCode> outcome) {
    return new OffsetCommitResponseTopic(
        topic.name(),
        topic.topicId(),
        topic.partitions().stream()
            .map(
                partition ->
                    new OffsetCommitResponsePartition(
                        partition.partitionIndex(), outcome.apply(partition).code()))
            .toList());
  }
}
