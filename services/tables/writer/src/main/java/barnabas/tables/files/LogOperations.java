package barnabas.tables.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.MetadataChecksum;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.util.JsonUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A table in the built-in catalog. Owned by one thread.
final class LogOperations implements TableOperations {
  private static final Logger LOG = LoggerFactory.getLogger(LogOperations.class);

  private final CatalogLog log;
  private final WarehouseIo io;
  private final String topic;
  private CatalogLog.Entry entry;
  private @Nullable TableMetadata current;

  LogOperations(CatalogLog log, WarehouseIo io, String name, String topic) {
    this.log = log;
    this.io = io;
    this.topic = topic;
    entry = log.catchUp().entry(name);
  }

  @Override
  public @Nullable TableMetadata current() {
    if (current == null && !entry.location().isEmpty()) {
      current = WarehouseIo.call(() -> parse(entry.location(), bytes(entry.location())));
    }
    return current;
  }

  /// See [PinnedOperations].
  @Override
  public @Nullable TableMetadata refresh() {
    return current();
  }

  @Override
  public void commit(@Nullable TableMetadata base, TableMetadata wanted) {
    // Listed before the commit, so that none of these files can become the current one after it.
    List<String> unversioned = isUnversioned() ? unversionedFiles(wanted) : List.of();
    TableMetadata metadata = isUnversioned() ? withoutUnversionedLog(wanted) : wanted;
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
    unversioned.forEach(io::deleteFile);
  }

  /// Whether release 0.4 has written the current metadata file, whose name then has no version.
  boolean isUnversioned() {
    return !entry.location().isEmpty() && MetadataChecksum.Name.of(entry.location()) == null;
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

  /// The last metadata that the table's folder has after the current one; null if it has none.
  @Nullable TableMetadata later() {
    String folder = requireNonNull(current()).location() + "/metadata/";
    long version = version(entry.location());
    for (String name :
        io.list(folder).stream()
            .filter(each -> version(each) > version)
            .sorted(Comparator.comparingLong(LogOperations::version).reversed())
            .toList()) {
      byte[] json = WarehouseIo.call(() -> bytes(folder + name));
      try {
        return parse(folder + name, json);
      } catch (IOException damaged) {
        LOG.warn("skipping a later metadata file: {}", damaged.getMessage());
      }
    }
    return null;
  }

  /// -1 for a file whose name has no version.
  private static long version(String file) {
    return MetadataChecksum.Name.of(file) instanceof MetadataChecksum.Name name
        ? name.version()
        : -1;
  }

  private byte[] bytes(String file) throws IOException {
    try (var in = io.newInputFile(file).newStream()) {
      return in.readAllBytes();
    }
  }

  /// @throws IOException if the bytes don't match the checksum in the file's name
  private static TableMetadata parse(String file, byte[] json) throws IOException {
    new MetadataChecksum().add(json).verify(file);
    return TableMetadataParser.fromJson(file, new String(json, UTF_8));
  }

  /// An engine that reads a table by its folder fails on any such file there.
  private List<String> unversionedFiles(TableMetadata metadata) {
    String folder = metadata.location() + "/metadata/";
    return io.list(folder).stream()
        .filter(name -> name.endsWith(".metadata.json") && FileNames.isOwn(name))
        .map(name -> folder + name)
        .toList();
  }

  private static TableMetadata withoutUnversionedLog(TableMetadata metadata) {
    JsonNode json = JsonUtil.parse(TableMetadataParser.toJson(metadata), tree -> tree);
    if (json.get("metadata-log") instanceof ArrayNode earlier) {
      earlier.removeIf(each -> FileNames.isOwn(each.path("metadata-file").asText()));
    }
    return TableMetadataParser.fromJson(json);
  }

  private String write(TableMetadata metadata) throws IOException {
    // The entry's version also counts the commits of release 0.4.
    long version =
        MetadataChecksum.Name.of(entry.location()) instanceof MetadataChecksum.Name last
            ? last.version()
            : entry.version();
    byte[] json = TableMetadataParser.toJson(metadata).getBytes(UTF_8);
    String file =
        metadata.location()
            + "/metadata/"
            + new MetadataChecksum().add(json).name(version + 1, System.currentTimeMillis());
    try (var out = io.newOutputFile(file).create()) {
      out.write(json);
    }
    return file;
  }
}
