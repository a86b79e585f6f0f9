package barnabas.coordinator;

import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.engine.RecordCodec.KeyValue;
import barnabas.coordinator.schema.ConsumerGroupKey;
import barnabas.coordinator.schema.ConsumerMemberKey;
import barnabas.coordinator.schema.StreamsGroupValue;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.StreamsEvent;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.StoredRecord;
import barnabas.wire.StreamsGroupHeartbeatRequest.Topology;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Converts the events of streams groups to and from records (see `StreamsOffsets.data`).
final class StreamsRecordCodec {
  /// The kinds of keys, far from Kafka's.
  private static final short GROUP = 1710;

  private static final short MEMBER = 1711;
  private static final short TOPOLOGY = 1712;
  private static final short DESCRIPTION = 1713;
  private static final short VERSION = 0;

  private StreamsRecordCodec() {}

  static KeyValue encode(String groupId, StreamsEvent event) {
    var group = new ConsumerGroupKey(groupId);
    return switch (event) {
      case StreamsEvent.Group(var value) ->
          record(GROUP, group, value == null ? null : RecordCodec.bytes(VERSION, value));
      case StreamsEvent.Member(String id, var value) ->
          record(
              MEMBER,
              new ConsumerMemberKey(groupId, id),
              value == null ? null : RecordCodec.bytes(VERSION, value));
      case StreamsEvent.TopologySet(var value) ->
          record(TOPOLOGY, group, value == null ? null : bytes(value));
      case StreamsEvent.Description(var value) ->
          record(DESCRIPTION, group, value == null ? null : bytes(value));
    };
  }

  static boolean reads(short kind) {
    return kind >= GROUP && kind <= DESCRIPTION;
  }

  static GroupEvent decode(short kind, Reader key, @Nullable ByteBuffer value) {
    Reader in = value == null ? null : new Reader(value.duplicate());
    if (in != null && in.int16() != VERSION) {
      throw new MalformedMessageException("a record of a streams group has an unknown version");
    }
    if (kind == MEMBER) {
      ConsumerMemberKey member = ConsumerMemberKey.read(key, VERSION);
      return new StreamsEvent.Member(
              member.memberId(), in == null ? null : StreamsMemberValue.read(in, VERSION))
          .of(member.groupId());
    }
    StreamsEvent event =
        switch (kind) {
          case GROUP ->
              new StreamsEvent.Group(in == null ? null : StreamsGroupValue.read(in, VERSION));
          case TOPOLOGY ->
              new StreamsEvent.TopologySet(in == null ? null : Topology.read(in, VERSION));
          default -> new StreamsEvent.Description(value == null ? null : afterVersion(value));
        };
    return event.of(ConsumerGroupKey.read(key, VERSION).groupId());
  }

  /// A slice would keep the whole buffer of the read in memory.
  private static ByteBuffer afterVersion(ByteBuffer value) {
    return ClassicProtocol.copy(value.duplicate().position(value.position() + Short.BYTES));
  }

  private static ByteBuffer bytes(Topology topology) {
    Writer out = new Writer();
    out.int16(VERSION);
    topology.write(out, VERSION);
    return out.toBuffer();
  }

  private static ByteBuffer bytes(ByteBuffer description) {
    return ByteBuffer.allocate(Short.BYTES + description.remaining())
        .putShort(VERSION)
        .put(description.duplicate())
        .flip();
  }

  private static KeyValue record(short kind, StoredRecord key, @Nullable ByteBuffer value) {
    return new KeyValue(RecordCodec.bytes(kind, VERSION, key), value);
  }
}
