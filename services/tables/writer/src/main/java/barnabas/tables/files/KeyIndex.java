package barnabas.tables.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.Bytes;
import barnabas.process.FileTrees;
import barnabas.tables.columns.KafkaColumns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file and the position of each key's row, in RocksDB. It is a cache for one snapshot, and is
/// rebuilt from the table for any other. While the table is behind its topic, the index also has
/// the deleted keys, which are rebuilt from the topic. Owned by its table's writer.
public final class KeyIndex implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeyIndex.class);
  private static final int KEY_BYTES_MAX = 48;
  private static final int BATCH_KEYS = 20_000;
  private static final long MEMORY_BYTES = 64 << 20;

  /// The key of the snapshot. Without a write-ahead log, a crash loses only the newest writes. So
  /// it is deleted before changes, and written after them.
  private static final byte[] SNAPSHOT = {};

  /// Present while the index has all keys that were deleted since the table was at its topic's end.
  /// Their entries begin with this byte too.
  private static final byte[] DELETIONS = {2};

  private static final byte[] AFTER_DELETIONS = {3};

  private static @Nullable Shared shared;

  private final Path folder;
  private final List<Change> changes = new ArrayList<>();
  private @Nullable RocksDB database;

  /// The row of a key's newest record, with that record's partition and timestamp.
  ///
  /// @param position -1 if the record has deleted the row
  record Place(long fileId, int position, int partition, long micros) {
    private static final int BYTES = 2 * (Long.BYTES + Integer.BYTES);

    private static Place of(byte[] value) {
      var in = ByteBuffer.wrap(value);
      return new Place(in.getLong(), in.getInt(), in.getInt(), in.getLong());
    }

    boolean hasRow() {
      return position >= 0;
    }

    private byte[] bytes() {
      return ByteBuffer.allocate(BYTES)
          .putLong(fileId)
          .putInt(position)
          .putInt(partition)
          .putLong(micros)
          .array();
    }
  }

  private record Change(ByteBuffer key, @Nullable Place place) {}

  /// The native objects of all tables. One cache bounds their memory.
  private record Shared(Options options, WriteOptions writing) {}

  private interface Use<T> {
    T of(RocksDB open) throws RocksDBException, IOException;
  }

  public KeyIndex(Path folder) {
    this.folder = folder;
  }

  /// A long key is replaced by its SHA-256.
  public static ByteBuffer keyOf(ByteBuffer key) {
    boolean hashed = key.remaining() > KEY_BYTES_MAX;
    try {
      ByteBuffer stored =
          hashed
              ? ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(Bytes.copy(key)))
              : key.duplicate();
      return ByteBuffer.allocate(1 + stored.remaining())
          .put((byte) (hashed ? 1 : 0))
          .put(stored)
          .flip();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// Makes it the index of the table's current snapshot.
  ///
  /// @throws ToolFailure if a key has rows from several partitions, as up to release 0.5
  void follow(PinnedTable table) {
    if (use(open -> Arrays.equals(open.get(SNAPSHOT), version(table)))) {
      return;
    }
    delete();
    List<StoredFile> files = table.files(_ -> true);
    if (!files.isEmpty()) {
      LOG.info("indexing the keys of {}", table.table().name());
    }
    Map<ByteBuffer, Place> batch = new HashMap<>();
    for (StoredFile file : files) {
      file.requireReadable();
      long id = file.id();
      file.forEachRow(
          KafkaColumns.upToKey(table.table().schema()),
          (row, position) -> {
            if (KafkaColumns.key(row) instanceof ByteBuffer key) {
              Place place = placeOf(row, id, position);
              requireOnePartition(place, batch.put(keyOf(key), place));
            }
            if (batch.size() >= BATCH_KEYS) {
              addNew(batch);
            }
          });
    }
    addNew(batch);
    endChanges(table);
  }

  /// Visits the places of those keys that have a row.
  void find(Collection<ByteBuffer> keys, BiConsumer<ByteBuffer, Place> visitor) {
    // Java's multiGet would report a read error as a missing key.
    use(
        open -> {
          byte[] value = new byte[Place.BYTES];
          for (ByteBuffer key : keys) {
            if (open.get(key.array(), value) != RocksDB.NOT_FOUND) {
              visitor.accept(key, Place.of(value));
            }
          }
          return true;
        });
  }

  /// The place of a key's row, or else of its deletion; null if it has neither.
  @Nullable Place newest(ByteBuffer key, boolean hasDeletions) {
    return use(open -> {
          byte[] value = open.get(key.array());
          if (value == null && hasDeletions) {
            value = open.get(deletionOf(key).array());
          }
          return Optional.ofNullable(value).map(Place::of);
        })
        .orElse(null);
  }

  /// Takes effect at once. A row of the key outdates the deletion.
  void putDeletion(ByteBuffer key, Place place) {
    use(
        open -> {
          open.put(shared(folder).writing, deletionOf(key).array(), place.bytes());
          return true;
        });
  }

  boolean hasAllDeletions() {
    return use(open -> open.get(DELETIONS) != null);
  }

  void noteAllDeletions() {
    use(
        open -> {
          open.put(shared(folder).writing, DELETIONS, new byte[0]);
          return true;
        });
  }

  void removeDeletions() {
    use(
        open -> {
          open.deleteRange(shared(folder).writing, DELETIONS, AFTER_DELETIONS);
          return true;
        });
  }

  /// Visits all entries in the order of their keys' unsigned bytes.
  void forEach(BiConsumer<byte[], Place> visitor) {
    writeChanges();
    use(
        open -> {
          try (RocksIterator entries = open.newIterator()) {
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
              visitor.accept(entries.key(), Place.of(entries.value()));
            }
            entries.status();
          }
          return true;
        });
  }

  void beginChanges() {
    use(
        open -> {
          open.delete(shared(folder).writing, SNAPSHOT);
          return true;
        });
  }

  void put(StructLike row, long fileId, int position) {
    if (KafkaColumns.key(row) instanceof ByteBuffer key) {
      put(keyOf(key), placeOf(row, fileId, position));
    }
  }

  /// @param place null if the key has no row
  void put(ByteBuffer key, @Nullable Place place) {
    changes.add(new Change(key, place));
    if (changes.size() >= BATCH_KEYS) {
      writeChanges();
    }
  }

  /// It is now the index of the table's current snapshot.
  void endChanges(PinnedTable table) {
    writeChanges();
    use(
        open -> {
          open.put(shared(folder).writing, SNAPSHOT, version(table));
          return true;
        });
  }

  public void delete() {
    close();
    WarehouseIo.call(
        () -> {
          if (Files.exists(folder)) {
            FileTrees.delete(folder);
          }
          return true;
        });
  }

  @Override
  public void close() {
    changes.clear();
    if (database != null) {
      database.close();
      database = null;
    }
  }

  /// RocksDB inserts sorted keys faster.
  void writeChanges() {
    changes.sort(Comparator.comparing(Change::key));
    use(
        open -> {
          try (var batch = new WriteBatch()) {
            for (Change each : changes) {
              if (each.place == null) {
                batch.delete(each.key.array());
              } else {
                batch.put(each.key.array(), each.place.bytes());
              }
            }
            open.write(shared(folder).writing, batch);
          }
          return true;
        });
    changes.clear();
  }

  private void addNew(Map<ByteBuffer, Place> batch) {
    find(batch.keySet(), (key, earlier) -> requireOnePartition(earlier, batch.get(key)));
    batch.forEach(this::put);
    writeChanges();
    batch.clear();
  }

  private static ByteBuffer deletionOf(ByteBuffer key) {
    return ByteBuffer.allocate(1 + key.remaining()).put(DELETIONS).put(key.duplicate()).flip();
  }

  private static void requireOnePartition(Place one, @Nullable Place other) {
    if (other != null && one.partition != other.partition) {
      throw new ToolFailure(
          "a key has a row from partition %d and another from partition %d; 'tables rewrite' keeps the newest row of each key"
              .formatted(one.partition, other.partition));
    }
  }

  private static Place placeOf(StructLike row, long fileId, int position) {
    KafkaColumns.Source source = requireNonNull(KafkaColumns.source(row));
    return new Place(
        fileId, position, source.partition(), requireNonNullElse(source.micros(), -1L));
  }

  private <T> T use(Use<T> use) {
    try {
      if (database == null) {
        database = RocksDB.open(shared(Files.createDirectories(folder)).options, folder.toString());
      }
      return use.of(database);
    } catch (RocksDBException | IOException e) {
      delete();
      throw new ToolFailure(
          "the index of keys in " + folder + " will be rebuilt: " + e.getMessage());
    }
  }

  /// The first word stands for the layout of the entries.
  private static byte[] version(PinnedTable table) {
    return ("3 " + table.table().uuid() + " " + table.snapshotId()).getBytes(UTF_8);
  }

  /// @param folder takes the native library, unless that is on `java.library.path`
  private static synchronized Shared shared(Path folder) throws IOException {
    if (shared == null) {
      NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
      RocksDB.loadLibrary();
      var cache = new LRUCache(MEMORY_BYTES, 2);
      var files =
          new BlockBasedTableConfig()
              .setBlockCache(cache)
              .setCacheIndexAndFilterBlocks(true)
              .setIndexType(IndexType.kTwoLevelIndexSearch)
              .setPartitionFilters(true)
              .setFilterPolicy(new BloomFilter(10));
      shared =
          new Shared(
              new Options()
                  .setCreateIfMissing(true)
                  .setTableFormatConfig(files)
                  .setCompressionType(CompressionType.LZ4_COMPRESSION)
                  .setWriteBufferManager(new WriteBufferManager(MEMORY_BYTES / 2, cache))
                  .setWriteBufferSize(MEMORY_BYTES / 4)
                  .setArenaBlockSize(64 << 10)
                  .setMaxOpenFiles(256)
                  .setAllowFAllocate(false)
                  .setMaxManifestFileSize(4 << 20)
                  .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                  .setMaxLogFileSize(1 << 20)
                  .setKeepLogFileNum(2)
                  .setStatsDumpPeriodSec(0),
              new WriteOptions().setDisableWAL(true));
    }
    return shared;
  }
}
