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

/// The keys that one commit changes. Their earlier rows get position deletes, which all readers
/// understand.
///
/// Within a partition, a key's last record is its newest. A key moves to another partition when the
/// topic grows, and the later timestamp then decides. Owned by one thread.
public final class Upserts {
  private static final long HEAP_BYTES_MAX = 48 << 20;
  private static final int KEY_HEAP_BYTES = 176;
  private static final int ROW_HEAP_BYTES = 88;

  /// A data file's deletes are merged into one file if they are few, or in this many files.
  private static final int DELETE_FILES_MAX = 3;

  private static final int FEW_DELETES = 10_000;

  private final PinnedTable table;
  private final KeyIndex index;
  private final Map<ByteBuffer, Newest> newest = new HashMap<>();
  private final List<Newest> replaced = new ArrayList<>();
  private final boolean followsEnd;
  private final Runnable onUnknownOrder;
  private long heapBytes;

  /// Takes a record that has deleted its key's row, unless the key has a row now.
  public interface Deletion {
    void add(int partition, long micros, ByteBuffer key);
  }

  /// A key's newest record.
  private static final class Newest implements RowFiles.Placement {
    private KeyIndex.Place place;

    Newest(int partition, long micros) {
      place = new KeyIndex.Place(0, -1, partition, micros);
    }

    @Override
    public void placed(long fileId, int position) {
      place = new KeyIndex.Place(fileId, position, place.partition(), place.micros());
    }
  }

  /// @param followsEnd whether the table has read the whole topic before, so that all records have
  ///   arrived after those of its rows
  /// @param onUnknownOrder runs if a key's records in two partitions have equal timestamps, or the
  ///   one that arrived later has the older timestamp
  public Upserts(PinnedTable table, KeyIndex index, boolean followsEnd, Runnable onUnknownOrder) {
    this.table = table;
    this.index = index;
    this.followsEnd = followsEnd;
    this.onUnknownOrder = onUnknownOrder;
  }

  /// Of two records of a key in different partitions, whether the first is the newer one.
  public static boolean isNewer(int partition, long micros, int otherPartition, long otherMicros) {
    return micros == otherMicros ? partition > otherPartition : micros > otherMicros;
  }

  /// Deletes a key's row, unless that is from a newer record.
  ///
  /// @return for the record's row, if there is one
  public RowFiles.Placement replace(int partition, long micros, ByteBuffer key) {
    var next = new Newest(partition, micros);
    ByteBuffer indexed = KeyIndex.keyOf(key);
    Newest before = newest.putIfAbsent(indexed, next);
    if (before == null) {
      heapBytes += KEY_HEAP_BYTES;
    } else if (replaces(next.place, before.place, false)) {
      newest.put(indexed, next);
      replaced.add(before);
    } else {
      replaced.add(next);
    }
    heapBytes += ROW_HEAP_BYTES;
    return next;
  }

  public boolean isFull() {
    return heapBytes > HEAP_BYTES_MAX;
  }

  /// Gives the index the keys that the table has deleted since it was at its topic's end, unless
  /// the index has them. No row tells of these keys.
  ///
  /// @param replay reads those records again
  public void recallDeletions(Consumer<Deletion> replay) {
    index.follow(table);
    if (!index.hasAllDeletions()) {
      replay.accept(
          (partition, micros, key) -> {
            ByteBuffer indexed = KeyIndex.keyOf(key);
            KeyIndex.Place known = index.newest(indexed, true);
            if (known == null
                || (!known.hasRow()
                    && (known.partition() == partition
                        || isNewer(partition, micros, known.partition(), known.micros())))) {
              index.putDeletion(indexed, new KeyIndex.Place(0, -1, partition, micros));
            }
          });
      index.noteAllDeletions();
    }
  }

  /// Changes the index only after the commit, so that a failure costs no rebuild.
  ///
  /// @param isAtEnd false if an older record of a deleted key may still follow, so that the index
  ///   must keep the deletion
  public void commit(String position, List<DataFile> added, boolean isAtEnd) {
    index.follow(table);
    List<ByteBuffer> keys = newest.keySet().stream().sorted().toList();
    Map<Long, IntStream.Builder> deleted = new HashMap<>();
    Consumer<KeyIndex.Place> delete =
        place -> {
          if (place.hasRow()) {
            deleted.computeIfAbsent(place.fileId(), _ -> IntStream.builder()).add(place.position());
          }
        };
    boolean hadDeletions = index.hasAllDeletions();
    for (ByteBuffer key : keys) {
      if (index.newest(key, hadDeletions) instanceof KeyIndex.Place stored) {
        Newest next = requireNonNull(newest.get(key));
        if (replaces(next.place, stored, followsEnd)) {
          delete.accept(stored);
        } else {
          delete.accept(next.place);
          next.place = stored;
        }
      }
    }
    replaced.forEach(each -> delete.accept(each.place));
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
    updateIndex(keys, hadDeletions, isAtEnd);
  }

  private void updateIndex(List<ByteBuffer> keys, boolean hadDeletions, boolean isAtEnd) {
    index.beginChanges();
    for (ByteBuffer key : keys) {
      KeyIndex.Place place = requireNonNull(newest.get(key)).place;
      index.put(key, place.hasRow() ? place : null);
      if (!place.hasRow() && !isAtEnd) {
        index.putDeletion(key, place);
      }
    }
    if (!isAtEnd) {
      index.noteAllDeletions();
    } else if (hadDeletions) {
      index.removeDeletions();
    }
    index.endChanges(table);
  }

  private boolean replaces(KeyIndex.Place next, KeyIndex.Place before, boolean hasArrivedLater) {
    if (next.partition() == before.partition()) {
      return true;
    } else if (next.micros() == before.micros()
        || (hasArrivedLater && next.micros() < before.micros())) {
      onUnknownOrder.run();
    }
    return isNewer(next.partition(), next.micros(), before.partition(), before.micros());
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
