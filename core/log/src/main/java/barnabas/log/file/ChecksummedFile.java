package barnabas.log.file;

import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The framing of a small file that is written and verified as a whole:
///
/// ```
/// 0  magic    int32   what kind of file
/// 4  version  int32   of its content, 1 to 4
/// 8  length   int32   bytes of content
/// 12 content
///    crc      int32   CRC-32C of all before it
/// ```
///
/// The frame is the same in all versions, so a file of a later version can be distinguished from a
/// corrupt one. For use inside a disk task.
public final class ChecksummedFile {

  /// The version written by release 0.1.
  static final int FIRST_VERSION = 1;

  /// The current version. 2 added tagged fields, 3 producers' transactions, and 4 high watermarks
  /// in checkpoints.
  public static final int VERSION = 4;

  /// The suffix of a file that is still being written.
  public static final String UNFINISHED = ".unfinished";

  private static final int HEADER_BYTES = 12;
  private static final int TRAILER_BYTES = 4;
  private static final int BYTES_MAX = 1 << 30;

  private ChecksummedFile() {}

  /// Encodes the file's content.
  public interface Encoder {
    void encode(Writer out);
  }

  /// Decodes content of a supported version. May throw [MalformedMessageException] if the content
  /// is invalid.
  public interface Decoder<T> {
    /// @return null if the content is not the expected one
    @Nullable T decode(int version, Reader in);
  }

  /// The bytes of a whole file.
  public static ByteBuffer encode(int magic, int version, Encoder encoder) {
    return encode(new Writer(), magic, version, encoder);
  }

  /// The same with an empty writer.
  static ByteBuffer encode(Writer out, int magic, int version, Encoder encoder) {
    out.int32(magic);
    out.int32(version);
    int begin = out.beginFrame();
    encoder.encode(out);
    out.endFrame(begin);
    ByteBuffer covered = out.toBuffer();
    out.int32(crc(covered, covered.remaining()));
    return out.toBuffer();
  }

  /// Decodes a file; null if it is corrupt or of another kind.
  ///
  /// @param path used in error messages
  /// @throws UnknownFormatException if it is intact but has an unsupported version
  public static <T> @Nullable T decode(String path, int magic, ByteBuffer bytes, Decoder<T> decoder)
      throws UnknownFormatException {
    int covered = bytes.remaining() - TRAILER_BYTES;
    if (covered < HEADER_BYTES
        || bytes.getInt(0) != magic
        || bytes.getInt(8) != covered - HEADER_BYTES
        || bytes.getInt(covered) != crc(bytes, covered)) {
      return null;
    }
    int version = bytes.getInt(4);
    UnknownFormatException.check(path, version, FIRST_VERSION, VERSION);
    try {
      Reader in = new Reader(bytes.slice(HEADER_BYTES, covered - HEADER_BYTES));
      T content = decoder.decode(version, in);
      if (content != null) {
        in.end();
      }
      return content;
    } catch (MalformedMessageException _) {
      return null;
    }
  }

  /// Reads and decodes a file; null if it is missing or corrupt.
  public static <T> @Nullable T read(Folder folder, String path, int magic, Decoder<T> decoder)
      throws IOException {
    ByteBuffer bytes = read(folder, path);
    return bytes == null ? null : decode(path, magic, bytes, decoder);
  }

  /// Begins a list entry, and returns the argument for [#endEntry]. Since version 2, entries are
  /// length-prefixed.
  public static int beginEntry(int version, Writer out) {
    return version == FIRST_VERSION ? 0 : out.beginFrame();
  }

  /// Ends what [#beginEntry] began.
  public static void endEntry(int version, Writer out, int begin) {
    if (version != FIRST_VERSION) {
      out.endFrame(begin);
    }
  }

  /// Reads the next entry of a list.
  public static Reader entry(int version, Reader in) {
    return version == FIRST_VERSION ? in : new Reader(in.bytes(false));
  }

  /// The size of the frame at a position, according to its header; -1 if none fits there.
  static int sizeAt(ByteBuffer bytes, int at) {
    int space = bytes.limit() - at - HEADER_BYTES - TRAILER_BYTES;
    int content = space < 0 ? -1 : bytes.getInt(at + 8);
    return content < 0 || content > space ? -1 : HEADER_BYTES + content + TRAILER_BYTES;
  }

  /// Reads the tagged fields at the end of a file's content, or of one entry in the content. A
  /// later release can add fields there. Files of the first version have no tagged fields.
  public static List<UnknownTag> tags(int version, Reader in) {
    return version == FIRST_VERSION ? List.of() : in.unknownTags();
  }

  /// Writes the tagged fields, unless the file has the first version.
  public static void tags(int version, Writer out, List<UnknownTag> tags) {
    if (version != FIRST_VERSION) {
      out.unknownTags(tags);
    }
  }

  /// All bytes of a file, or null if there is no such file.
  public static @Nullable ByteBuffer read(Folder folder, String path) throws IOException {
    if (!folder.exists(path)) {
      return null;
    }
    DiskFile file = folder.open(path);
    try {
      long size = file.size();
      if (size > BYTES_MAX) {
        throw new IOException(path + " has " + size + " bytes, which exceeds the size limit");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      file.read(0, bytes);
      return bytes.flip();
    } finally {
      file.close();
    }
  }

  /// Writes a file under its own name and syncs it. Its name is durable once the folder is synced.
  public static void write(Folder folder, String path, ByteBuffer bytes) throws IOException {
    DiskFile file = folder.open(path);
    try {
      int size = bytes.remaining();
      file.write(0, bytes);
      if (file.size() != size) {
        file.resize(size);
      }
      file.sync();
    } finally {
      file.close();
    }
  }

  /// Atomically replaces a file: writes and syncs a temporary file, renames it, and syncs the
  /// folder.
  public static void replace(Folder folder, String parent, String name, ByteBuffer bytes)
      throws IOException {
    String path = parent.isEmpty() ? name : parent + "/" + name;
    write(folder, path + UNFINISHED, bytes);
    folder.rename(path + UNFINISHED, path);
    folder.sync(parent);
  }

  private static int crc(ByteBuffer bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, length));
    return (int) crc.getValue();
  }
}
