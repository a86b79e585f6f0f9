package barnabas.tables.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes a table's old snapshots, and the files that no snapshot has.
public record Cleanup(PinnedTable table) {
  private static final Logger LOG = LoggerFactory.getLogger(Cleanup.class);

  /// Each round reads and writes all snapshots, each with its position.
  private static final int SNAPSHOTS_BYTES_MAX = 8 << 20;

  private static final int SNAPSHOT_BYTES = 800;

  /// An expiry reads the manifests of all snapshots, so it waits for a fifth more. It keeps tagged
  /// snapshots.
  public void expireSnapshots(int wanted) {
    int kept =
        Math.clamp(SNAPSHOTS_BYTES_MAX / (SNAPSHOT_BYTES + table.position().length()), 2, wanted);
    if (isAllowed() && table.metadata().snapshots().size() > kept + kept / 5) {
      table
          .table()
          .expireSnapshots()
          .retainLast(kept)
          .cleanExpiredMetadata(table.isBuiltIn())
          .expireOlderThan(Long.MAX_VALUE)
          .commit();
    }
  }

  /// Deletes the files that a writer has left before a commit, or in an expiry.
  public void deleteOrphans(long nowMs) {
    Map<String, String> orphans = new HashMap<>();
    Map<String, Set<String>> listings = new HashMap<>();
    for (String folder :
        List.of(table.table().location() + "/data/", table.table().location() + "/metadata/")) {
      for (String name : listings.computeIfAbsent(folder, table.io()::list)) {
        if (FileNames.isOld(name, nowMs)) {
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
    forEachFileOfSnapshots(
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

  private boolean exists(String location, Map<String, Set<String>> listings) {
    String folder = location.substring(0, location.lastIndexOf('/') + 1);
    return listings
        .computeIfAbsent(
            folder,
            _ -> table.io().warehouse().contains(folder) ? table.io().list(folder) : Set.of())
        .contains(FileNames.of(location));
  }

  private void forEachFileOfSnapshots(Consumer<String> visitor) {
    Set<ManifestFile> manifests = new HashSet<>();
    for (Snapshot snapshot : table.metadata().snapshots()) {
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
