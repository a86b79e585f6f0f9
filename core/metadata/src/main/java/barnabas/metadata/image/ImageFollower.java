package barnabas.metadata.image;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.schema.BrokerEpochsTaken;
import barnabas.metadata.schema.Event;
import barnabas.quorum.Consensus;
import barnabas.wire.MalformedMessageException;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies committed log entries to this node's metadata image, and publishes the changes. Owned by
/// the quorum's loop.
public final class ImageFollower {
  private static final Logger LOG = LoggerFactory.getLogger(ImageFollower.class);

  /// The size of a partition's event, roughly.
  private static final int ITEM_BYTES = 64;

  private final ConfigCatalogue catalogue;
  private final Offload offload;
  private final Consumer<ClusterDelta> changes;
  private final Consumer<String> failure;
  private ClusterImage image = ClusterImage.EMPTY;
  private long index;
  private boolean publishing;
  private boolean unreadable;

  public ImageFollower(
      ConfigCatalogue catalogue,
      Offload offload,
      Consumer<ClusterDelta> changes,
      Consumer<String> failure) {
    this.offload = offload;
    this.catalogue = catalogue;
    this.changes = changes;
    this.failure = failure;
  }

  public ClusterImage image() {
    return image;
  }

  /// The last entry with events. Nodes with the same image have the same index, wherever their
  /// snapshots end.
  public long index() {
    return index;
  }

  /// Publishes the whole image, unless that was done, and each change from now on.
  public void publish() {
    if (!publishing) {
      publishing = true;
      changes.accept(ClusterDelta.whole(index, image));
      ConfigWarnings.of(catalogue, image).forEach(LOG::warn);
    }
  }

  /// @param applied runs once the image is that of the snapshot, possibly before this call returns
  public void restore(long snapshotIndex, List<ByteBuffer> pieces, Runnable applied) {
    ClusterImage before = image;
    long bytes = 0;
    for (ByteBuffer piece : pieces) {
      bytes += piece.remaining();
    }
    run(bytes, withDelta -> read(snapshotIndex, pieces, before, withDelta), applied);
  }

  /// @param applied runs once the image has the entry, possibly before this call returns
  public void apply(Consensus.Entry entry, Runnable applied) {
    ClusterImage before = image;
    run(entry.bytes().remaining(), withDelta -> read(entry, before, withDelta), applied);
  }

  private void run(long bytes, Reading reading, Runnable applied) {
    boolean withDelta = publishing;
    offload.run(
        bytes / ITEM_BYTES,
        () -> reading.read(withDelta),
        result -> {
          Invariant.check(
              withDelta == publishing, "publishing must begin between two entries", index);
          take(result, applied);
        });
  }

  private interface Reading {
    Applied read(boolean withDelta);
  }

  /// An entry or a snapshot, applied to the image before it.
  private sealed interface Applied {
    /// The result of applying entries.
    ///
    /// @param delta null while changes are not published
    record Read(long index, ClusterImage after, @Nullable ClusterDelta delta, List<String> warnings)
        implements Applied {}

    record Unreadable(MalformedMessageException cause) implements Applied {}
  }

  /// Touches nothing that the loop owns.
  private Applied read(Consensus.Entry entry, ClusterImage before, boolean withDelta) {
    List<Event> events;
    try {
      events = EventCodec.decode(entry.bytes());
    } catch (MalformedMessageException e) {
      return new Applied.Unreadable(e);
    }
    ClusterImage after = before.with(events);
    return withDelta
        ? new Applied.Read(
            entry.index(),
            after,
            ClusterDelta.of(entry.index(), before, after, events),
            ConfigWarnings.of(catalogue, events))
        : new Applied.Read(entry.index(), after, null, List.of());
  }

  /// Touches nothing that the loop owns. It decodes one piece at a time: the heap has to hold the
  /// old image and the new one already.
  private static Applied read(
      long snapshotIndex, List<ByteBuffer> pieces, ClusterImage before, boolean withDelta) {
    ImageBuilder draft = new ImageBuilder(ClusterImage.EMPTY);
    long lastIndex = snapshotIndex;
    for (ByteBuffer piece : pieces) {
      List<Event> events;
      try {
        events = EventCodec.decode(piece);
      } catch (MalformedMessageException e) {
        return new Applied.Unreadable(e);
      }
      events.forEach(draft::apply);
      lastIndex = lastEntry(events, lastIndex);
    }
    ClusterImage after = draft.image();
    ClusterDelta delta = withDelta ? ClusterDelta.between(lastIndex, before, after) : null;
    return new Applied.Read(lastIndex, after, delta, List.of());
  }

  private void take(Applied result, Runnable applied) {
    if (!unreadable) {
      take(result);
    }
    applied.run();
  }

  /// No `switch` over the sealed type: linking one slows the start.
  private void take(Applied applied) {
    if (applied instanceof Applied.Unreadable entry) {
      giveUp(entry.cause());
    } else if (applied instanceof Applied.Read read) {
      image = read.after();
      index = read.index();
      ClusterDelta delta = read.delta();
      if (delta != null) {
        changes.accept(delta);
      }
      read.warnings().forEach(LOG::warn);
    }
  }

  public Consensus.Snapshot snapshot() {
    if (unreadable) {
      throw new IllegalStateException(
          "cannot take a snapshot: some metadata entries are unreadable");
    }
    Iterable<ByteBuffer> pieces = EventCodec.pieces(image, index);
    return () -> pieces;
  }

  /// Snapshots of earlier releases do not record it.
  private static long lastEntry(List<Event> events, long otherwise) {
    for (Event event : events.reversed()) {
      if (event instanceof BrokerEpochsTaken taken && taken.lastEntryIndex() >= 0) {
        return taken.lastEntryIndex();
      }
    }
    return otherwise;
  }

  /// An unreadable entry was written by a newer release, since its bytes are checksummed. No later
  /// entry may be applied.
  private void giveUp(MalformedMessageException cause) {
    unreadable = true;
    failure.accept(
        "the metadata log contains an entry that this release cannot read: " + cause.getMessage());
  }
}
