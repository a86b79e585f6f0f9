package barnabas.tables.files;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.deletes.PositionDeleteWriter;
import org.apache.iceberg.parquet.Parquet;
import org.jspecify.annotations.Nullable;

/// The keys that one commit changes. Their earlier rows get position deletes, which all readers
/// understand. Owned by one thread.
public final class Upserts {
  private static final long HEAP_BYTES_MAX = 48 << 20;
  private static final int KEY_HEAP_BYTES = 160;
  private static final int ROW_HEAP_BYTES = 56;

  /// A data file's deletes are merged into one file if they are few, or in this many files.
  private static final int DELETE_FILES_MAX = 3;

  private static final int FEW_DELETES = 10_000;

  private final PinnedTable table;
  private final KeyIndex index;
  private final Map<ByteBuffer, Newest> newest = new HashMap<>();
  private final List<Newest> replaced = new ArrayList<>();
  private long heapBytes;

  /// A key's newest record.
  private static final class Newest implements RowFiles.Placement {
    /// Null for a delete.
    private KeyIndex.@Nullable Place place;

    @Override
    public void placed(long fileId, int position) {
      place = new KeyIndex.Place(fileId, position);
    }
  }

  public Upserts(PinnedTable table, KeyIndex index) {
    this.table = table;
    this.index = index;
  }

  /// Deletes a key's row.
  ///
  /// @return for its new row, if there is one
  public RowFiles.Placement replace(int partition, ByteBuffer key) {
    var next = new Newest();
    if (newest.put(KeyIndex.keyOf(partition, key), next) instanceof Newest before) {
      replaced.add(before);
    } else {
      heapBytes += KEY_HEAP_BYTES;
    }
    heapBytes += ROW_HEAP_BYTES;
    return next;
  }

  public boolean isFull() {
    return heapBytes > HEAP_BYTES_MAX;
  }

  /// Changes the index only after the commit, so that a failure costs no rebuild.
  public void commit(String position, List<DataFile> added) {
    index.follow(table);
    List<ByteBuffer> keys = newest.keySet().stream().sorted().toList();
    Map<Long, IntStream.Builder> deleted = new HashMap<>();
    Consumer<KeyIndex.Place> delete =
        place ->
            deleted.computeIfAbsent(place.fileId(), _ -> IntStream.builder()).add(place.position());
    index.find(keys, delete);
    for (Newest each : replaced) {
      if (each.place != null) {
        delete.accept(each.place);
      }
    }
    Predicate<StoredFile> touched = file -> deleted.containsKey(file.id());
    List<StoredFile> files = deleted.isEmpty() ? new ArrayList<>() : table.files(touched);
    added.stream()
        .map(each -> new StoredFile(table.table(), each, List.of()))
        .filter(touched)
        .forEach(files::add);
    if (files.size() != deleted.size()) {
      index.delete();
      throw new ToolFailure(
          "the index of keys names a file that the table lacks, and will be rebuilt");
    }
    table.commit(
        position,
        transaction -> {
          RowDelta delta = transaction.newRowDelta();
          if (table.snapshotId() != -1) {
            delta.validateFromSnapshot(table.snapshotId());
          }
          added.forEach(delta::addRows);
          files.forEach(
              file -> delete(file, requireNonNull(deleted.get(file.id())).build(), delta));
          return delta;
        });
    index.beginChanges();
    keys.forEach(key -> index.put(key, requireNonNull(newest.get(key)).place));
    index.endChanges(table);
  }

  private void delete(StoredFile file, IntStream positions, RowDelta delta) {
    List<DeleteFile> merged =
        file.deletedCount() < FEW_DELETES || file.ownDeletes().size() >= DELETE_FILES_MAX
            ? file.ownDeletes()
            : List.of();
    BitSet rows = file.deletedBy(merged);
    positions.forEach(rows::set);
    merged.forEach(delta::removeDeletes);
    delta.addDeletes(WarehouseIo.call(() -> write(file.data(), rows)));
  }

  /// Readers find the data file by the bounds of the path, so these must not be truncated.
  private DeleteFile write(DataFile data, BitSet rows) throws IOException {
    PositionDeleteWriter<Object> writer =
        Parquet.writeDeletes(table.newFile("-deletes"))
            .withSpec(table.table().specs().get(data.specId()))
            .withPartition(data.partition())
            .setAll(RowFiles.PARQUET)
            .metricsConfig(MetricsConfig.forPositionDelete())
            .buildPositionWriter();
    try (writer) {
      PositionDelete<Object> delete = PositionDelete.create();
      rows.stream().forEach(row -> writer.write(delete.set(data.location(), row)));
    }
    return writer.toDeleteFile();
  }
}
