package barnabas.host.config;

import barnabas.host.os.MemoryLimit;
import barnabas.log.journal.JournalSettings;
import barnabas.sockets.ProcessHeap;
import barnabas.world.Folder;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The sizes of a node that follow its machine or container, unless they are set. The launcher
/// chooses the heap and the direct memory; ADR 22 gives the reasons for all.
///
/// @param memoryBytes the memory of the machine, or the container's limit
/// @param requestBytes memory for large requests, over all loops; responses may use as much
/// @param replicationBytes the size up to which memory for replication follows that for requests
/// @param cacheBytes the write cache, over all loops and directories
/// @param journalBytes the size up to which each directory's journal grows on a nearly full disk
public record Sizes(
    long memoryBytes,
    long heapBytes,
    long requestBytes,
    long replicationBytes,
    long cacheBytes,
    long journalBytes) {

  /// The launcher's limit on direct memory, in MiB. Not set if the user chose the limit.
  private static final String DIRECT_PROPERTY = "barnabas.direct.mib";

  private static final long USUAL_DIRECT_BYTES = 512L << 20;

  private static final String CACHE_KEY = "log.cache.bytes";
  private static final String JOURNAL_KEY = "log.journal.bytes";

  private static final long SET_CACHE_BYTES_MIN = 1L << 20;
  private static final int CACHE_SHARE = 128;
  private static final long CACHE_BYTES_MIN = 16L << 20;
  private static final long CACHE_BYTES_MAX = 2L << 30;

  /// The loops divide the cache, and one with less than this gets no huge pages.
  private static final long CACHE_BYTES_PER_CORE = 8L << 20;

  private static final int CACHE_SHARE_FOR_CORES = 32;

  private static final int JOURNAL_DISK_SHARE = 16;

  /// The sizes for this process.
  public static Sizes of(ServerSettings settings) {
    return of(
        settings,
        new Machine(
            MemoryLimit.usableBytes(),
            ProcessHeap.BYTES,
            Long.getLong(DIRECT_PROPERTY, USUAL_DIRECT_BYTES >> 20) << 20,
            smallestDiskBytes(settings.directories()),
            Runtime.getRuntime().availableProcessors()));
  }

  static Sizes of(ServerSettings settings, Machine machine) {
    long requestBytes = settings.number("queued.max.request.bytes", -1);
    long cacheBytes = settings.number(CACHE_KEY, -1);
    return new Sizes(
        machine.memoryBytes(),
        machine.heapBytes(),
        requestBytes > 0 ? requestBytes : requestBytes(machine.directBytes()),
        requestBytes(machine.directBytes()) * 3 / 8,
        cacheBytes > 0 ? cacheBytes : cacheBytes(machine),
        journalBytes(settings, machine.diskBytes()));
  }

  /// Compares the sizes that are set with the machine.
  ///
  /// @throws StartRefused if the write cache is too small to be meant, or larger than the memory
  static void check(Map<String, String> given, List<Path> directories, List<String> warnings)
      throws StartRefused {
    long cacheBytes = Long.parseLong(given.getOrDefault(CACHE_KEY, "-1").strip());
    if (cacheBytes >= 0
        && (cacheBytes < SET_CACHE_BYTES_MIN || cacheBytes > MemoryLimit.usableBytes())) {
      throw StartRefused.of(
          CACHE_KEY,
          "%s is %d; it must be -1, or from %d bytes to the memory of %d bytes"
              .formatted(CACHE_KEY, cacheBytes, SET_CACHE_BYTES_MIN, MemoryLimit.usableBytes()));
    }
    String journal = given.get(JOURNAL_KEY);
    if (journal != null && Long.parseLong(journal.strip()) > smallestDiskBytes(directories)) {
      warnings.add(JOURNAL_KEY + " is larger than the disk, so the journal may fill the disk");
    }
  }

  /// The size of a new journal's first file.
  public int newJournalBytes() {
    return (int)
        Math.min(JournalSettings.DEFAULT.fileBytesMin(), (journalBytes / 2) & -Folder.SECTOR_BYTES);
  }

  /// One line for the start's output.
  public String description() {
    return "heap %d MiB, write cache %d MiB, requests %d MiB"
        .formatted(heapBytes >> 20, cacheBytes >> 20, requestBytes >> 20);
  }

  private static long cacheBytes(Machine machine) {
    long memoryBytes = machine.memoryBytes();
    long forCores =
        Math.min(machine.cores() * CACHE_BYTES_PER_CORE, memoryBytes / CACHE_SHARE_FOR_CORES);
    return Math.clamp(
        Math.max(memoryBytes / CACHE_SHARE, forCores), CACHE_BYTES_MIN, CACHE_BYTES_MAX);
  }

  /// Replication and one request of 100 MiB need the same direct memory on any machine, so a low
  /// limit leaves a smaller share for the other requests.
  private static long requestBytes(long directBytes) {
    return directBytes / (directBytes < USUAL_DIRECT_BYTES ? 8 : 4);
  }

  private static long journalBytes(ServerSettings settings, long diskBytes) {
    JournalSettings usual = JournalSettings.DEFAULT;
    long fitting =
        Math.clamp(diskBytes / JOURNAL_DISK_SHARE, usual.fileBytesMin(), usual.boundedBytesMax());
    long bytes = Math.max(4L * usual.groupBytesMax(), settings.number(JOURNAL_KEY, fitting));
    return bytes - bytes % Folder.SECTOR_BYTES;
  }

  /// A directory that does not exist yet will be on the file system of its nearest ancestor.
  ///
  /// @return `Long.MAX_VALUE` if no file system reports its size
  static long smallestDiskBytes(List<Path> directories) {
    long least = Long.MAX_VALUE;
    for (Path directory : directories) {
      File existing = new File(directory.toString()).getAbsoluteFile();
      while (!existing.exists() && existing.getParentFile() != null) {
        existing = existing.getParentFile();
      }
      long bytes = existing.getTotalSpace();
      least = bytes > 0 ? Math.min(least, bytes) : least;
    }
    return least;
  }

  /// The process's memory limits and disk size, in bytes, and its cores.
  ///
  /// @param diskBytes the size of the smallest file system that has a log directory
  record Machine(long memoryBytes, long heapBytes, long directBytes, long diskBytes, int cores) {}
}
