package barnabas.log.file;

import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log's persistent metadata, stored in the file `facts` (see docs/format/log.md). The file holds
/// two copies, one sector of 4 KiB apart, which are updated in place one after the other. An update
/// therefore needs no free space, and one copy is always intact.
///
/// @param generation incremented on each truncation; a checkpoint entry of another generation is
///   invalid
/// @param startOffset the first readable offset
/// @param journalFloor entries of earlier journal groups are ignored for this log
/// @param cut the point at which the log began or was last truncated. Compaction moves the cut
///   forward before it rewrites earlier segments. The log is synced up to the cut
/// @param hasDeletedProducers whether batches before the start offset have left producer state.
///   This distinguishes a lost or unwritten `deleted-producers` from a log that needs none
/// @param tags tagged fields written by a later release
public record LogMetadata(
    int generation,
    long startOffset,
    long journalFloor,
    RecoveryPoint cut,
    boolean hasDeletedProducers,
    List<UnknownTag> tags) {

  private static final int MAGIC = 0x42464143;

  private static final int DELETED_PRODUCERS_TAG = 0;

  /// Where the second copy begins.
  private static final int SECOND_COPY = Folder.SECTOR_BYTES;

  /// The bytes of a file of the newest version: it never grows.
  private static final int FILE_BYTES = 2 * Folder.SECTOR_BYTES;

  public LogMetadata(int generation, long startOffset, long journalFloor, RecoveryPoint cut) {
    this(generation, startOffset, journalFloor, cut, false, List.of());
  }

  public LogMetadata withStartOffset(long offset) {
    return new LogMetadata(generation, offset, journalFloor, cut, hasDeletedProducers, tags);
  }

  public LogMetadata withDeletedProducers(boolean present) {
    return new LogMetadata(generation, startOffset, journalFloor, cut, present, tags);
  }

  /// Whether an entry's recovery point still names the same bytes: no truncation came after the
  /// entry, and the point's segment is not before the cut, where compaction rewrites segments.
  public boolean admits(Checkpoint.Entry entry) {
    return entry.generation() == generation && entry.point().segmentBase() >= cut.segmentBase();
  }

  /// The metadata after a truncation to `point`.
  public LogMetadata truncated(long floor, RecoveryPoint point) {
    return new LogMetadata(
        generation + 1,
        Math.min(startOffset, point.offset()),
        floor,
        point,
        hasDeletedProducers,
        tags);
  }

  /// Whether the last cut left the log empty, with a new segment at its start offset.
  public boolean wasEmptied() {
    return generation > 0 && cut.equals(RecoveryPoint.start(startOffset));
  }

  /// A copy that allows the segments that start before an offset to be rewritten.
  public LogMetadata freedBefore(long offset) {
    return new LogMetadata(
        generation,
        startOffset,
        journalFloor,
        RecoveryPoint.start(offset),
        hasDeletedProducers,
        tags);
  }

  /// The metadata as read from disk.
  ///
  /// @param whole whether both copies are intact and equal
  public record Stored(LogMetadata facts, boolean whole) {}

  /// Reads a log's metadata; null if the file is missing or both copies are corrupt.
  public static @Nullable Stored read(Folder folder, LogId log) throws IOException {
    ByteBuffer bytes = ChecksummedFile.read(folder, path(log));
    if (bytes == null) {
      return null;
    }
    LogMetadata first = copy(bytes, 0, log);
    LogMetadata second = copy(bytes, SECOND_COPY, log);
    if (first == null || second == null) {
      LogMetadata left = first == null ? second : first;
      return left == null ? null : new Stored(left, false);
    }
    return first.equals(second)
        ? new Stored(first, true)
        : new Stored(first.isNewerThan(second) ? first : second, false);
  }

  private static @Nullable LogMetadata copy(ByteBuffer bytes, int at, LogId log)
      throws IOException {
    int size = ChecksummedFile.sizeAt(bytes, at);
    return size < 0
        ? null
        : ChecksummedFile.decode(
            path(log), MAGIC, bytes.slice(at, size), (version, in) -> decode(version, in, log));
  }

  private static @Nullable LogMetadata decode(int version, Reader in, LogId log) {
    if (!log.equals(LogId.read(in))) {
      return null;
    }
    int generation = in.int32();
    long startOffset = in.int64();
    long journalFloor = in.int64();
    RecoveryPoint cut = RecoveryPoint.read(in);
    List<UnknownTag> tags = ChecksummedFile.tags(version, in);
    boolean tagged = Tags.find(tags, DELETED_PRODUCERS_TAG) != null;
    List<UnknownTag> others = Tags.without(tags, DELETED_PRODUCERS_TAG);
    return new LogMetadata(generation, startOffset, journalFloor, cut, tagged, others);
  }

  private boolean isNewerThan(LogMetadata other) {
    if (generation != other.generation) {
      return generation > other.generation;
    }
    return startOffset != other.startOffset
        ? startOffset > other.startOffset
        : cut.offset() > other.cut.offset();
  }

  /// Durably stores the metadata. A version 1 file has no space for tags. It grows if there are
  /// any, but keeps its version on a full disk.
  public void store(Folder folder, LogId log) throws IOException {
    if (!folder.exists(path(log))) {
      ChecksummedFile.replace(folder, log.folderName(), LogFiles.METADATA, newFile(log));
      return;
    }
    DiskFile file = folder.open(path(log));
    try {
      boolean roomy = file.size() >= FILE_BYTES || (hasDeletedProducers && grow(file));
      ByteBuffer copy =
          encode(roomy ? ChecksummedFile.VERSION : ChecksummedFile.FIRST_VERSION, log);
      file.write(0, copy.duplicate());
      file.sync();
      file.write(SECOND_COPY, copy);
      file.sync();
    } finally {
      file.close();
    }
  }

  /// Rewrites and syncs the `facts` files of several logs with their present content, and syncs the
  /// logs' folders. As in [#store], one copy is synced before the other is written, but all logs
  /// share the syncs.
  public static void confirm(Folder folder, List<LogId> logs) throws IOException {
    SharedSync syncs = folder.shareSyncs(logs.size());
    folder.forEach(logs, log -> writeAgain(folder, log, 0, syncs));
    syncs.finish(List.of());
    folder.forEach(logs, log -> writeAgain(folder, log, SECOND_COPY, syncs));
    syncs.finish(logs.stream().map(LogId::folderName).toList());
  }

  private static void writeAgain(Folder folder, LogId log, int copyAt, SharedSync syncs)
      throws IOException {
    DiskFile file = folder.open(path(log));
    try {
      LogTasks.writeAgain(file, copyAt, (int) Math.min(file.size(), copyAt + SECOND_COPY));
      syncs.add(file);
    } finally {
      file.close();
    }
  }

  /// Returns false if the disk is full.
  private static boolean grow(DiskFile file) throws IOException {
    try {
      file.resize(FILE_BYTES);
      return true;
    } catch (IOException cause) {
      return LogTasks.full(cause);
    }
  }

  /// The bytes of a new file with both copies.
  public ByteBuffer newFile(LogId log) {
    ByteBuffer copy = encode(ChecksummedFile.VERSION, log);
    return ByteBuffer.allocate(FILE_BYTES)
        .put(0, copy, 0, copy.remaining())
        .put(SECOND_COPY, copy, 0, copy.remaining());
  }

  private ByteBuffer encode(int version, LogId log) {
    return ChecksummedFile.encode(MAGIC, version, out -> encode(version, out, log));
  }

  private void encode(int version, Writer out, LogId log) {
    log.write(out);
    out.int32(generation);
    out.int64(startOffset);
    out.int64(journalFloor);
    cut.write(out);
    ChecksummedFile.tags(
        version,
        out,
        hasDeletedProducers ? Tags.with(tags, DELETED_PRODUCERS_TAG, Reader.NO_BYTES) : tags);
  }

  public static String path(LogId log) {
    return log.folderName() + "/" + LogFiles.METADATA;
  }

  // Handwritten, because the first use of a record's generated methods adds about 20 ms to startup.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LogMetadata facts
        && generation == facts.generation
        && startOffset == facts.startOffset
        && journalFloor == facts.journalFloor
        && cut.equals(facts.cut)
        && hasDeletedProducers == facts.hasDeletedProducers
        && tags.equals(facts.tags);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(startOffset) + generation;
  }
}
