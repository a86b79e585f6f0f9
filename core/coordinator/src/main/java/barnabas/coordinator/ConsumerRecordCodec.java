package barnabas.coordinator;

import barnabas.auth.UserIdentity;
import barnabas.coordinator.assignment.PartitionsByTopic;
import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.schema.ConsumerCurrentValue;
import barnabas.coordinator.schema.ConsumerGroupKey;
import barnabas.coordinator.schema.ConsumerGroupValue;
import barnabas.coordinator.schema.ConsumerMemberKey;
import barnabas.coordinator.schema.ConsumerMemberValue;
import barnabas.coordinator.schema.ConsumerTargetMemberValue;
import barnabas.coordinator.schema.ConsumerTargetValue;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.coordinator.state.ConsumerEvent;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.CurrentAssignment;
import barnabas.coordinator.state.GroupEvent;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Reader;
import barnabas.wire.StoredRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts the events of consumer-protocol groups to and from `__consumer_offsets` records, in
/// Kafka's formats (see `ConsumerOffsets.data`).
final class ConsumerRecordCodec {
  /// The kinds of records.
  private static final short GROUP = 3;

  private static final short MEMBER = 5;
  private static final short TARGET = 6;
  private static final short TARGET_OF_MEMBER = 7;
  private static final short CURRENT_ASSIGNMENT = 8;

  private static final short VERSION = 0;

  /// Kafka's codes for a member's state.
  private static final byte STABLE = 0;

  private static final byte UNREVOKED = 1;
  private static final byte UNRELEASED = 2;

  private ConsumerRecordCodec() {}

  static RecordCodec.KeyValue encode(String groupId, ConsumerEvent event) {
    return switch (event) {
      case ConsumerEvent.GroupStored stored -> of(GROUP, groupId, value(stored));
      case ConsumerEvent.GroupRemoved ignored -> of(GROUP, groupId, null);
      case ConsumerEvent.MemberStored stored ->
          of(MEMBER, groupId, stored.memberId(), value(stored.member()));
      case ConsumerEvent.MemberRemoved removed -> of(MEMBER, groupId, removed.memberId(), null);
      case ConsumerEvent.TargetStored stored ->
          of(
              TARGET,
              groupId,
              ConsumerTargetValue.DEFAULT
                  .withAssignmentEpoch(stored.epoch())
                  .withAssignmentTimestamp(stored.atMs()));
      case ConsumerEvent.TargetRemoved ignored -> of(TARGET, groupId, null);
      case ConsumerEvent.TargetOfMemberStored stored ->
          of(TARGET_OF_MEMBER, groupId, stored.memberId(), value(stored.partitions()));
      case ConsumerEvent.TargetOfMemberRemoved removed ->
          of(TARGET_OF_MEMBER, groupId, removed.memberId(), null);
      case ConsumerEvent.CurrentAssignmentStored stored ->
          of(CURRENT_ASSIGNMENT, groupId, stored.memberId(), value(stored.currentAssignment()));
      case ConsumerEvent.CurrentAssignmentRemoved removed ->
          of(CURRENT_ASSIGNMENT, groupId, removed.memberId(), null);
    };
  }

  /// The event that a record holds; null if it is of a kind that is not known here.
  static @Nullable GroupEvent decode(short kind, Reader key, @Nullable ByteBuffer value) {
    Reader in = value == null ? null : new Reader(value.duplicate());
    return switch (kind) {
      case GROUP -> event(ConsumerGroupKey.read(key, VERSION), group(in));
      case MEMBER -> ofMember(key, id -> member(id, in));
      case TARGET -> event(ConsumerGroupKey.read(key, VERSION), target(in));
      case TARGET_OF_MEMBER -> ofMember(key, id -> targetOfMember(id, in));
      case CURRENT_ASSIGNMENT -> ofMember(key, id -> currentAssignment(id, in));
      default -> null;
    };
  }

  private static GroupEvent event(ConsumerGroupKey key, ConsumerEvent event) {
    return new GroupEvent.ConsumerChanged(key.groupId(), event);
  }

  private static GroupEvent ofMember(Reader key, Function<String, ConsumerEvent> event) {
    ConsumerMemberKey member = ConsumerMemberKey.read(key, VERSION);
    return new GroupEvent.ConsumerChanged(member.groupId(), event.apply(member.memberId()));
  }

  private static ConsumerEvent group(@Nullable Reader in) {
    if (in == null) {
      return new ConsumerEvent.GroupRemoved();
    }
    ConsumerGroupValue read = ConsumerGroupValue.read(in, in.int16());
    return new ConsumerEvent.GroupStored(read.epoch(), read.metadataHash(), read.emptySinceMs());
  }

  private static ConsumerEvent target(@Nullable Reader in) {
    if (in == null) {
      return new ConsumerEvent.TargetRemoved();
    }
    ConsumerTargetValue read = ConsumerTargetValue.read(in, in.int16());
    return new ConsumerEvent.TargetStored(read.assignmentEpoch(), read.assignmentTimestamp());
  }

  private static ConsumerEvent member(String id, @Nullable Reader in) {
    if (in == null) {
      return new ConsumerEvent.MemberRemoved(id);
    }
    ConsumerMemberValue read = ConsumerMemberValue.read(in, in.int16());
    String regex = read.subscribedTopicRegex();
    ConsumerGroupMember member =
        new ConsumerGroupMember(
            read.instanceId(),
            read.rackId(),
            read.clientId(),
            read.clientHost(),
            new TreeSet<>(read.subscribedTopicNames()),
            regex == null ? "" : regex,
            read.principalGroups() + read.principal(),
            read.rebalanceTimeoutMs(),
            read.serverAssignor(),
            classic(read.classicMemberMetadata()));
    return new ConsumerEvent.MemberStored(id, member);
  }

  private static ConsumerGroupMember.@Nullable ClassicMember classic(
      ConsumerMemberValue.@Nullable ClassicMemberMetadata read) {
    return read == null
        ? null
        : new ConsumerGroupMember.ClassicMember(
            read.sessionTimeoutMs(),
            read.supportedProtocols().stream()
                .map(
                    each -> new ClassicProtocol(each.name(), ClassicProtocol.copy(each.metadata())))
                .toList());
  }

  private static ConsumerEvent targetOfMember(String id, @Nullable Reader in) {
    if (in == null) {
      return new ConsumerEvent.TargetOfMemberRemoved(id);
    }
    SortedSet<PartitionId> partitions = new TreeSet<>();
    for (var topic : ConsumerTargetMemberValue.read(in, in.int16()).topicPartitions()) {
      topic.partitions().forEach(index -> partitions.add(new PartitionId(topic.topicId(), index)));
    }
    return new ConsumerEvent.TargetOfMemberStored(id, partitions);
  }

  private static ConsumerEvent currentAssignment(String id, @Nullable Reader in) {
    if (in == null) {
      return new ConsumerEvent.CurrentAssignmentRemoved(id);
    }
    ConsumerCurrentValue read = ConsumerCurrentValue.read(in, in.int16());
    CurrentAssignment current =
        new CurrentAssignment(
            read.memberEpoch(),
            read.previousMemberEpoch(),
            state(read),
            partitions(read.assignedPartitions(), read.memberEpoch()),
            partitions(read.partitionsPendingRevocation(), read.memberEpoch()));
    return new ConsumerEvent.CurrentAssignmentStored(id, current);
  }

  /// Format 1 of Barnabas stored each code one higher than Kafka does: 1 for stable, 3 for
  /// unreleased. The partitions pending revocation distinguish the two encodings.
  private static CurrentAssignment.State state(ConsumerCurrentValue read) {
    if (read.memberEpoch() == CurrentAssignment.AWAY) {
      return CurrentAssignment.State.STABLE;
    }
    if (!read.partitionsPendingRevocation().isEmpty()) {
      return CurrentAssignment.State.UNREVOKED;
    }
    return read.state() == UNRELEASED || read.state() == UNRELEASED + 1
        ? CurrentAssignment.State.UNRELEASED
        : CurrentAssignment.State.STABLE;
  }

  /// Kafka's code.
  private static byte code(CurrentAssignment.State state) {
    return switch (state) {
      case STABLE -> STABLE;
      case UNREVOKED -> UNREVOKED;
      case UNRELEASED -> UNRELEASED;
    };
  }

  /// Partitions with their assignment epochs, which default to the member epoch.
  private static SortedMap<PartitionId, Integer> partitions(
      List<ConsumerCurrentValue.CurrentTopicPartitions> read, int memberEpoch) {
    SortedMap<PartitionId, Integer> partitions = new TreeMap<>();
    for (var topic : read) {
      List<Integer> epochs = topic.assignmentEpochs();
      boolean said = epochs != null && epochs.size() == topic.partitions().size();
      for (int i = 0; i < topic.partitions().size(); i++) {
        partitions.put(
            new PartitionId(topic.topicId(), topic.partitions().get(i)),
            said && epochs != null ? epochs.get(i) : Integer.valueOf(memberEpoch));
      }
    }
    return partitions;
  }

  private static ConsumerGroupValue value(ConsumerEvent.GroupStored stored) {
    return ConsumerGroupValue.DEFAULT
        .withEpoch(stored.epoch())
        .withMetadataHash(stored.metadataHash())
        .withEmptySinceMs(stored.emptySinceMs());
  }

  private static ConsumerMemberValue value(ConsumerGroupMember member) {
    return ConsumerMemberValue.DEFAULT
        .withInstanceId(member.instanceId())
        .withRackId(member.rackId())
        .withClientId(member.clientId())
        .withClientHost(member.clientHost())
        .withSubscribedTopicNames(List.copyOf(member.topics()))
        .withSubscribedTopicRegex(member.regex().isEmpty() ? null : member.regex())
        .withPrincipalGroups(member.principal().substring(0, userIndex(member)))
        .withPrincipal(member.principal().substring(userIndex(member)))
        .withRebalanceTimeoutMs(member.rebalanceTimeoutMs())
        .withServerAssignor(member.assignor())
        .withClassicMemberMetadata(value(member.classic()));
  }

  private static ConsumerMemberValue.@Nullable ClassicMemberMetadata value(
      ConsumerGroupMember.@Nullable ClassicMember classic) {
    return classic == null
        ? null
        : new ConsumerMemberValue.ClassicMemberMetadata(
            classic.sessionTimeoutMs(),
            classic.protocols().stream()
                .map(
                    each ->
                        new ConsumerMemberValue.ClassicProtocol(
                            each.name(), each.metadata().duplicate()))
                .toList());
  }

  private static ConsumerTargetMemberValue value(SortedSet<PartitionId> partitions) {
    return new ConsumerTargetMemberValue(
        PartitionsByTopic.of(partitions, ConsumerTargetMemberValue.TargetTopicPartitions::new));
  }

  private static ConsumerCurrentValue value(CurrentAssignment current) {
    return ConsumerCurrentValue.DEFAULT
        .withMemberEpoch(current.epoch())
        .withPreviousMemberEpoch(current.previousEpoch())
        .withState(code(current.state()))
        .withAssignedPartitions(topics(current.assigned()))
        .withPartitionsPendingRevocation(topics(current.revoking()));
  }

  private static List<ConsumerCurrentValue.CurrentTopicPartitions> topics(
      SortedMap<PartitionId, Integer> partitions) {
    return PartitionsByTopic.of(
        partitions.keySet(),
        (id, indexes) -> {
          List<Integer> epochs =
              indexes.stream()
                  .map(index -> partitions.getOrDefault(new PartitionId(id, index), 0))
                  .toList();
          return new ConsumerCurrentValue.CurrentTopicPartitions(id, indexes, epochs);
        });
  }

  private static RecordCodec.KeyValue of(short kind, String groupId, @Nullable StoredRecord value) {
    return of(kind, ConsumerGroupKey.DEFAULT.withGroupId(groupId), value);
  }

  private static RecordCodec.KeyValue of(
      short kind, String groupId, String memberId, @Nullable StoredRecord value) {
    return of(kind, ConsumerMemberKey.DEFAULT.withGroupId(groupId).withMemberId(memberId), value);
  }

  private static RecordCodec.KeyValue of(
      short kind, StoredRecord key, @Nullable StoredRecord value) {
    return new RecordCodec.KeyValue(
        RecordCodec.bytes(kind, VERSION, key),
        value == null ? null : RecordCodec.bytes(VERSION, VERSION, value));
  }

  /// Where the user follows its groups, which have a tag of their own that release 0.3 skips.
  private static int userIndex(ConsumerGroupMember member) {
    String identity = member.principal();
    return identity.startsWith(UserIdentity.GROUP) ? identity.indexOf("\nUser:") + 1 : 0;
  }
}
