package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.schema.ConsumerCurrentValue;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.coordinator.state.ConsumerEvent;
import barnabas.coordinator.state.ConsumerGroupMember;
import barnabas.coordinator.state.CurrentAssignment;
import barnabas.coordinator.state.GroupEvent;
import barnabas.metadata.image.PartitionId;
import barnabas.sim.ports.SimRandomness;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Proves that Kafka 4.4's own record classes read what we store of groups of the consumer
/// protocol, that we read it again, and that hostile bytes are refused as declared.
class ConsumerRecordCodecTest {
  private static final int ROUNDS = 300;
  private final SimRandomness random = new SimRandomness(13);

  @Test
  void whatIsStoredIsReadAgain() {
    for (int i = 0; i < ROUNDS; i++) {
      for (ConsumerEvent event : events()) {
        GroupEvent stored = new GroupEvent.ConsumerChanged("g", event);

        RecordCodec.KeyValue record = new GroupRecordCodec().encode(stored);

        assertThat(new GroupRecordCodec().decode(record.key(), record.value())).isEqualTo(stored);
      }
    }
  }

  @Test
  void kafkaReadsOurGroupsAndTargets() {
    RecordCodec.KeyValue group = encode(new ConsumerEvent.GroupStored(7, 99, 5));
    RecordCodec.KeyValue target = encode(new ConsumerEvent.TargetStored(6, 88));

    assertThat(group.key().getShort()).isEqualTo((short) 3);
    assertThat(new ConsumerGroupMetadataKey(rest(group.key()), (short) 0).groupId()).isEqualTo("g");
    var value = new ConsumerGroupMetadataValue(rest(group.value()), group.value().getShort());
    assertThat(value.epoch()).isEqualTo(7);
    assertThat(value.metadataHash()).isEqualTo(99);
    assertThat(value.unknownTaggedFields()).hasSize(1);
    assertThat(target.key().getShort()).isEqualTo((short) 6);
    var decided =
        new ConsumerGroupTargetAssignmentMetadataValue(
            rest(target.value()), target.value().getShort());
    assertThat(decided.assignmentEpoch()).isEqualTo(6);
    assertThat(decided.assignmentTimestamp()).isEqualTo(88);
  }

  @Test
  void kafkaReadsOurMembers() {
    for (int i = 0; i < ROUNDS; i++) {
      ConsumerGroupMember member = member();

      RecordCodec.KeyValue record = encode(new ConsumerEvent.MemberStored("m", member));

      assertThat(record.key().getShort()).isEqualTo((short) 5);
      var key = new ConsumerGroupMemberMetadataKey(rest(record.key()), (short) 0);
      assertThat(key.memberId()).isEqualTo("m");
      var kafka =
          new ConsumerGroupMemberMetadataValue(rest(record.value()), record.value().getShort());
      assertThat(kafka.instanceId()).isEqualTo(member.instanceId());
      assertThat(kafka.rackId()).isEqualTo(member.rackId());
      assertThat(kafka.clientHost()).isEqualTo(member.clientHost());
      assertThat(kafka.subscribedTopicNames()).containsExactlyElementsOf(member.topics());
      assertThat(kafka.rebalanceTimeoutMs()).isEqualTo(member.rebalanceTimeoutMs());
      assertThat(kafka.serverAssignor()).isEqualTo(member.assignor());
      ConsumerGroupMember.ClassicMember classic = member.classic();
      if (classic == null) {
        assertThat(kafka.classicMemberMetadata()).isNull();
      } else {
        var protocol = kafka.classicMemberMetadata().supportedProtocols().getFirst();
        assertThat(ByteBuffer.wrap(protocol.metadata()))
            .isEqualTo(classic.protocols().getFirst().metadata());
      }
    }
  }

  @Test
  void kafkaReadsOurAssignments() {
    for (int i = 0; i < ROUNDS; i++) {
      CurrentAssignment standing = standing();
      SortedSet<PartitionId> target = new TreeSet<>(partitions().keySet());

      RecordCodec.KeyValue stands =
          encode(new ConsumerEvent.CurrentAssignmentStored("m", standing));
      RecordCodec.KeyValue wanted = encode(new ConsumerEvent.TargetOfMemberStored("m", target));

      assertThat(stands.key().getShort()).isEqualTo((short) 8);
      var key = new ConsumerGroupCurrentMemberAssignmentKey(rest(stands.key()), (short) 0);
      assertThat(key.groupId()).isEqualTo("g");
      var kafka =
          new ConsumerGroupCurrentMemberAssignmentValue(
              rest(stands.value()), stands.value().getShort());
      assertThat(kafka.memberEpoch()).isEqualTo(standing.epoch());
      assertThat(kafka.previousMemberEpoch()).isEqualTo(standing.previousEpoch());
      assertThat(kafka.state())
          .isEqualTo(
              switch (standing.state()) {
                case STABLE -> (byte) 0;
                case UNREVOKED -> (byte) 1;
                case UNRELEASED -> (byte) 2;
              });
      assertThat(kafka.assignedPartitions().stream().mapToInt(t -> t.partitions().size()).sum())
          .isEqualTo(standing.assigned().size());
      var kafkaTarget =
          new ConsumerGroupTargetAssignmentMemberValue(
              rest(wanted.value()), wanted.value().getShort());
      assertThat(kafkaTarget.topicPartitions().stream().mapToInt(t -> t.partitions().size()).sum())
          .isEqualTo(target.size());
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 0, STABLE", "2, 3, UNREVOKED", "3, 0, UNRELEASED"})
  void whatFormatOneStoredOfAMemberIsReadAsItWasMeant(
      byte code, int revoking, CurrentAssignment.State meant) {
    List<ConsumerCurrentValue.CurrentTopicPartitions> pending =
        revoking == 0
            ? List.of()
            : List.of(
                ConsumerCurrentValue.CurrentTopicPartitions.DEFAULT
                    .withTopicId(new Uuid(5, 1))
                    .withPartitions(List.of(revoking)));
    ConsumerCurrentValue value =
        ConsumerCurrentValue.DEFAULT
            .withMemberEpoch(4)
            .withState(code)
            .withPartitionsPendingRevocation(pending);
    ByteBuffer key =
        encode(new ConsumerEvent.CurrentAssignmentStored("m", CurrentAssignment.NEW)).key();

    GroupEvent read =
        new GroupRecordCodec().decode(key, RecordCodec.bytes((short) 0, (short) 0, value));

    assertThat(read)
        .isInstanceOfSatisfying(
            GroupEvent.ConsumerChanged.class,
            changed ->
                assertThat(
                        ((ConsumerEvent.CurrentAssignmentStored) changed.event())
                            .currentAssignment()
                            .state())
                    .isEqualTo(meant));
  }

  @Test
  void hostileBytesAreRefusedAsDeclared() {
    for (int i = 0; i < ROUNDS; i++) {
      for (ConsumerEvent event : events()) {
        RecordCodec.KeyValue record = encode(event);
        ByteBuffer value = record.value();
        if (value != null) {
          byte[] bytes = new byte[value.remaining()];
          value.get(bytes);
          bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
          ByteBuffer spoilt = ByteBuffer.wrap(bytes, 0, 1 + random.nextInt(bytes.length));

          assertThatCode(
                  () -> {
                    try {
                      new GroupRecordCodec().decode(record.key(), spoilt);
                    } catch (MalformedMessageException refused) {
                      assertThat(refused).hasMessageMatching(".+");
                    }
                  })
              .doesNotThrowAnyException();
        }
      }
    }
  }

  private static RecordCodec.KeyValue encode(ConsumerEvent event) {
    return new GroupRecordCodec().encode(new GroupEvent.ConsumerChanged("g", event));
  }

  private static ByteBufferAccessor rest(ByteBuffer buffer) {
    return new ByteBufferAccessor(buffer);
  }

  private List<ConsumerEvent> events() {
    return List.of(
        new ConsumerEvent.GroupStored(random.nextInt(99), random.nextLong(), random.nextInt(99)),
        new ConsumerEvent.GroupRemoved(),
        new ConsumerEvent.MemberStored("m", member()),
        new ConsumerEvent.MemberRemoved("m"),
        new ConsumerEvent.TargetStored(random.nextInt(99), random.nextLong()),
        new ConsumerEvent.TargetRemoved(),
        new ConsumerEvent.TargetOfMemberStored("m", new TreeSet<>(partitions().keySet())),
        new ConsumerEvent.TargetOfMemberRemoved("m"),
        new ConsumerEvent.CurrentAssignmentStored("m", standing()),
        new ConsumerEvent.CurrentAssignmentRemoved("m"));
  }

  private ConsumerGroupMember member() {
    SortedSet<String> topics = new TreeSet<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      topics.add("topic-" + random.nextInt(100));
    }
    ByteBuffer said = ByteBuffer.wrap(new byte[] {1, 2, (byte) random.nextInt(256)});
    return new ConsumerGroupMember(
        random.chance(30) ? "instance" : null,
        random.chance(30) ? "rack" : null,
        "client",
        "/127.0.0.1",
        topics,
        random.chance(30) ? "a.*" : "",
        random.chance(30) ? "Group:a\n".repeat(random.nextInt(3)) + "User:alice" : "",
        random.nextInt(100_000),
        random.chance(30) ? "range" : null,
        random.chance(30)
            ? new ConsumerGroupMember.ClassicMember(
                6_000, List.of(new ClassicProtocol("range", said.asReadOnlyBuffer())))
            : null);
  }

  private CurrentAssignment standing() {
    int epoch = random.chance(10) ? CurrentAssignment.AWAY : random.nextInt(50);
    SortedMap<PartitionId, Integer> revoking = random.chance(50) ? partitions() : new TreeMap<>();
    CurrentAssignment.State state =
        epoch == CurrentAssignment.AWAY
            ? CurrentAssignment.State.STABLE
            : !revoking.isEmpty()
                ? CurrentAssignment.State.UNREVOKED
                : random.chance(50)
                    ? CurrentAssignment.State.STABLE
                    : CurrentAssignment.State.UNRELEASED;
    return new CurrentAssignment(epoch, random.nextInt(50), state, partitions(), revoking);
  }

  private SortedMap<PartitionId, Integer> partitions() {
    SortedMap<PartitionId, Integer> partitions = new TreeMap<>();
    for (int i = random.nextInt(6); i > 0; i--) {
      Uuid topic = new Uuid(5, random.nextInt(3));
      partitions.put(new PartitionId(topic, random.nextInt(9)), random.nextInt(50));
    }
    return partitions;
  }
}
