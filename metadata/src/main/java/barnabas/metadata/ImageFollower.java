package barnabas.metadata;

import barnabas.quorum.Consensus;
import barnabas.wire.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes this node's image of the committed entries, and says what changed. Owned by the quorum's
/// loop.
final class ImageFollower {
  private static final Logger LOG = LoggerFactory.getLogger(ImageFollower.class);

  private final ConfigCatalogue catalogue;
  private final Consumer<ClusterDelta> changes;
  private final Consumer<String> failure;
  private ClusterImage image = ClusterImage.EMPTY;
  private long index;
  private boolean publishing;
  private boolean unreadable;

  ImageFollower(
      ConfigCatalogue catalogue, Consumer<ClusterDelta> changes, Consumer<String> failure) {
    this.catalogue = catalogue;
    this.changes = changes;
    this.failure = failure;
  }

  ClusterImage image() {
    return image;
  }

  /// The last entry with events. Nodes with the same image have the same index, wherever their
  /// snapshots end.
  long index() {
    return index;
  }

  /// Tells all of the image, unless that was done, and each change from now on.
  void publish() {
    if (!publishing) {
      publishing = true;
      changes.accept(ClusterDelta.whole(index, image));
      ConfigWarnings.of(catalogue, image).forEach(LOG::warn);
    }
  }

  /// Reads one piece at a time: the heap has to hold the old image and the new one already.
  void restore(long snapshotIndex, List<ByteBuffer> pieces) {
    ImageDraft draft = new ImageDraft(ClusterImage.EMPTY);
    long lastIndex = snapshotIndex;
    for (ByteBuffer piece : pieces) {
      List<Event> events = new ArrayList<>();
      if (!readable(piece, events)) {
        return;
      }
      events.forEach(draft::apply);
      lastIndex = lastEntry(events, lastIndex);
    }
    ClusterImage before = image;
    image = draft.image();
    index = lastIndex;
    if (publishing) {
      changes.accept(ClusterDelta.between(index, before, image));
    }
  }

  void apply(Consensus.Entry entry) {
    List<Event> events = new ArrayList<>();
    if (readable(entry.bytes(), events)) {
      ClusterImage before = image;
      image = before.with(events);
      index = entry.index();
      if (publishing) {
        changes.accept(ClusterDelta.of(index, before, image, events));
        ConfigWarnings.of(catalogue, events).forEach(LOG::warn);
      }
    }
  }

  Consensus.Snapshot snapshot() {
    if (unreadable) {
      throw new IllegalStateException("a snapshot would lack the entries that can't be read");
    }
    Iterable<ByteBuffer> pieces = Entries.pieces(image, index);
    return () -> pieces;
  }

  /// Snapshots of earlier releases don't say it.
  private static long lastEntry(List<Event> events, long otherwise) {
    for (Event event : events.reversed()) {
      if (event instanceof BrokerEpochsTaken taken && taken.lastEntryIndex() >= 0) {
        return taken.lastEntryIndex();
      }
    }
    return otherwise;
  }

  /// Reads the events of an entry. One that can't be read was written by a newer release (its bytes
  /// are checksummed), and nothing behind it may be believed.
  private boolean readable(ByteBuffer bytes, List<Event> events) {
    if (unreadable) {
      return false;
    }
    try {
      events.addAll(Entries.decode(bytes));
      return true;
    } catch (MalformedMessageException e) {
      unreadable = true;
      failure.accept("the metadata log holds what this release can't read: " + e.getMessage());
      return false;
    }
  }
}
