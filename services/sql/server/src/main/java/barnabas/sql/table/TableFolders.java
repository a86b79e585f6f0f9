package barnabas.sql.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.process.FileTrees;
import barnabas.sql.expression.Source;
import barnabas.sql.topic.TableStore;
import barnabas.sql.type.SqlRefusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of stored tables, with one folder for each definition of a table. It is a cache of
/// the topics, and is not touched until there is a table. Thread-safe.
public final class TableFolders implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableFolders.class);

  /// Raised with each change of the layout, or of the rows that records give.
  private static final int LAYOUT_VERSION = 1;

  private static final Duration UNUSED_MAX = Duration.ofDays(7);

  /// The disk is usually the broker's too, and a cache must not fill it.
  private static final long FREE_BYTES_MIN = 512 << 20;

  /// A table that has filled the disk is not loaded again for this long, unless space is freed.
  private static final Duration FULL_BACKOFF = Duration.ofMinutes(10);

  private static final long FREED_BYTES_MIN = 256 << 20;

  private static final int NAME_LENGTH_MAX = 40;
  private static final int DIGEST_BYTES = 16;

  private final Path directory;
  private final String release;
  private final long freeBytesMin;
  private final Set<Path> inUse = ConcurrentHashMap.newKeySet();
  private final Map<Path, Full> full = new ConcurrentHashMap<>();
  private @Nullable FileChannel lock;
  private volatile @Nullable RocksOptions options;
  private volatile boolean preloaded;
  private boolean closed;

  /// A load that has failed for lack of space.
  ///
  /// @param freeBytes the space that the table had, including its own files
  private record Full(long nanos, long freeBytes) {}

  /// @param release another release may decode records differently, so it gets other folders
  public TableFolders(Path directory, String release) {
    this(directory, release, FREE_BYTES_MIN);
  }

  TableFolders(Path directory, String release, long freeBytesMin) {
    this.directory = directory;
    this.release = release;
    this.freeBytesMin = freeBytesMin;
  }

  /// A table's store, not yet open. The table's previous store must be closed.
  ///
  /// @throws SqlRefusal if the table has recently filled the disk
  public synchronized TableStore store(Source table) {
    Path folder = folder(table);
    full.values().removeIf(each -> System.nanoTime() - each.nanos > FULL_BACKOFF.toNanos());
    if (full.get(folder) instanceof Full last
        && directory.toFile().getUsableSpace() < last.freeBytes + FREED_BYTES_MIN) {
      throw SqlRefusal.unavailable(
          "The table %s does not fit in sql.dir. Free disk space, or try again in %d minutes."
              .formatted(table.name(), FULL_BACKOFF.toMinutes()));
    }
    if (!inUse.add(folder)) {
      throw new IllegalStateException(folder + " is in use");
    }
    return new RocksTableStore(this, table.name(), folder);
  }

  /// Loads RocksDB in the background, so that a first query need not wait for that.
  public void preload() {
    if (!preloaded) {
      preloaded = true;
      Thread.ofPlatform().name("rocksdb").daemon().start(this::load);
    }
  }

  /// Deletes the folders that are not in use and belong to none of these tables, or have not been
  /// used for long.
  public void sweep(Collection<Source> tables) {
    if (!Files.isDirectory(directory)) {
      return;
    }
    Set<Path> wanted = tables.stream().map(this::folder).collect(Collectors.toSet());
    try (Stream<Path> files = Files.list(directory)) {
      for (Path folder : files.filter(Files::isDirectory).toList()) {
        sweep(folder, wanted.contains(folder));
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot delete unused tables in {}: {}", directory, e.toString());
    }
  }

  /// The native memory of all tables.
  public long memoryBytes() {
    if (options == null) {
      return 0;
    }
    synchronized (this) {
      return options instanceof RocksOptions shared ? shared.cache.getUsage() : 0;
    }
  }

  /// All stores must be closed.
  @Override
  public synchronized void close() {
    closed = true;
    if (options instanceof RocksOptions shared) {
      options = null;
      shared.close();
    }
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      LOG.warn("cannot unlock {}: {}", directory, e.toString());
    }
  }

  synchronized RocksOptions options() throws IOException {
    occupy();
    RocksOptions shared = options;
    if (shared == null) {
      shared = RocksOptions.load(directory);
      options = shared;
    }
    return shared;
  }

  void requireSpace(Path folder) throws IOException {
    long freeBytes = Files.getFileStore(directory).getUsableSpace();
    if (freeBytes < freeBytesMin) {
      try (Stream<Path> files = Files.list(folder)) {
        long ownBytes = files.mapToLong(file -> file.toFile().length()).sum();
        full.put(folder, new Full(System.nanoTime(), freeBytes + ownBytes));
      }
      throw new IOException("the disk has less than " + (freeBytesMin >> 20) + " MiB free");
    }
  }

  /// Ends the use of a folder, whose database is closed.
  void release(Path folder, boolean delete) {
    try {
      if (delete) {
        delete(folder);
      } else if (Files.exists(folder)) {
        Files.setLastModifiedTime(folder, FileTime.from(Instant.now()));
      }
    } catch (IOException e) {
      LOG.warn("cannot change the folder {}: {}", folder, e.toString());
    } finally {
      inUse.remove(folder);
    }
  }

  static void delete(Path folder) throws IOException {
    // What a kill leaves of the folder must not open.
    if (Files.isDirectory(folder)) {
      Files.deleteIfExists(folder.resolve("CURRENT"));
    }
    FileTrees.delete(folder);
  }

  private synchronized void load() {
    try {
      if (!closed) {
        options();
      }
    } catch (IOException e) {
      LOG.warn("cannot prepare {} for tables: {}", directory, e.getMessage());
    }
  }

  private synchronized void sweep(Path folder, boolean wanted) throws IOException {
    if (closed || inUse.contains(folder) || !Files.exists(folder)) {
      return;
    }
    Instant used = Files.getLastModifiedTime(folder).toInstant();
    if (!wanted || used.plus(UNUSED_MAX).isBefore(Instant.now())) {
      occupy();
      delete(folder);
      LOG.info(
          "deleted the stored table {}: {}",
          folder,
          wanted
              ? "no query has used it for " + UNUSED_MAX.toDays() + " days"
              : "its table was dropped or changed, or another release wrote it");
    }
  }

  /// Rows are users' data, so the directory is closed to other users of the machine.
  private void occupy() throws IOException {
    if (closed) {
      throw new IOException("the server is stopping");
    }
    Files.createDirectories(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    if (lock == null) {
      FileChannel file =
          FileChannel.open(
              directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      try {
        lock = file.tryLock() == null ? null : file;
      } finally {
        if (lock == null) {
          file.close();
        }
      }
      if (lock == null) {
        throw new IOException("another SQL server is using " + directory);
      }
    }
  }

  private Path folder(Source table) {
    String name = table.name().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
    byte[] digest = sha256(LAYOUT_VERSION + " " + release + " " + table);
    return directory.resolve(
        name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX))
            + "-"
            + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES));
  }

  private static byte[] sha256(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
