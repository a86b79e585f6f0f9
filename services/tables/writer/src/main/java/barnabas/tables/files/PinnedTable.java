package barnabas.tables.files;

import barnabas.tables.columns.KafkaColumns;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/// A table as it was loaded, with its own commits since. After any failure it must be loaded again.
/// Closing it deletes the data files that no commit can have. Owned by one thread.
public final class PinnedTable implements AutoCloseable {
  /// In each snapshot, so that a rollback takes it back. In the table's properties too, since other
  /// engines expire snapshots.
  private static final String POSITION = "barnabas.position";

  /// The last sequence number whose files may have a narrower type than their column.
  private static final String WIDENED = "barnabas.widened";

  /// The id of the writer's last snapshot, which its child still names after it has expired.
  private static final String SNAPSHOT = "barnabas.snapshot";

  static final String PARTITIONED = "barnabas.partitioned";

  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private final PinnedOperations operations;
  private final Table table;
  private final WarehouseIo io;
  private final List<WarehouseIo.Output> outputs = new ArrayList<>();
  private final List<String> uncommitted = new ArrayList<>();
  private final Map<String, String> properties = new HashMap<>();

  /// The changes by other engines since the writer's commit on which the current snapshot builds.
  public enum ForeignChange {
    NONE,
    /// They have replaced files by others with the same rows.
    FILES,
    /// They may have changed rows.
    ROWS,
    /// That commit has expired, so [#position] may be later than the rows.
    UNKNOWN
  }

  /// A metadata file that follows the catalog's, and the position of its last commit.
  public record LaterState(String file, String position) {}

  PinnedTable(String name, TableOperations catalog, WarehouseIo io) {
    this.io = io;
    operations = new PinnedOperations(catalog, io, System.currentTimeMillis());
    table = new BaseTable(operations, name, _ -> {});
  }

  public Table table() {
    return table;
  }

  /// Whether it is in the built-in catalog, where no other program changes it.
  public boolean isBuiltIn() {
    return operations.isBuiltIn();
  }

  /// Gives a table of release 0.4 the file names that engines expect, even if it has no new rows.
  public void adoptVersionedNames() {
    if (operations.catalog() instanceof LogOperations builtIn && builtIn.isUnversioned()) {
      builtIn.commit(metadata(), metadata());
    }
  }

  /// What the table's folder has beyond the built-in catalog, which may have been put back to an
  /// earlier time; null if it has nothing.
  public @Nullable LaterState laterState() {
    return operations.catalog() instanceof LogOperations builtIn
            && builtIn.later() instanceof TableMetadata later
        ? new LaterState(later.metadataFileLocation(), later.property(POSITION, ""))
        : null;
  }

  /// False if the table's catalog can't have a partition by a nested field.
  public boolean mayBePartitioned() {
    return metadata().propertyAsBoolean(PARTITIONED, true);
  }

  public TableMetadata metadata() {
    return operations.current();
  }

  public ForeignChange foreignChange() {
    ForeignChange change = ForeignChange.NONE;
    Long parentId = null;
    for (Snapshot each : SnapshotUtil.currentAncestors(table)) {
      if (isOwn(each)) {
        return change;
      }
      change =
          change != ForeignChange.ROWS && DataOperations.REPLACE.equals(each.operation())
              ? ForeignChange.FILES
              : ForeignChange.ROWS;
      parentId = each.parentId();
    }
    return lastPosition().isEmpty() || metadata().property(SNAPSHOT, "").equals("" + parentId)
        ? change
        : ForeignChange.UNKNOWN;
  }

  /// The position of the writer's commit on which the current snapshot builds; empty before the
  /// first commit.
  public String position() {
    for (Snapshot each : SnapshotUtil.currentAncestors(table)) {
      if (each.summary().get(POSITION) instanceof String position) {
        return position;
      }
    }
    return lastPosition();
  }

  /// The position of the last commit, even if that was rolled back.
  public String lastPosition() {
    return metadata().property(POSITION, "");
  }

  /// Commits a snapshot together with the position after its rows.
  public void commit(String position, Function<Transaction, SnapshotUpdate<?>> change) {
    Transaction transaction = table.newTransaction();
    SnapshotUpdate<?> update = change.apply(transaction);
    update.set(POSITION, position);
    update.commit();
    UpdateProperties next =
        transaction
            .updateProperties()
            .set(POSITION, position)
            .set(SNAPSHOT, "" + transaction.table().currentSnapshot().snapshotId());
    properties.forEach(next::set);
    next.commit();
    attempt(transaction::commitTransaction);
    properties.clear();
  }

  /// Null if the table lacks it.
  public <T> @Nullable T jsonProperty(String name, Class<T> type) {
    String text = metadata().properties().get(name);
    try {
      return text == null ? null : JSON.readValue(text, type);
    } catch (IOException e) {
      throw new UncheckedIOException("the table's property " + name + " is malformed", e);
    }
  }

  /// Stores a value as JSON, together with the rows that depend on it.
  public void setWithNextCommit(String name, Object value) {
    properties.put(name, JSON.valueToTree(value).toString());
  }

  /// Stores those values now, without a snapshot.
  public void commitProperties() {
    UpdateProperties next = table.updateProperties();
    properties.forEach(next::set);
    next.commit();
    properties.clear();
  }

  /// Visits the records of all rows.
  public void forEachSource(Consumer<KafkaColumns.Source> visitor) {
    forEachSource(Expressions.alwaysTrue(), visitor);
  }

  /// The same, but for the files whose statistics rule out a matching row.
  public void forEachSource(Expression rows, Consumer<KafkaColumns.Source> visitor) {
    Schema projection = KafkaColumns.upToKey(table.schema());
    List<StoredFile> files = new ArrayList<>();
    forEachFile(rows, files::add);
    for (StoredFile file : files) {
      file.requireReadable();
      file.forEachRow(
          projection,
          (row, _) -> {
            if (KafkaColumns.source(row) instanceof KafkaColumns.Source source) {
              visitor.accept(source);
            }
          });
    }
  }

  /// Visits up to `rowsMax` rows, from the start of each data file, the newest file first.
  public void forNewestRows(Schema projection, long rowsMax, Consumer<StructLike> visitor) {
    List<StoredFile> files = files(_ -> true);
    files.sort(
        Comparator.comparing((StoredFile each) -> each.data().dataSequenceNumber()).reversed());
    long left = rowsMax;
    for (int i = 0; i < files.size() && left > 0; i++) {
      files.get(i).requireReadable();
      left -= files.get(i).forFirstRows(projection, left, (row, _) -> visitor.accept(row));
    }
  }

  public void append(String position, List<DataFile> files) {
    commit(
        position,
        transaction -> {
          AppendFiles append = transaction.newAppend();
          files.forEach(append::appendFile);
          return append;
        });
  }

  public void changeSchema(Schema schema) {
    TableMetadata.Builder next =
        TableMetadata.buildFrom(metadata())
            .setCurrentSchema(schema, Math.max(metadata().lastColumnId(), schema.highestFieldId()));
    if (TypeUtil.indexById(metadata().schema().asStruct()).values().stream()
        .anyMatch(
            each ->
                each.type().isPrimitiveType()
                    && !each.type().equals(schema.findType(each.fieldId())))) {
      // The next commit has the files that were written so far.
      next.setProperties(Map.of(WIDENED, "" + metadata().nextSequenceNumber()));
    }
    operations.commit(metadata(), next.build());
  }

  /// For new files that another table's commit is about to name.
  public void keepFiles() {
    uncommitted.clear();
  }

  /// A figure of the current snapshot, such as `total-records`.
  public long total(String name) {
    return table.currentSnapshot() == null
        ? 0
        : Long.parseLong(table.currentSnapshot().summary().getOrDefault(name, "0"));
  }

  /// The totals also have the deletes of files that another engine has removed.
  public long rowCount() {
    long deletes = total("total-position-deletes");
    if (deletes > 0) {
      Map<String, Long> applied = new HashMap<>();
      forEachFile(
          Expressions.alwaysTrue(),
          file -> file.deletes().forEach(each -> applied.put(each.location(), each.recordCount())));
      deletes = applied.values().stream().mapToLong(each -> each).sum();
    }
    return total("total-records") - deletes;
  }

  @Override
  public void close() {
    outputs.forEach(WarehouseIo.Output::abort);
    uncommitted.forEach(io::deleteFile);
  }

  static boolean isOwn(Snapshot snapshot) {
    return snapshot.summary().containsKey(POSITION);
  }

  /// -1 without a snapshot.
  public long snapshotId() {
    return PinnedOperations.snapshotId(metadata());
  }

  /// Whether a column was widened after the file was begun.
  boolean precedesWidening(DataFile file) {
    return file.dataSequenceNumber() <= metadata().propertyAsLong(WIDENED, -1);
  }

  WarehouseIo io() {
    return io;
  }

  OutputFile newFile(String suffix) {
    uncommitted.add(
        table.location() + "/data/" + FileNames.dated(UUID.randomUUID() + suffix + ".parquet"));
    outputs.add(io.newOutputFile(uncommitted.getLast()));
    return outputs.getLast();
  }

  /// The current data files that match, with their deletes.
  public List<StoredFile> files(Predicate<StoredFile> wanted) {
    List<StoredFile> files = new ArrayList<>();
    forEachFile(
        Expressions.alwaysTrue(),
        file -> {
          if (wanted.test(file)) {
            files.add(file);
          }
        });
    return files;
  }

  /// Visits the current data files, but for those whose statistics rule out a matching row.
  public void forEachFile(Expression rows, Consumer<StoredFile> visitor) {
    try (var tasks = table.newScan().filter(rows).planFiles()) {
      for (FileScanTask task : tasks) {
        visitor.accept(new StoredFile(table, task.file(), task.deletes()));
      }
    } catch (RejectedExecutionException stopping) {
      throw stopping;
    } catch (IOException | RuntimeException e) {
      throw new UncheckedIOException(
          new IOException("failed while reading the manifests in " + table.location(), e));
    }
  }

  /// Only a refusal proves that the files are not in the table.
  private void attempt(Runnable commit) {
    List<String> files = List.copyOf(uncommitted);
    uncommitted.clear();
    try {
      commit.run();
    } catch (ValidationException refused) {
      uncommitted.addAll(files);
      throw refused;
    }
  }
}
