package barnabas.log.file;

import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A log directory's checkpoint file of recovery points, and its clean-shutdown marker (see
/// docs/format/log.md). For use inside a disk task.
public final class Checkpoint {

  public static final String NAME = "checkpoint";
  static final String CLEAN_NAME = "clean-shutdown";

  private static final int MAGIC = 0x42434b32;
  private static final int CLEAN_MAGIC = 0x42434c4e;

  private static final int COMMITTED_SINCE = 4;
  private static final byte NOT_CLEAN = 0;
  static final byte CLEAN = 1;

  /// Not clean, and a checkpoint is durable.
  private static final byte CHECKPOINTED = 2;

  private Checkpoint() {}

  /// The checkpointed state of one log.
  ///
  /// @param generation the generation of the log's [LogMetadata] at that time
  /// @param startOffset the first readable offset
  /// @param durableEnd everything before it is synced. Equals the point's offset, or exceeds it if
  ///   recovery stored only the log's end
  /// @param hasProducers whether there is a producer snapshot at the point's offset; if not, the
  ///   producer state was empty there
  /// @param committedOffset an earlier high watermark; 0 for an unreplicated log
  /// @param lastEpoch a leader epoch that the file `epochs` has, unless it is an older copy; or
  ///   [EpochHistory#NONE]
  /// @param purgedOffset an earlier content of the log's [PurgedFile], or 0. Without this second
  ///   source, a log that has lost that file would look as if it still had all its tombstones
  /// @param tags tagged fields written by a later release
  public record Entry(
      int generation,
      long startOffset,
      RecoveryPoint point,
      long durableEnd,
      boolean hasProducers,
      long committedOffset,
      int lastEpoch,
      long purgedOffset,
      List<UnknownTag> tags) {
    private static final int LAST_EPOCH_TAG = 0;
    private static final int PURGED_OFFSET_TAG = 1;

    public Entry(int generation, long startOffset, RecoveryPoint point, boolean hasProducers) {
      this(
          generation,
          startOffset,
          point,
          point.offset(),
          hasProducers,
          0,
          EpochHistory.NONE,
          0,
          List.of());
    }

    public Entry at(RecoveryPoint other, boolean producersThere) {
      return new Entry(
          generation,
          startOffset,
          other,
          other.offset(),
          producersThere,
          committedOffset,
          lastEpoch,
          purgedOffset,
          tags);
    }

    public Entry withDurableEnd(long offset) {
      return new Entry(
          generation,
          startOffset,
          point,
          offset,
          hasProducers,
          committedOffset,
          lastEpoch,
          purgedOffset,
          tags);
    }

    public Entry withStartOffset(long offset) {
      return new Entry(
          generation,
          offset,
          point,
          durableEnd,
          hasProducers,
          committedOffset,
          lastEpoch,
          purgedOffset,
          tags);
    }

    public Entry withCommittedOffset(long offset) {
      return new Entry(
          generation,
          startOffset,
          point,
          durableEnd,
          hasProducers,
          offset,
          lastEpoch,
          purgedOffset,
          tags);
    }

    public Entry withLastEpoch(int epoch) {
      return new Entry(
          generation,
          startOffset,
          point,
          durableEnd,
          hasProducers,
          committedOffset,
          epoch,
          purgedOffset,
          tags);
    }

    public Entry withTags(List<UnknownTag> others) {
      return new Entry(
          generation,
          startOffset,
          point,
          durableEnd,
          hasProducers,
          committedOffset,
          lastEpoch,
          purgedOffset,
          others);
    }

    public Entry withPurgedOffset(long offset) {
      return new Entry(
          generation,
          startOffset,
          point,
          durableEnd,
          hasProducers,
          committedOffset,
          lastEpoch,
          offset,
          tags);
    }

    /// A copy with an expired generation, which recovery ignores.
    public Entry voided() {
      return new Entry(
          generation - 1,
          startOffset,
          point,
          durableEnd,
          hasProducers,
          committedOffset,
          lastEpoch,
          purgedOffset,
          tags);
    }

    /// Whether this metadata was already durable when the entry was made.
    public boolean agreesWith(LogMetadata facts) {
      return generation == facts.generation() && startOffset == facts.startOffset();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Entry entry
          && generation == entry.generation
          && startOffset == entry.startOffset
          && durableEnd == entry.durableEnd
          && hasProducers == entry.hasProducers
          && committedOffset == entry.committedOffset
          && lastEpoch == entry.lastEpoch
          && purgedOffset == entry.purgedOffset
          && point.equals(entry.point)
          && tags.equals(entry.tags);
    }

    @Override
    public int hashCode() {
      return 31 * point.hashCode() + generation;
    }

    static Entry read(int version, Reader in) {
      int generation = in.int32();
      long startOffset = in.int64();
      RecoveryPoint point = RecoveryPoint.read(in);
      long durableEnd = in.int64();
      boolean hasProducers = in.bool();
      long committedOffset = version >= COMMITTED_SINCE ? in.int64() : 0;
      List<UnknownTag> tags = ChecksummedFile.tags(version, in);
      return new Entry(
          generation,
          startOffset,
          point,
          durableEnd,
          hasProducers,
          committedOffset,
          Tags.find(tags, LAST_EPOCH_TAG) instanceof Reader tag ? tag.int32() : EpochHistory.NONE,
          Tags.find(tags, PURGED_OFFSET_TAG) instanceof Reader tag ? tag.int64() : 0,
          Tags.without(Tags.without(tags, LAST_EPOCH_TAG), PURGED_OFFSET_TAG));
    }

    void write(int version, Writer out) {
      out.int32(generation);
      out.int64(startOffset);
      point.write(out);
      out.int64(durableEnd);
      out.bool(hasProducers);
      if (version >= COMMITTED_SINCE) {
        out.int64(committedOffset);
      }
      List<UnknownTag> all = tags;
      if (lastEpoch != EpochHistory.NONE) {
        all = Tags.with(all, LAST_EPOCH_TAG, ByteBuffer.allocate(4).putInt(0, lastEpoch));
      }
      if (purgedOffset > 0) {
        all = Tags.with(all, PURGED_OFFSET_TAG, ByteBuffer.allocate(8).putLong(0, purgedOffset));
      }
      ChecksummedFile.tags(version, out, all);
    }
  }

  static void store(Folder folder, Map<LogId, Entry> entries) throws IOException {
    ChecksummedFile.replace(folder, "", NAME, encode(ChecksummedFile.VERSION, entries));
    if (state(folder) == NOT_CLEAN) {
      mark(folder, CHECKPOINTED);
    }
  }

  /// Whether the directory has had a checkpoint, even if the checkpoint's file is now gone.
  public static boolean wasStored(Folder folder) throws IOException {
    return state(folder) == CHECKPOINTED || folder.exists(NAME);
  }

  /// The entries; null if there is no checkpoint or it is damaged, in which case all is scanned.
  public static @Nullable Map<LogId, Entry> read(Folder folder) throws IOException {
    return ChecksummedFile.read(folder, NAME, MAGIC, Checkpoint::decode);
  }

  /// Throws if the checkpoint or the clean-shutdown marker has an unsupported version.
  public static void checkVersions(Folder folder) throws IOException {
    ChecksummedFile.<Entry>read(folder, NAME, MAGIC, (_, _) -> null);
    CleanMark.read(folder);
  }

  static ByteBuffer encode(int version, Map<LogId, Entry> entries) {
    return ChecksummedFile.encode(
        MAGIC,
        version,
        out ->
            entries.forEach(
                (log, entry) -> {
                  int begin = ChecksummedFile.beginEntry(version, out);
                  log.write(out);
                  entry.write(version, out);
                  ChecksummedFile.endEntry(version, out, begin);
                }));
  }

  private static Map<LogId, Entry> decode(int version, Reader in) {
    Map<LogId, Entry> entries = new TreeMap<>();
    while (in.remaining() > 0) {
      Reader each = ChecksummedFile.entry(version, in);
      LogId log = LogId.read(each);
      entries.put(log, Entry.read(version, each));
    }
    return entries;
  }

  /// Writes the clean-shutdown marker, once everything is checkpointed and synced.
  public static void markClean(Folder folder) throws IOException {
    mark(folder, CLEAN);
  }

  /// Durably clears the clean-shutdown marker, so that it cannot apply to a later crash. The update
  /// is in place and needs no free space.
  public static void removeCleanMark(Folder folder) throws IOException {
    byte state = state(folder);
    boolean checkpointed = state == CHECKPOINTED || folder.exists(NAME);
    if (checkpointed && state == NOT_CLEAN) {
      // The first checkpoint's name may not be durable yet.
      folder.sync("");
    }
    mark(folder, checkpointed ? CHECKPOINTED : NOT_CLEAN);
  }

  /// Whether the last shutdown was clean. Leaves the marker unchanged.
  public static boolean hasCleanMark(Folder folder) throws IOException {
    return state(folder) == CLEAN;
  }

  private static byte state(Folder folder) throws IOException {
    CleanMark mark = CleanMark.read(folder);
    return mark == null ? NOT_CLEAN : mark.state;
  }

  /// A mark that is changed in place keeps its version, and with it its length.
  private static void mark(Folder folder, byte state) throws IOException {
    CleanMark before = CleanMark.read(folder);
    CleanMark mark =
        before == null
            ? new CleanMark(ChecksummedFile.VERSION, state, List.of())
            : new CleanMark(before.version, state, before.tags);
    mark.store(folder);
  }

  /// The content of the clean-shutdown marker.
  ///
  /// @param tags tagged fields written by a later release
  record CleanMark(int version, byte state, List<UnknownTag> tags) {

    static @Nullable CleanMark read(Folder folder) throws IOException {
      return ChecksummedFile.read(
          folder,
          CLEAN_NAME,
          CLEAN_MAGIC,
          (version, in) -> new CleanMark(version, in.int8(), ChecksummedFile.tags(version, in)));
    }

    void store(Folder folder) throws IOException {
      ByteBuffer bytes =
          ChecksummedFile.encode(
              CLEAN_MAGIC,
              version,
              out -> {
                out.int8(state);
                ChecksummedFile.tags(version, out, tags);
              });
      if (folder.exists(CLEAN_NAME)) {
        ChecksummedFile.write(folder, CLEAN_NAME, bytes);
      } else {
        ChecksummedFile.replace(folder, "", CLEAN_NAME, bytes);
      }
    }
  }
}
