package barnabas.log.file;

import barnabas.wire.UnknownTag;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a log's folder says of its compaction: the file `compacted`. Without it the log is
/// compacted from its start again. For use inside a disk task.
public final class CompactedFile {

  public static final String NAME = "compacted";
  private static final int MAGIC = 0x42434d50;

  private CompactedFile() {}

  /// How far a log is compacted.
  ///
  /// @param generation that of the log's [LogMetadata] at that time; in another one it says nothing
  /// @param compactedTo records before it were compacted
  /// @param tombstonesGoMs when the first of the tombstones before `compactedTo` may go; the
  ///   largest time if there are none
  /// @param tags what a later release says besides
  public record Content(
      int generation, long compactedTo, long tombstonesGoMs, List<UnknownTag> tags) {

    public Content(int generation, long compactedTo, long tombstonesGoMs) {
      this(generation, compactedTo, tombstonesGoMs, List.of());
    }

    /// Of a log that was never compacted.
    public static Content nothing(int generation) {
      return new Content(generation, 0, Long.MAX_VALUE);
    }
  }

  /// What the file says of a generation of a log's facts.
  public static Content read(Folder folder, LogId log, int generation) throws IOException {
    Content found = read(folder, log);
    return found != null && found.generation() == generation ? found : Content.nothing(generation);
  }

  private static @Nullable Content read(Folder folder, LogId log) throws IOException {
    return WholeFile.read(
        folder,
        log.folderName() + "/" + NAME,
        MAGIC,
        (version, in) ->
            log.equals(LogId.read(in))
                ? new Content(in.int32(), in.int64(), in.int64(), WholeFile.tail(version, in))
                : null);
  }

  /// Refuses a file of a version that this release doesn't know: at the start, since compaction
  /// comes later.
  public static void checkVersion(Folder folder, LogId log) throws IOException {
    read(folder, log);
  }

  /// Puts it durably into the log's folder, and keeps the tags of what was there.
  public static void store(Folder folder, LogId log, Content content) throws IOException {
    Content before = read(folder, log);
    List<UnknownTag> tags = before == null ? content.tags : before.tags;
    Content kept =
        new Content(content.generation, content.compactedTo, content.tombstonesGoMs, tags);
    WholeFile.replace(folder, log.folderName(), NAME, encode(WholeFile.VERSION, log, kept));
  }

  static ByteBuffer encode(int version, LogId log, Content content) {
    return WholeFile.encode(
        MAGIC,
        version,
        out -> {
          log.write(out);
          out.int32(content.generation);
          out.int64(content.compactedTo);
          out.int64(content.tombstonesGoMs);
          WholeFile.tail(version, out, content.tags);
        });
  }
}
