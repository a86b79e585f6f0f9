package barnabas.metadata;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.StoredImage;
import barnabas.metadata.schema.ClusterCreated;
import barnabas.metadata.schema.Event;
import barnabas.quorum.Survivor;
import barnabas.wire.MalformedMessageException;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The recovery of a cluster from the first log directory of one stopped node (ADR 29). For use
/// inside a disk task.
///
/// @param image the surviving metadata
public record QuorumRecovery(Survivor survivor, ClusterImage image) {

  /// Reads the surviving metadata, and changes nothing.
  ///
  /// @throws IOException also if the cluster can't be recovered from this directory
  public static QuorumRecovery read(Folder folder) throws IOException {
    Survivor survivor = Survivor.read(folder);
    ClusterImage image;
    try {
      image = StoredImage.of(survivor.entries());
    } catch (MalformedMessageException e) {
      throw new IOException("this release can't read its metadata: " + e.getMessage(), e);
    }
    if (!survivor.isQuorum() && Features.level(image, Features.BARNABAS_VERSION) == 0) {
      throw new IOException("its metadata ends before the cluster had several nodes");
    }
    return new QuorumRecovery(survivor, image);
  }

  /// The metadata with which this node and the other surviving brokers continue.
  public ClusterImage recovered(Collection<Integer> others) {
    Set<Integer> survivors = new TreeSet<>(others);
    survivors.add(survivor.identity().nodeId());
    return RecoveredImage.of(image, survivors);
  }

  /// Makes the node the only voter, unless it is that already. A rehearsal also gets its own
  /// cluster id in the metadata, even on a single node. Finishes an interrupted run.
  ///
  /// @param others the other brokers that have their data
  public static void execute(Folder folder, Collection<Integer> others, Randomness randomness)
      throws IOException {
    if (Survivor.isUnfinished(folder)) {
      Survivor.finish(folder);
    }
    QuorumRecovery stored = read(folder);
    Survivor survivor = stored.survivor;
    if (survivor.isQuorum() && !stored.isRehearsal()) {
      return;
    }
    ClusterImage recovered = stored.recovered(others);
    if (stored.isRehearsal()) {
      recovered = recovered.with(stored.rehearsalEvents());
    }
    Invariant.equal(
        RecoveredImage.recoveries(recovered),
        survivor.recoveries() + 1L,
        "image and founders must count the same recoveries",
        survivor.identity());
    List<ByteBuffer> pieces = new ArrayList<>();
    EventCodec.pieces(recovered, survivor.lastIndex() + 1).forEach(pieces::add);
    survivor.found(folder, pieces, randomness);
  }

  /// Whether the directory was given another cluster id than its metadata has.
  public boolean isRehearsal() {
    return !image.clusterId().equals(survivor.identity().clusterId());
  }

  /// The copy reads the original's objects, and has no claim under its own id yet.
  private List<Event> rehearsalEvents() {
    List<Event> events = new ArrayList<>();
    events.add(new ClusterCreated(survivor.identity().clusterId()));
    if (!image.remoteLogs().pointers().isEmpty()) {
      events.addAll(Predecessors.events(Predecessors.ofCopy(image.clusterId(), image)));
    }
    if (image.remoteLogs().tiers().version() > 0) {
      events.add(Ownership.NONE.event(Ownership.Store.TIERS));
    }
    return events;
  }
}
