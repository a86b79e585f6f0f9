package barnabas.tables.files;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotRef;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.util.SnapshotUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes a table's old snapshots, and the files that no snapshot has.
public record Cleanup(PinnedTable table) {
  private static final Logger LOG = LoggerFactory.getLogger(Cleanup.class);
  private static final String KEPT_BEFORE = "barnabas.kept-before";

  /// Each round reads and writes all snapshots, each with its position.
  private static final int SNAPSHOTS_BYTES_MAX = 8 << 20;

  private static final int SNAPSHOT_BYTES = 800;

  /// Expires the snapshots of the main branch beyond a number, and those that the writer's erasure
  /// needs gone. The table's own retention goes first, and other engines' branches and staged
  /// snapshots have only that. An expiry reads all manifests, so it waits for a fifth more.
  ///
  /// @param erasedBeforeMs a snapshot that was replaced earlier may have deleted rows
  public void expireSnapshots(int wanted, long erasedBeforeMs, long nowMs) {
    int kept =
        Math.clamp(SNAPSHOTS_BYTES_MAX / (SNAPSHOT_BYTES + table.position().length()), 2, wanted);
    Set<Long> main = new HashSet<>(SnapshotUtil.currentAncestorIds(table.table()));
    Set<Long> retained = new HashSet<>();
    table.metadata().refs().values().forEach(ref -> retained.add(ref.snapshotId()));
    addRetained(retained, main, nowMs);
    List<Long> surplus = new ArrayList<>();
    boolean erases = false;
    long replacedMs = Long.MAX_VALUE;
    int count = 0;
    for (Snapshot each :
        table.metadata().snapshots().stream()
            .sorted(Comparator.comparing(Snapshot::sequenceNumber).reversed())
            .toList()) {
      boolean isCounted = main.contains(each.snapshotId()) || PinnedTable.isOwn(each);
      count += isCounted ? 1 : 0;
      if (!retained.contains(each.snapshotId())
          && (!isCounted || count > kept || replacedMs < erasedBeforeMs)) {
        surplus.add(each.snapshotId());
        erases |= replacedMs < erasedBeforeMs;
      }
      replacedMs = isCounted ? each.timestampMillis() : replacedMs;
    }
    if (isAllowed() && (erases || surplus.size() > kept / 5)) {
      ExpireSnapshots expiry =
          table
              .table()
              .expireSnapshots()
              .cleanExpiredMetadata(table.isBuiltIn())
              .expireOlderThan(0);
      surplus.forEach(expiry::expireSnapshotId);
      expiry.commit();
    }
  }

  /// Deletes the files that a writer has left before a commit, or in an expiry.
  public void deleteOrphans(long nowMs) {
    long keptBeforeMs = table.metadata().propertyAsLong(KEPT_BEFORE, 0);
    Map<String, String> orphans = new HashMap<>();
    Map<String, Set<String>> listings = new HashMap<>();
    for (String folder :
        List.of(table.table().location() + "/data/", table.table().location() + "/metadata/")) {
      for (String name : listings.computeIfAbsent(folder, table.io()::list)) {
        if (FileNames.isOld(name, nowMs) && !FileNames.wasBegunBefore(name, keptBeforeMs)) {
          orphans.put(name, folder);
        }
      }
    }
    if (orphans.isEmpty() || !isAllowed()) {
      return;
    }
    ReachableFileUtil.metadataFileLocations(table.table(), false)
        .forEach(location -> orphans.remove(FileNames.of(location)));
    List<String> missing = new ArrayList<>();
    forEachFileOf(
        table.metadata().snapshots(),
        location -> {
          orphans.remove(FileNames.of(location));
          if (missing.isEmpty() && !exists(location, listings)) {
            missing.add(location);
          }
        });
    if (!orphans.isEmpty() && !missing.isEmpty()) {
      // Other engines' manifests have no checksum, and a damaged name makes a live file an orphan.
      LOG.warn(
          "keeping the orphan files of {}: the warehouse lacks {}",
          table.table().name(),
          missing.getFirst());
    } else if (!orphans.isEmpty()) {
      // Only a commit proves that no newer snapshot has these files.
      table.table().updateProperties().set("barnabas.swept", UUID.randomUUID().toString()).commit();
      orphans.forEach((name, folder) -> table.io().deleteFile(folder + name));
      LOG.info("deleted the orphan files of {}: {}", table.table().name(), orphans.size());
    }
  }

  /// Protects the files that were begun by now, since they may have the only copy of rows.
  public void keepOrphansBefore(long nowMs) {
    table.table().updateProperties().set(KEPT_BEFORE, Long.toString(nowMs)).commit();
  }

  /// @throws NotFoundException if the warehouse lacks a file of the current snapshot
  public void requireCurrentFiles() {
    requireFiles(Stream.ofNullable(table.metadata().currentSnapshot()).toList());
  }

  /// Keeps only the current snapshot if an earlier one lacks a file, since each expiry would fail.
  /// The files of the others become orphans.
  public void forgetIncompleteHistory() {
    try {
      requireFiles(table.metadata().snapshots());
    } catch (NotFoundException _) {
      table
          .table()
          .expireSnapshots()
          .expireOlderThan(Long.MAX_VALUE)
          .retainLast(1)
          .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
          .commit();
    }
  }

  private void requireFiles(List<Snapshot> snapshots) {
    Map<String, Set<String>> listings = new HashMap<>();
    forEachFileOf(
        snapshots,
        location -> {
          // A listing may be incomplete, and other engines may have files elsewhere.
          if (table.io().warehouse().contains(location) && !exists(location, listings)) {
            table.io().requireFile(location);
          }
        });
  }

  /// Adds the snapshots that Iceberg's retention keeps. Its default age does not apply to the
  /// writer's snapshots, which would be thousands.
  private void addRetained(Set<Long> retained, Set<Long> main, long nowMs) {
    TableMetadata metadata = table.metadata();
    long ownAgeMs = metadata.propertyAsLong(TableProperties.MAX_SNAPSHOT_AGE_MS, Long.MIN_VALUE);
    long foreignAgeMs = ownAgeMs >= 0 ? ownAgeMs : TableProperties.MAX_SNAPSHOT_AGE_MS_DEFAULT;
    for (Snapshot each : metadata.snapshots()) {
      boolean isOwn = main.contains(each.snapshotId()) || PinnedTable.isOwn(each);
      if (nowMs - each.timestampMillis() < (isOwn ? ownAgeMs : foreignAgeMs)) {
        retained.add(each.snapshotId());
      }
    }
    metadata
        .refs()
        .forEach(
            (name, ref) -> {
              long ageMs =
                  requireNonNullElse(
                      ref.maxSnapshotAgeMs(),
                      name.equals(SnapshotRef.MAIN_BRANCH) ? ownAgeMs : foreignAgeMs);
              int count =
                  requireNonNullElse(
                      ref.minSnapshotsToKeep(),
                      metadata.propertyAsInt(TableProperties.MIN_SNAPSHOTS_TO_KEEP, 1));
              for (Snapshot each : SnapshotUtil.ancestorsOf(ref.snapshotId(), metadata::snapshot)) {
                if (ref.isBranch() && (count-- > 0 || nowMs - each.timestampMillis() < ageMs)) {
                  retained.add(each.snapshotId());
                }
              }
            });
  }

  private boolean exists(String location, Map<String, Set<String>> listings) {
    String folder = location.substring(0, location.lastIndexOf('/') + 1);
    return listings
        .computeIfAbsent(
            folder,
            _ -> table.io().warehouse().contains(folder) ? table.io().list(folder) : Set.of())
        .contains(FileNames.of(location));
  }

  private void forEachFileOf(List<Snapshot> snapshots, Consumer<String> visitor) {
    Set<ManifestFile> manifests = new HashSet<>();
    for (Snapshot snapshot : snapshots) {
      visitor.accept(snapshot.manifestListLocation());
      manifests.addAll(snapshot.allManifests(table.io()));
    }
    for (ManifestFile manifest : manifests) {
      visitor.accept(manifest.path());
      try (ManifestReader<?> files =
          manifest.content() == ManifestContent.DATA
              ? ManifestFiles.read(manifest, table.io(), table.table().specs())
              : ManifestFiles.readDeleteManifest(manifest, table.io(), table.table().specs())) {
        files.forEach(file -> visitor.accept(file.location()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private boolean isAllowed() {
    return table.metadata().propertyAsBoolean(TableProperties.GC_ENABLED, true);
  }
}
