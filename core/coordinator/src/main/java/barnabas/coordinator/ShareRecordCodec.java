package barnabas.coordinator;

import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.engine.RecordCodec.KeyValue;
import barnabas.coordinator.schema.ConsumerGroupKey;
import barnabas.coordinator.schema.ConsumerMemberKey;
import barnabas.coordinator.schema.ShareGroupValue;
import barnabas.coordinator.schema.ShareMemberValue;
import barnabas.coordinator.schema.SharePage;
import barnabas.coordinator.schema.SharePartitionKey;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.ShareEvent;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Reader;
import barnabas.wire.StoredRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Converts the events of share groups to and from records (see `ShareOffsets.data`).
final class ShareRecordCodec {
  /// The kinds of keys, far from Kafka's.
  private static final short GROUP = 1700;

  private static final short MEMBER = 1701;
  private static final short PROGRESS = 1702;
  private static final short PAGE = 1703;
  private static final short VERSION = 0;

  private ShareRecordCodec() {}

  static KeyValue encode(String groupId, ShareEvent event) {
    return switch (event) {
      case ShareEvent.Group group -> record(GROUP, new ConsumerGroupKey(groupId), group.value());
      case ShareEvent.Member member ->
          record(MEMBER, new ConsumerMemberKey(groupId, member.memberId()), member.value());
      case ShareEvent.Progress progress ->
          record(PROGRESS, key(groupId, progress.partition(), -1), progress.value());
      case ShareEvent.Page page ->
          record(PAGE, key(groupId, page.partition(), page.slot()), page.value());
    };
  }

  static boolean reads(short kind) {
    return kind >= GROUP && kind <= PAGE;
  }

  static GroupEvent decode(short kind, Reader key, @Nullable ByteBuffer value) {
    Reader in = value == null ? null : new Reader(value.duplicate());
    if (kind == GROUP) {
      return new ShareEvent.Group(in == null ? null : ShareGroupValue.read(in, in.int16()))
          .of(ConsumerGroupKey.read(key, VERSION).groupId());
    }
    if (kind == MEMBER) {
      ConsumerMemberKey member = ConsumerMemberKey.read(key, VERSION);
      return new ShareEvent.Member(
              member.memberId(), in == null ? null : ShareMemberValue.read(in, in.int16()))
          .of(member.groupId());
    }
    SharePartitionKey place = SharePartitionKey.read(key, VERSION);
    var partition = new PartitionId(place.topicId(), place.partition());
    ShareEvent event =
        kind == PROGRESS
            ? new ShareEvent.Progress(
                partition, in == null ? null : ShareProgress.read(in, in.int16()))
            : new ShareEvent.Page(partition, place.slot(), in == null ? null : page(in));
    return event.of(place.groupId());
  }

  /// A slice would keep the whole buffer of the read in memory.
  private static SharePage page(Reader in) {
    SharePage page = SharePage.read(in, in.int16());
    return page.withEntries(ClassicProtocol.copy(page.entries()));
  }

  private static SharePartitionKey key(String groupId, PartitionId partition, int slot) {
    return new SharePartitionKey(groupId, partition.topicId(), partition.index(), slot);
  }

  private static KeyValue record(short kind, StoredRecord key, @Nullable StoredRecord value) {
    return new KeyValue(
        RecordCodec.bytes(kind, VERSION, key),
        value == null ? null : RecordCodec.bytes(VERSION, value));
  }
}
