package barnabas.tables.files;

import barnabas.world.Invariant;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/// Commits only on the snapshot that was loaded, or that its own last commit has made. Iceberg
/// would repeat a conflicting append on the newer snapshot, and so double the rows. Owned by one
/// thread.
record PinnedOperations(TableOperations catalog, FileIO io, long loadedMs)
    implements TableOperations {
  @Override
  public TableMetadata current() {
    return catalog.current();
  }

  @Override
  public TableMetadata refresh() {
    return current();
  }

  @Override
  public void commit(TableMetadata base, TableMetadata metadata) {
    Invariant.check(
        snapshotId(base) == snapshotId(current()),
        "a commit builds on the pinned snapshot",
        base.location());
    ValidationException.check(
        System.currentTimeMillis() - loadedMs < FileNames.COMMIT_AGE_MS_MAX,
        "the files may have been deleted as orphans");
    if (metadata.changes().isEmpty()) {
      return;
    }
    try {
      catalog.commit(base, metadata);
    } catch (CommitFailedException e) {
      // A REST catalog also refuses the repetition of a request that it has applied.
      throw isBuiltIn()
          ? new ValidationException(e, "the table was changed meanwhile")
          : new CommitStateUnknownException(e);
    }
    // A REST catalog applies a change without a snapshot to any version.
    if (snapshotId(current()) != snapshotId(metadata)) {
      throw new CommitStateUnknownException(
          new CommitFailedException("the table was changed meanwhile"));
    }
  }

  @Override
  public String metadataFileLocation(String name) {
    return catalog.metadataFileLocation(FileNames.dated(name));
  }

  @Override
  public LocationProvider locationProvider() {
    return catalog.locationProvider();
  }

  boolean isBuiltIn() {
    return catalog instanceof LogOperations;
  }

  /// -1 without one.
  static long snapshotId(TableMetadata metadata) {
    return metadata.currentSnapshot() == null ? -1 : metadata.currentSnapshot().snapshotId();
  }
}
