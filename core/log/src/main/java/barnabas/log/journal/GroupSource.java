package barnabas.log.journal;

import barnabas.log.file.FrameHeader;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The stored groups as one sequence of bytes, whose positions are those in the groups' headers.
/// Owned by a replay.
interface GroupSource extends ReadableFile, AutoCloseable {
  /// The first position of the next file after the one with a position; -1 if there is none.
  long nextFile(long position);

  /// The file and byte of a position, for a message.
  String place(long position);

  /// The bytes after a frame's header, without padding.
  int storedBytes(FrameHeader header);

  /// A frame's bytes as they belong into the segment; null if they can't be decoded.
  @Nullable ByteBuffer decode(FrameHeader header, ByteBuffer stored) throws IOException;

  /// @param bytes the result of [#decode], or the stored bytes if they are damaged
  /// @param followsLoss whether the replay has passed over bytes that it could not read
  JournalFrame describe(
      long group,
      long position,
      FrameHeader header,
      ByteBuffer bytes,
      boolean isIntact,
      boolean followsLoss);

  @Override
  void close();
}
