package barnabas.log.file;

import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The file that stores a log's leader epochs (see docs/format/log.md). For use inside a disk task.
public final class EpochFile {

  private static final int MAGIC = 0x42455043;

  private EpochFile() {}

  /// The content of the file.
  ///
  /// @param generation the generation of the log's [LogMetadata] when it was written
  /// @param upTo the entries cover the records before this offset
  /// @param tags tagged fields written by a later release
  public record Content(
      int generation, long upTo, List<EpochHistory.Entry> entries, List<UnknownTag> tags) {

    public Content(int generation, long upTo, List<EpochHistory.Entry> entries) {
      this(generation, upTo, entries, List.of());
    }

    /// The offset up to which the entries are valid for a log with this metadata; 0 if they are not
    /// valid.
    public long validUpTo(LogMetadata facts) {
      if (generation == facts.generation()) {
        return upTo;
      }
      return generation == facts.generation() - 1 ? Math.min(upTo, facts.cut().offset()) : 0;
    }
  }

  /// Replaces the file, preserving its tagged fields.
  static void store(Folder folder, LogId log, Content content) throws IOException {
    Content before = read(folder, log);
    Content kept =
        before == null
            ? content
            : new Content(content.generation, content.upTo, content.entries, before.tags);
    ChecksummedFile.replace(
        folder, log.folderName(), LogFiles.EPOCHS, encode(ChecksummedFile.VERSION, kept));
  }

  static ByteBuffer encode(int version, Content content) {
    return ChecksummedFile.encode(MAGIC, version, out -> write(version, out, content));
  }

  /// Reads the file; null if it is missing or corrupt.
  public static @Nullable Content read(Folder folder, LogId log) throws IOException {
    return ChecksummedFile.read(
        folder, log.folderName() + "/" + LogFiles.EPOCHS, MAGIC, EpochFile::decode);
  }

  private static void write(int version, Writer out, Content content) {
    out.int32(content.generation);
    out.int64(content.upTo);
    if (version != ChecksummedFile.FIRST_VERSION) {
      out.int32(content.entries.size());
    }
    for (EpochHistory.Entry entry : content.entries) {
      out.int32(entry.epoch());
      out.int64(entry.startOffset());
    }
    ChecksummedFile.tags(version, out, content.tags);
  }

  /// In the first version the entries extend to the end.
  private static Content decode(int version, Reader in) {
    int generation = in.int32();
    long upTo = in.int64();
    int left = version == ChecksummedFile.FIRST_VERSION ? Integer.MAX_VALUE : in.int32();
    List<EpochHistory.Entry> entries = new ArrayList<>();
    while (left > 0 && in.remaining() > 0) {
      entries.add(new EpochHistory.Entry(in.int32(), in.int64()));
      left--;
    }
    return new Content(generation, upTo, entries, ChecksummedFile.tags(version, in));
  }
}
