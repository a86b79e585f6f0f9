package barnabas.coordinator;

import static barnabas.coordinator.engine.RecordCodec.bytes;

import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.schema.GroupMetadataKey;
import barnabas.coordinator.schema.GroupMetadataValue;
import barnabas.coordinator.schema.OffsetCommitKey;
import barnabas.coordinator.schema.OffsetCommitValue;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ClassicGroupMember;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.coordinator.state.CommittedOffset;
import barnabas.coordinator.state.GroupEvent;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts group events to and from `__consumer_offsets` records, in Kafka's formats (see
/// `Offsets.data`). All versions are read. The version that Kafka writes is used wherever it can
/// represent the event, because third-party programs read this topic and some know no later
/// version.
public final class GroupRecordCodec implements RecordCodec<GroupEvent> {
  /// The versions of keys, which identify the kind of a record.
  private static final short OFFSET_OF_OLD = 0;

  private static final short OFFSET = 1;
  private static final short GROUP = 2;

  private static final short GROUP_VALUE_VERSION = 3;

  /// The only version that can mark a group as awaiting its leader's assignment.
  private static final short UNASSIGNED_GROUP_VALUE_VERSION = 4;

  private static final short OFFSET_VALUE_VERSION = 4;

  /// The only version that has an expiry time.
  private static final short EXPIRING_OFFSET_VALUE_VERSION = 1;

  private static final byte YES = 1;

  @Override
  public KeyValue encode(GroupEvent event) {
    return switch (event) {
      case GroupEvent.GroupStored stored ->
          new KeyValue(
              key(stored.groupId()), bytes(version(stored.group()), value(stored.group())));
      case GroupEvent.GroupRemoved removed -> new KeyValue(key(removed.groupId()), null);
      case GroupEvent.OffsetStored stored ->
          new KeyValue(
              key(stored.groupId(), stored.topic(), stored.partition()),
              bytes(version(stored.offset()), value(stored.offset())));
      case GroupEvent.OffsetRemoved removed ->
          new KeyValue(key(removed.groupId(), removed.topic(), removed.partition()), null);
      case GroupEvent.ConsumerChanged changed ->
          ConsumerRecordCodec.encode(changed.groupId(), changed.event());
      case GroupEvent.ShareChanged changed ->
          ShareRecordCodec.encode(changed.groupId(), changed.event());
      case GroupEvent.StreamsChanged changed ->
          StreamsRecordCodec.encode(changed.groupId(), changed.event());
    };
  }

  /// The event that a record holds; null if it is of a kind that is not known here.
  ///
  /// @throws MalformedMessageException if the bytes are malformed
  @Override
  public @Nullable GroupEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
    Reader in = new Reader(key.duplicate());
    short kind = in.int16();
    return switch (kind) {
      case OFFSET_OF_OLD, OFFSET -> offset(OffsetCommitKey.read(in, kind), value);
      case GROUP -> group(GroupMetadataKey.read(in, kind), value);
      default ->
          ShareRecordCodec.reads(kind)
              ? ShareRecordCodec.decode(kind, in, value)
              : StreamsRecordCodec.reads(kind)
                  ? StreamsRecordCodec.decode(kind, in, value)
                  : ConsumerRecordCodec.decode(kind, in, value);
    };
  }

  private static GroupEvent offset(OffsetCommitKey key, @Nullable ByteBuffer value) {
    if (value == null) {
      return new GroupEvent.OffsetRemoved(key.group(), key.topic(), key.partition());
    }
    Reader in = new Reader(value.duplicate());
    OffsetCommitValue read = OffsetCommitValue.read(in, in.int16());
    CommittedOffset offset =
        new CommittedOffset(
            read.offset(),
            read.leaderEpoch(),
            read.metadata(),
            read.commitTimestamp(),
            read.expireTimestamp(),
            read.topicId(),
            read.skipped());
    return new GroupEvent.OffsetStored(key.group(), key.topic(), key.partition(), offset);
  }

  private static GroupEvent group(GroupMetadataKey key, @Nullable ByteBuffer value) {
    if (value == null) {
      return new GroupEvent.GroupRemoved(key.group());
    }
    Reader in = new Reader(value.duplicate());
    GroupMetadataValue read = GroupMetadataValue.read(in, in.int16());
    List<ClassicGroupMember> members =
        read.members().stream().map(GroupRecordCodec::member).toList();
    ClassicGroup group =
        new ClassicGroup(
            read.protocolType(),
            read.generation(),
            read.protocol(),
            members.isEmpty() ? null : read.leader(),
            read.currentStateTimestamp(),
            read.unassigned() == YES && !members.isEmpty(),
            members);
    return new GroupEvent.GroupStored(key.group(), group);
  }

  /// Versions before 1 had no rebalance timeout: it was the session's.
  private static ClassicGroupMember member(GroupMetadataValue.MemberMetadata read) {
    return new ClassicGroupMember(
        read.memberId(),
        read.groupInstanceId(),
        read.clientId(),
        read.clientHost(),
        read.rebalanceTimeout() < 0 ? read.sessionTimeout() : read.rebalanceTimeout(),
        read.sessionTimeout(),
        ClassicProtocol.copy(read.subscription()),
        ClassicProtocol.copy(read.assignment()));
  }

  private static ByteBuffer key(String groupId) {
    return bytes(GROUP, GroupMetadataKey.DEFAULT.withGroup(groupId));
  }

  private static ByteBuffer key(String groupId, String topic, int partition) {
    return bytes(
        OFFSET,
        OffsetCommitKey.DEFAULT.withGroup(groupId).withTopic(topic).withPartition(partition));
  }

  private static short version(ClassicGroup group) {
    return group.unassigned() ? UNASSIGNED_GROUP_VALUE_VERSION : GROUP_VALUE_VERSION;
  }

  private static short version(CommittedOffset offset) {
    return offset.expiresMs() < 0 ? OFFSET_VALUE_VERSION : EXPIRING_OFFSET_VALUE_VERSION;
  }

  private static OffsetCommitValue value(CommittedOffset offset) {
    return OffsetCommitValue.DEFAULT
        .withOffset(offset.offset())
        .withLeaderEpoch(offset.leaderEpoch())
        .withMetadata(offset.metadata())
        .withCommitTimestamp(offset.committedMs())
        .withExpireTimestamp(offset.expiresMs())
        .withTopicId(offset.topicId())
        .withSkipped(offset.skipped());
  }

  private static GroupMetadataValue value(ClassicGroup group) {
    return GroupMetadataValue.DEFAULT
        .withProtocolType(group.protocolType())
        .withGeneration(group.generation())
        .withProtocol(group.protocol())
        .withLeader(group.leader())
        .withCurrentStateTimestamp(group.stateSinceMs())
        .withUnassigned(group.unassigned() ? YES : 0)
        .withMembers(group.members().stream().map(GroupRecordCodec::value).toList());
  }

  private static GroupMetadataValue.MemberMetadata value(ClassicGroupMember member) {
    return GroupMetadataValue.MemberMetadata.DEFAULT
        .withMemberId(member.id())
        .withGroupInstanceId(member.instanceId())
        .withClientId(member.clientId())
        .withClientHost(member.clientHost())
        .withRebalanceTimeout(member.rebalanceTimeoutMs())
        .withSessionTimeout(member.sessionTimeoutMs())
        .withSubscription(member.subscription().duplicate())
        .withAssignment(member.assignment().duplicate());
  }
}
