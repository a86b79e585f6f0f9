package barnabas.quorum;

import barnabas.quorum.raft.EntryCodec;
import barnabas.quorum.raft.LogSnapshot;
import barnabas.quorum.raft.VoterSet;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A snapshot on disk, read whole.
///
/// ```
/// 0   magic     int64   "BARNMSNP"
/// 8   version   int32   2; in version 1 the first piece has voters in their first form
/// 12  index     int64   the last entry that it covers
/// 20  term      int64   that entry's term
/// 28  pieces            each: size int32, checksum int32 (CRC-32C of index, position, bytes), bytes
///     end       int32   -1
///     count     int32   pieces
///     checksum  int32   CRC-32C of index, position of the end, the header, and the count
/// ```
///
/// The first piece has the voters, the second the term again; the others are the state.
final class SnapshotFile {
  private static final long MAGIC = 0x4241524E4D534E50L;
  private static final int FIRST_VERSION = 1;
  private static final int VERSION = 2;
  private static final int HEADER_BYTES = 28;
  private static final int PIECE_HEADER_BYTES = 8;
  private static final int END_BYTES = 12;
  private static final int END = -1;

  private SnapshotFile() {}

  /// Writes and syncs a snapshot under a temporary name. It takes effect only with [#commit].
  static void prepare(Folder folder, LogSnapshot snapshot) throws IOException {
    write(folder, StoredFiles.snapshot(snapshot.index()) + StoredFiles.TEMPORARY, snapshot);
  }

  /// Writes and syncs a snapshot at any path.
  static void write(Folder folder, String path, LogSnapshot snapshot) throws IOException {
    List<ByteBuffer> pieces = new ArrayList<>();
    pieces.add(EntryCodec.encode(snapshot.voters()));
    pieces.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, snapshot.term()));
    pieces.addAll(snapshot.pieces());
    DiskFile file = folder.open(path);
    try {
      writePieces(file, snapshot.index(), snapshot.term(), pieces);
    } finally {
      file.close();
    }
  }

  /// Renames a prepared snapshot to its final name.
  static void commit(Folder folder, long index) throws IOException {
    String path = StoredFiles.snapshot(index);
    folder.rename(path + StoredFiles.TEMPORARY, path);
    folder.sync(StoredFiles.FOLDER);
  }

  private static void writePieces(DiskFile file, long index, long term, List<ByteBuffer> pieces)
      throws IOException {
    file.resize(0);
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putLong(MAGIC).putInt(VERSION).putLong(index).putLong(term).flip();
    file.write(0, header.duplicate());
    long position = HEADER_BYTES;
    int count = 0;
    for (ByteBuffer piece : pieces) {
      int size = piece.remaining();
      ByteBuffer framed = ByteBuffer.allocate(PIECE_HEADER_BYTES + size);
      framed.putInt(size).putInt(0).put(piece.duplicate()).flip();
      framed.putInt(4, pieceChecksum(framed, index, position, 0, size));
      file.write(position, framed);
      position += PIECE_HEADER_BYTES + size;
      count++;
    }
    ByteBuffer end = ByteBuffer.allocate(END_BYTES).putInt(END).putInt(count);
    end.putInt(endChecksum(header, index, position, count)).flip();
    file.write(position, end);
    file.sync();
  }

  /// Reads a snapshot.
  ///
  /// @throws DamagedException when any byte of it is not what was written
  /// @throws UnknownFormatException if it is intact but has an unsupported version
  static LogSnapshot read(Folder folder, String path) throws IOException {
    DiskFile file = folder.open(path);
    ByteBuffer bytes = StoredFiles.readAll(file);
    file.close();
    if (bytes.limit() < HEADER_BYTES + END_BYTES || bytes.getLong(0) != MAGIC) {
      throw damaged(path, 0);
    }
    long index = bytes.getLong(12);
    int version = bytes.getInt(8);
    if (isWhole(bytes, index)) {
      UnknownFormatException.check(path, version, FIRST_VERSION, VERSION);
    }
    List<ByteBuffer> pieces = new ArrayList<>();
    int position = HEADER_BYTES;
    while (bytes.limit() - position >= END_BYTES && bytes.getInt(position) != END) {
      int size = bytes.getInt(position);
      int checksum = bytes.getInt(position + 4);
      if (size < 0
          || size > bytes.limit() - position - PIECE_HEADER_BYTES
          || checksum != pieceChecksum(bytes, index, position, position, size)) {
        throw damaged(path, position);
      }
      pieces.add(bytes.slice(position + PIECE_HEADER_BYTES, size));
      position += PIECE_HEADER_BYTES + size;
    }
    if (bytes.limit() - position != END_BYTES
        || pieces.size() < 2
        || bytes.getInt(position + 4) != pieces.size()
        || bytes.getInt(position + 8) != endChecksum(bytes, index, position, pieces.size())) {
      throw damaged(path, position);
    }
    EntryCodec codec = version == FIRST_VERSION ? EntryCodec.FIRST : EntryCodec.NEWEST;
    try {
      VoterSet voters = codec.readVoterSet(new Reader(pieces.getFirst()));
      return new LogSnapshot(
          index, (int) bytes.getLong(20), voters, List.copyOf(pieces.subList(2, pieces.size())));
    } catch (MalformedMessageException e) {
      throw new DamagedException(path, e);
    }
  }

  /// Throws if the snapshot has an unsupported version.
  static void checkVersion(Folder folder, String path) throws IOException {
    DiskFile file = folder.open(path);
    try {
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      file.read(0, header);
      int version = header.getInt(8);
      if (header.hasRemaining() || (version >= FIRST_VERSION && version <= VERSION)) {
        return;
      }
      ByteBuffer bytes = StoredFiles.readAll(file);
      if (bytes.limit() >= HEADER_BYTES + END_BYTES && isWhole(bytes, bytes.getLong(12))) {
        UnknownFormatException.check(path, version, FIRST_VERSION, VERSION);
      }
    } finally {
      file.close();
    }
  }

  /// Whether the trailer matches the header, which identifies a snapshot of any version.
  private static boolean isWhole(ByteBuffer bytes, long index) {
    int end = bytes.limit() - END_BYTES;
    return bytes.getInt(end) == END
        && bytes.getInt(end + 8) == endChecksum(bytes, index, end, bytes.getInt(end + 4));
  }

  private static DamagedException damaged(String path, int position) {
    return new DamagedException(
        "%s: the metadata snapshot is damaged at byte %d; restore it from a backup"
            .formatted(path, position));
  }

  private static int pieceChecksum(ByteBuffer bytes, long index, long position, int at, int size) {
    int from = at + PIECE_HEADER_BYTES;
    return new Checksum(index, position)
        .add(bytes, at, at + 4)
        .add(bytes, from, from + size)
        .value();
  }

  private static int endChecksum(ByteBuffer header, long index, long position, int count) {
    ByteBuffer end = ByteBuffer.allocate(4).putInt(0, count);
    return new Checksum(index, position).add(header, 0, HEADER_BYTES).add(end, 0, 4).value();
  }
}
