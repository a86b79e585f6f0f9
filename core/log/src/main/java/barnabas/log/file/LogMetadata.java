package barnabas.log.file;

import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a log's folder says of it; drawn in docs/format/log.md. The file holds two copies, a block
/// apart, and is changed in place, one copy after the other: that takes no room on a full disk, and
/// one copy is whole at any time.
///
/// @param generation raised whenever the log is truncated; a checkpoint of another generation is
///   void
/// @param startOffset the first offset that may be read
/// @param journalFloor entries of earlier journal groups are void for this log
/// @param cut where the log began or was truncated last, or a later place before which segments may
///   have been written anew: synced up to there
/// @param tags what a later release says besides
public record LogMetadata(
    int generation, long startOffset, long journalFloor, RecoveryPoint cut, List<UnknownTag> tags) {

  private static final int MAGIC = 0x42464143;

  /// Where the second copy begins.
  private static final int SECOND_COPY = Folder.BLOCK_BYTES;

  /// The bytes of a file of the newest version: it never grows.
  private static final int FILE_BYTES = 2 * Folder.BLOCK_BYTES;

  public LogMetadata(int generation, long startOffset, long journalFloor, RecoveryPoint cut) {
    this(generation, startOffset, journalFloor, cut, List.of());
  }

  public LogMetadata withStartOffset(long offset) {
    return new LogMetadata(generation, offset, journalFloor, cut, tags);
  }

  /// These facts with a start that is at least the one that a checkpoint knows.
  public LogMetadata upTo(Checkpoint.@Nullable Entry known) {
    return known != null && known.generation() == generation && known.startOffset() > startOffset
        ? withStartOffset(known.startOffset())
        : this;
  }

  /// The facts of a log that was truncated to `point` now.
  public LogMetadata truncated(long floor, RecoveryPoint point) {
    return new LogMetadata(
        generation + 1, Math.min(startOffset, point.offset()), floor, point, tags);
  }

  /// Whether the log starts where a cut made a new segment begin.
  public boolean wasEmptied() {
    return generation > 0 && cut.equals(RecoveryPoint.start(startOffset));
  }

  /// The facts of a log whose segments may be written anew where they begin before an offset.
  public LogMetadata freedBefore(long offset) {
    return new LogMetadata(
        generation, startOffset, journalFloor, RecoveryPoint.start(offset), tags);
  }

  /// Facts as they were found.
  ///
  /// @param whole whether both copies say the same
  public record Stored(LogMetadata facts, boolean whole) {}

  /// The facts in the log's folder; null if they are missing or both copies damaged.
  public static @Nullable Stored read(Folder folder, LogId log) throws IOException {
    ByteBuffer bytes = WholeFile.read(folder, path(log));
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
    int size = WholeFile.sizeAt(bytes, at);
    return size < 0
        ? null
        : WholeFile.decode(
            path(log), MAGIC, bytes.slice(at, size), (version, in) -> decode(version, in, log));
  }

  private static @Nullable LogMetadata decode(int version, Reader in, LogId log) {
    if (!log.equals(LogId.read(in))) {
      return null;
    }
    return new LogMetadata(
        in.int32(), in.int64(), in.int64(), RecoveryPoint.read(in), WholeFile.tail(version, in));
  }

  private boolean isNewerThan(LogMetadata other) {
    if (generation != other.generation) {
      return generation > other.generation;
    }
    return startOffset != other.startOffset
        ? startOffset > other.startOffset
        : cut.offset() > other.cut.offset();
  }

  /// Puts the facts durably into the log's folder. A file that is there keeps its version: one of
  /// the first version has no room for the tail, and a full disk may have none either.
  public void store(Folder folder, LogId log) throws IOException {
    if (!folder.exists(path(log))) {
      ByteBuffer copy = encode(WholeFile.VERSION, log);
      ByteBuffer both = ByteBuffer.allocate(FILE_BYTES);
      both.put(0, copy, 0, copy.remaining()).put(SECOND_COPY, copy, 0, copy.remaining());
      WholeFile.replace(folder, log.folderName(), LogFiles.FACTS, both);
      return;
    }
    DiskFile file = folder.open(path(log));
    try {
      boolean roomy = file.size() >= FILE_BYTES;
      ByteBuffer copy = encode(roomy ? WholeFile.VERSION : WholeFile.FIRST_VERSION, log);
      file.write(0, copy.duplicate());
      file.sync();
      file.write(SECOND_COPY, copy);
      file.sync();
    } finally {
      file.close();
    }
  }

  private ByteBuffer encode(int version, LogId log) {
    return WholeFile.encode(MAGIC, version, out -> encode(version, out, log));
  }

  private void encode(int version, Writer out, LogId log) {
    log.write(out);
    out.int32(generation);
    out.int64(startOffset);
    out.int64(journalFloor);
    cut.write(out);
    WholeFile.tail(version, out, tags);
  }

  private static String path(LogId log) {
    return log.folderName() + "/" + LogFiles.FACTS;
  }

  // Spelled out: the first use of a record's own methods costs a JVM some 20 ms at start.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LogMetadata facts
        && generation == facts.generation
        && startOffset == facts.startOffset
        && journalFloor == facts.journalFloor
        && cut.equals(facts.cut)
        && tags.equals(facts.tags);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(startOffset) + generation;
  }
}
