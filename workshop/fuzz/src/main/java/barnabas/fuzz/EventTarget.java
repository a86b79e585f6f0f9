package barnabas.fuzz;

import static java.util.Objects.requireNonNull;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.StoredImage;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.wire.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Fuzzes a metadata entry that follows a small cluster's, as in the remote store's copy of the
/// state. It must be rejected, or survive a round trip and yield an image whose snapshot loads.
final class EventTarget implements Target {
  private final SmallBroker broker = new SmallBroker();
  private final List<ByteBuffer> before = snapshot(broker.image());

  @Override
  public List<byte[]> seeds() {
    var id = new PartitionId(broker.specimens().topicId(), 0);
    return Stream.<List<Event>>of(
            List.of(
                ImageEvents.partition(id.topicId(), 0, requireNonNull(broker.image().partition(id)))
                    .withLastKnownElr(List.of(1))
                    .withLogReports(List.of(new PartitionSet.Report(1, 0, 5, (byte) 1)))),
            List.of(
                RemotePointer.NONE
                    .event(id)
                    .withNumber(1)
                    .withCompaction(RemotePointerSet.Compaction.DEFAULT.withNumber(1))),
            List.of(new RemoteTopicDeleted(id.topicId(), false, 1)),
            List.of(Ownership.NONE.attempting("origin", 1).event(Ownership.Store.TIERS)),
            Predecessors.events(List.of("a", "b")))
        .map(events -> Inputs.bytes(EventCodec.encode(events)))
        .toList();
  }

  @Override
  public boolean run(byte[] input) {
    ClusterImage image;
    try {
      image =
          StoredImage.of(
              Stream.concat(
                      before.stream().map(ByteBuffer::duplicate), Stream.of(ByteBuffer.wrap(input)))
                  .toList());
    } catch (MalformedMessageException _) {
      return false;
    }
    List<Event> events = EventCodec.decode(ByteBuffer.wrap(input));
    Invariants.require(
        EventCodec.decode(EventCodec.encode(events)).equals(events), "events survive a round trip");
    Invariants.require(
        StoredImage.of(snapshot(image)).partitions().count() == image.partitions().count(),
        "a snapshot has all partitions");
    return true;
  }

  private static List<ByteBuffer> snapshot(ClusterImage image) {
    List<ByteBuffer> pieces = new ArrayList<>();
    EventCodec.pieces(image, 1).forEach(pieces::add);
    return pieces;
  }
}
