package barnabas.sql.table;

import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/// The native objects that all tables share. One cache bounds their memory: it holds data, indexes
/// and filters, and is charged for the write buffers. Thread-safe.
final class RocksOptions implements AutoCloseable {
  private static final long MEMORY_BYTES =
      Math.max(16 << 20, Long.getLong("barnabas.sql.tables.memory.bytes", 128 << 20));

  private static final int CACHE_SHARD_BITS = 3;
  private static final double INDEX_SHARE = 0.25;
  private static final int FILTER_BITS_PER_KEY = 10;
  private static final int OPEN_FILES_MAX = 512;

  final LRUCache cache = new LRUCache(MEMORY_BYTES, CACHE_SHARD_BITS, false, INDEX_SHARE);
  private final WriteBufferManager buffers = new WriteBufferManager(MEMORY_BYTES / 2, cache);
  private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
  final Options database = database();

  /// The topic is the write-ahead log. A crash loses the write buffers, with their offsets.
  final WriteOptions writing = new WriteOptions().setDisableWAL(true);

  final FlushOptions flush = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);

  private RocksOptions() {}

  /// @param folder takes the native library, unless that is on `java.library.path`
  static RocksOptions load(Path folder) throws IOException {
    try {
      NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
    } catch (UnsatisfiedLinkError | RuntimeException e) {
      throw new IOException("cannot load RocksDB's native library: " + e.getMessage(), e);
    }
    RocksDB.loadLibrary();
    return new RocksOptions();
  }

  @Override
  public void close() {
    flush.close();
    writing.close();
    database.close();
    filter.close();
    buffers.close();
    cache.close();
  }

  private Options database() {
    return new Options()
        .setCreateIfMissing(true)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setFilterPolicy(filter))
        // The last level has nine tenths of the keys, and its filters would not fit the cache.
        .setOptimizeFiltersForHits(true)
        .setLevelCompactionDynamicLevelBytes(true)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setWriteBufferManager(buffers)
        .setWriteBufferSize(MEMORY_BYTES / 4)
        .setArenaBlockSize(64 << 10)
        .setMaxOpenFiles(OPEN_FILES_MAX)
        .setAllowFAllocate(false)
        .setMaxManifestFileSize(4 << 20)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(1 << 20)
        .setKeepLogFileNum(2)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }
}
