package barnabas.sql.flink;

import java.util.Collection;
import org.apache.flink.state.rocksdb.RocksDBOptionsFactory;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/// The RocksDB options that Flink's configuration cannot express. Flink instantiates this class by
/// reflection.
public final class SmallRocks implements RocksDBOptionsFactory {
  /// The manifest grows with each checkpoint and is copied into each, by default up to 1 GiB.
  private static final long MANIFEST_BYTES_MAX = 32 << 10;

  @Override
  public DBOptions createDBOptions(DBOptions options, Collection<AutoCloseable> handles) {
    return options.setMaxManifestFileSize(MANIFEST_BYTES_MAX).setAllowFAllocate(false);
  }

  @Override
  public ColumnFamilyOptions createColumnOptions(
      ColumnFamilyOptions options, Collection<AutoCloseable> handles) {
    return options;
  }
}
