package barnabas.tables.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.MetadataChecksum;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.jspecify.annotations.Nullable;

/// A table in the built-in catalog. Owned by one thread.
final class LogOperations implements TableOperations {
  private final CatalogLog log;
  private final FileIO io;
  private final String topic;
  private CatalogLog.Entry entry;
  private @Nullable TableMetadata current;

  LogOperations(CatalogLog log, FileIO io, String name, String topic) {
    this.log = log;
    this.io = io;
    this.topic = topic;
    entry = log.catchUp().entry(name);
  }

  @Override
  public @Nullable TableMetadata current() {
    if (current == null && !entry.location().isEmpty()) {
      current = WarehouseIo.call(() -> read(entry.location()));
    }
    return current;
  }

  /// See [PinnedOperations].
  @Override
  public @Nullable TableMetadata refresh() {
    return current();
  }

  @Override
  public void commit(@Nullable TableMetadata base, TableMetadata metadata) {
    String file = WarehouseIo.call(() -> write(metadata));
    CatalogLog.Entry next = entry.next(topic, file);
    CatalogLog.Outcome outcome;
    try {
      outcome = log.replace(entry, next);
    } catch (ToolFailure e) {
      throw new CommitStateUnknownException(e);
    }
    if (outcome == CatalogLog.Outcome.UNKNOWN) {
      throw new CommitStateUnknownException(
          new CommitFailedException("another writer has committed meanwhile."));
    } else if (outcome == CatalogLog.Outcome.REFUSED) {
      io.deleteFile(file);
      throw new CommitFailedException("another writer has committed");
    }
    entry = next;
    current = TableMetadata.buildFrom(metadata).withMetadataLocation(file).discardChanges().build();
    CatalogUtil.deleteRemovedMetadataFiles(io, base, metadata);
  }

  @Override
  public FileIO io() {
    return io;
  }

  @Override
  public String metadataFileLocation(String name) {
    return requireNonNull(current()).location() + "/metadata/" + name;
  }

  @Override
  public LocationProvider locationProvider() {
    return LocationProviders.locationsFor(requireNonNull(current()).location(), Map.of());
  }

  private TableMetadata read(String file) throws IOException {
    try (var in = io.newInputFile(file).newStream()) {
      byte[] json = in.readAllBytes();
      new MetadataChecksum().add(json).verify(file);
      return TableMetadataParser.fromJson(file, new String(json, UTF_8));
    }
  }

  private String write(TableMetadata metadata) throws IOException {
    byte[] json = TableMetadataParser.toJson(metadata).getBytes(UTF_8);
    String file =
        metadata.location()
            + "/metadata/"
            + FileNames.dated(UUID.randomUUID() + new MetadataChecksum().add(json).suffix());
    try (var out = io.newOutputFile(file).create()) {
      out.write(json);
    }
    return file;
  }
}
