package barnabas.sockets;

import barnabas.world.DiskFile;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;

/// A file whose slices can go from the system's page cache to a socket without a copy in this
/// process. Slices of other files are read like memory.
public interface SendableFile extends DiskFile {

  /// Whether these bytes are probably in the page cache, so that sending them does not block.
  boolean isWarm(long position, int size);

  /// If these bytes come from the disk, starts to read those after them into the page cache. The
  /// receiver is likely to ask for them next.
  void readAheadOf(long position, int size);

  /// Sends as many of these bytes as the socket accepts, and returns their number.
  long transferTo(long position, int size, WritableByteChannel target) throws IOException;

  /// Reads bytes into the page cache on a thread that may block, and delivers `outcome` on the
  /// owner's loop.
  void readIn(Loop owner, long position, int size, Outcome<Integer> outcome);
}
