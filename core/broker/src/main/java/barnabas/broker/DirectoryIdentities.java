package barnabas.broker;

import barnabas.log.directory.LogDirectory;
import barnabas.log.file.LogId;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.RecoveredImage;
import barnabas.quorum.Identity;
import barnabas.quorum.IncarnationMarker;
import barnabas.wire.Uuid;
import barnabas.world.Countdown;
import barnabas.world.Disk;
import barnabas.world.Folder;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks, before the node registers, whether a log directory belongs to another node, is missing,
/// or was restored from an older copy. An *incarnation* is one run of the node's process. Owned by
/// the quorum's loop.
///
/// All directories must belong to this node, and to the cluster whose metadata is in the first
/// directory. Each holds an [IncarnationMarker]. The metadata records the node's last incarnation
/// and, for a directory that was missing, the last incarnation that had it. If marker and metadata
/// differ, one of them was restored from an older copy. With older metadata the node does not
/// start, since it would delete the logs that this metadata lacks. With an older directory it
/// starts only if other brokers can restore the data. A node with several directories renews their
/// markers once a minute, in turn, so that a copy taken while the node runs is detected too.
final class DirectoryIdentities {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryIdentities.class);
  private static final int LANE = 0;
  private static final long TURN_MS = 60_000;

  private final NodeContext node;
  private final NodeLogs nodeLogs;
  private final TreeMap<Integer, DirectoryState> found = new TreeMap<>();
  private final SortedMap<Integer, String> outdated = new TreeMap<>();
  private @Nullable Broker known;
  private IncarnationMarker mark = new IncarnationMarker(Uuid.ZERO, Uuid.ZERO, 0, 0);
  private boolean turning;

  /// The identity and incarnation marker that a directory holds.
  private record DirectoryState(Uuid id, @Nullable IncarnationMarker mark) {}

  DirectoryIdentities(NodeContext node, NodeLogs nodeLogs) {
    this.node = node;
    this.nodeLogs = nodeLogs;
  }

  /// The directories' ids, in their order.
  List<Uuid> ids() {
    return found.values().stream().map(DirectoryState::id).toList();
  }

  /// Reads each directory's identity and mark, gives new directories an identity, and compares all
  /// with the metadata.
  ///
  /// @param checked called once they may be used; fails if one of them may not
  void check(Outcome<DirectoryIdentities> checked) {
    Identity first = node.quorum().identity();
    Identity.Wanted wanted = new Identity.Wanted(first.clusterId(), node.id());
    for (int i = 0; i < node.ports().directories().size(); i++) {
      int number = i;
      Identity.Fresh fresh = Identity.Fresh.draw(node.random());
      disk(number)
          .run(
              node.ports().quorumLoop(),
              LANE,
              folder -> find(number == 0 ? first : Identity.claim(folder, wanted, fresh), folder),
              Outcome.of(
                  each -> {
                    found.put(number, each);
                    if (found.size() == node.ports().directories().size()) {
                      compare(checked);
                    }
                  },
                  cause ->
                      checked.failed(
                          new IOException(
                              where(number)
                                  + ": "
                                  + cause.getMessage()
                                  + "; the cluster metadata was read from "
                                  + where(0),
                              cause))));
    }
  }

  private static DirectoryState find(Identity identity, Folder folder) throws IOException {
    return new DirectoryState(identity.directoryId(), IncarnationMarker.read(folder));
  }

  /// The numbers of the directories that are older copies.
  Set<Integer> outdated() {
    return outdated.keySet();
  }

  /// Whether a directory was used before, but not by the last registered process.
  boolean wasAway(int number) {
    DirectoryState directory = Objects.requireNonNull(found.get(number));
    return known != null
        && directory.mark() != null
        && !known.directories().contains(directory.id());
  }

  /// Whether logs were kept offline until a directory that was missing returns.
  boolean wasAwaited(int number) {
    return lastLifeWith(Objects.requireNonNull(found.get(number)).id()) != null;
  }

  /// Whether the cluster was recovered from a lost quorum, and no registration since then is known
  /// to have had a directory. The directory may then be newer than the metadata.
  boolean predatesRecovery(int number) {
    return RecoveredImage.recoveries(node.image()) > 0
        && (known == null
            || RecoveredImage.predatesRecovery(node.image(), known)
            || !known.directories().contains(Objects.requireNonNull(found.get(number)).id()));
  }

  /// Whether all directories are new, and the node's last registration is from before a recovery.
  /// The recovery has given up its earlier disks.
  boolean replacesLostNode(ClusterImage image) {
    return known != null
        && RecoveredImage.predatesRecovery(image, known)
        && Collections.disjoint(known.directories(), ids());
  }

  /// The epoch of the registration that they were last compared with, -1 if there was none.
  long comparedEpoch() {
    return known == null ? -1 : known.epoch();
  }

  /// Compares the markers that [#check] has read with the node's newest registration.
  void compare(Outcome<DirectoryIdentities> checked) {
    known = node.image().brokers().get(node.id());
    outdated.clear();
    String fault = known == null ? faultOfForeignPeer() : fault(known);
    if (fault == null) {
      checked.done(this);
    } else {
      checked.failed(new IOException(fault));
    }
  }

  /// Why the node can't start, or null. Notes the outdated directories.
  private @Nullable String fault(Broker before) {
    for (var each : found.entrySet()) {
      int number = each.getKey();
      IncarnationMarker its = each.getValue().mark();
      Uuid expected = lastLifeWith(each.getValue().id());
      if (its != null && !its.follows(expected) && !its.follows(before.incarnationId())) {
        boolean newer = its.epoch() >= before.epoch();
        if (newer && !predatesRecovery(number)) {
          return olderMetadata(number);
        }
        if (!newer && expected != null) {
          outdated.put(number, metadata());
        }
      }
      if (!before.directories().contains(each.getValue().id()) && repeatsLogs(number)) {
        return where(number)
            + " was missing, and its logs have been recreated in another directory: empty it, or remove it from log.dirs";
      }
    }
    noteThoseBehind(before);
    if (node.quorum().wasOutdated() && found.firstEntry().getValue().mark() != null) {
      outdated.put(0, metadata());
    }
    if (outdated.isEmpty() || node.image().brokers().size() > 1) {
      return null;
    }
    String directory = where(outdated.firstKey());
    return "the data in %s is older than %s: it was restored from an older copy, and records acknowledged since are not in it; put the newer one back, or delete %s in %s to continue without them"
        .formatted(directory, outdated.firstEntry().getValue(), IncarnationMarker.FILE, directory);
  }

  /// Records the directories of the last incarnation whose markers lag by more than one turn.
  private void noteThoseBehind(Broker before) {
    SortedMap<Integer, Long> turns = new TreeMap<>();
    found.forEach(
        (number, each) -> {
          IncarnationMarker its = each.mark();
          if (its != null && its.begun().equals(before.incarnationId())) {
            turns.put(number, its.turn());
          }
        });
    for (var each : turns.entrySet()) {
      var newest = Collections.max(turns.entrySet(), Map.Entry.comparingByValue());
      if (newest.getValue() - each.getValue() > 1) {
        outdated.put(each.getKey(), where(newest.getKey()));
      }
    }
  }

  /// The metadata does not know this node: it is new, was unregistered, or the metadata was lost.
  /// In the last case, it would delete all of its logs.
  private @Nullable String faultOfForeignPeer() {
    for (var each : found.entrySet()) {
      List<LogId> logs = nodeLogs.directories().get(each.getKey()).logs();
      if (each.getValue().mark() != null
          && !predatesRecovery(each.getKey())
          && logs.stream().anyMatch(log -> node.image().topic(log.topicId()) == null)) {
        return olderMetadata(each.getKey());
      }
    }
    return null;
  }

  private String olderMetadata(int number) {
    return "%s is older than the data in %s: it was restored from an older copy; put the newer one back, or delete %s in %s to continue without the later changes"
        .formatted(metadata(), where(number), IncarnationMarker.FILE, where(number));
  }

  private boolean repeatsLogs(int number) {
    List<LogDirectory> others = new ArrayList<>(nodeLogs.directories());
    Set<LogId> logs = new LinkedHashSet<>(others.remove(number).logs());
    return others.stream().anyMatch(other -> !Collections.disjoint(logs, other.logs()));
  }

  private String metadata() {
    return node.isAlone() ? "the metadata in " + where(0) : "the cluster's metadata";
  }

  /// The last incarnation of this node that had a directory, as the metadata knows it; null if none
  /// had.
  private @Nullable Uuid lastLifeWith(Uuid directory) {
    Broker before = known;
    if (before == null) {
      return null;
    }
    for (Broker.AbsentDirectory absent : before.absent()) {
      if (absent.id().equals(directory)) {
        return absent.incarnationId();
      }
    }
    return before.directories().contains(directory) ? before.incarnationId() : null;
  }

  /// Directories that earlier incarnations had and this one lacks.
  List<Uuid> gone() {
    Set<Uuid> gone = new LinkedHashSet<>();
    if (known != null) {
      gone.addAll(known.directories());
      known.absent().forEach(absent -> gone.add(absent.id()));
    }
    gone.removeAll(ids());
    return List.copyOf(gone);
  }

  /// Marks the directories as used by an incarnation that is about to register. Outdated ones keep
  /// their marker until the controller knows of their loss.
  void begin(Uuid incarnation, Outcome<DirectoryIdentities> begun) {
    Broker before = known;
    mark =
        before == null
            ? new IncarnationMarker(incarnation, Uuid.ZERO, 0, 0)
            : new IncarnationMarker(incarnation, before.incarnationId(), before.epoch(), 0);
    turning = found.size() > 1;
    write(begun);
  }

  /// Marks them once more: that incarnation has registered, so older metadata is no longer
  /// acceptable.
  ///
  /// @param then called once no directory would be mistaken for an outdated one again
  void registered(Runnable then) {
    node.quorum().registered();
    mark = mark.registered();
    boolean urgent = !outdated.isEmpty();
    outdated.clear();
    Runnable marked = urgent ? then : () -> {};
    write(
        Outcome.of(
            _ -> {
              turnLater();
              marked.run();
            },
            cause -> {
              unmarked(cause);
              marked.run();
            }));
    if (!urgent) {
      then.run();
    }
  }

  /// Marks them no more.
  void stop() {
    turning = false;
  }

  /// A turn starts only once all directories hold the previous marker. A failed write ends the
  /// turns: that directory would then look like an older copy although it is current.
  private void turnLater() {
    if (turning) {
      node.ports().quorumLoop().after(TURN_MS, this::turn);
    }
  }

  private void turn() {
    if (turning) {
      mark = mark.next();
      write(Outcome.of(_ -> turnLater(), this::unmarked));
    }
  }

  private void unmarked(IOException cause) {
    turning = false;
    LOG.warn("cannot update a log directory's incarnation marker file: {}", cause.getMessage());
  }

  private void write(Outcome<DirectoryIdentities> written) {
    IncarnationMarker text = mark;
    SortedMap<Integer, DirectoryState> current = new TreeMap<>(found);
    current.keySet().removeAll(outdated.keySet());
    Countdown all = new Countdown(current.size(), () -> written.done(this));
    current.forEach(
        (number, each) ->
            disk(number)
                .run(
                    node.ports().quorumLoop(),
                    LANE,
                    folder -> {
                      text.write(folder);
                      return text;
                    },
                    Outcome.of(
                        _ -> all.arrived(),
                        cause -> {
                          // Only the very first mark needs disk space, which a full disk may lack.
                          if (each.mark() == null && ResourceExhaustion.causedBy(cause)) {
                            turning = false;
                            all.arrived();
                          } else {
                            written.failed(cause);
                          }
                        })));
  }

  private Disk disk(int number) {
    return node.ports().directories().get(number).disk();
  }

  private String where(int number) {
    return "log directory " + disk(number).path();
  }
}
