package barnabas.world;

import barnabas.wire.Payload;

/// A region of a file that is to be sent over a connection. It stays valid after the file is
/// deleted.
public interface FileSlice extends Payload {

  /// The file that it is a piece of.
  DiskFile file();

  /// Where in the file it begins, in bytes.
  long position();
}
