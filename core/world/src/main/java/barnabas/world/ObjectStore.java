package barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;

/// Named, immutable objects in a folder or a bucket. Names have `/` between folders. Thread-safe.
/// All operations block, so no loop may call them.
public interface ObjectStore extends AutoCloseable {
  /// Creates or replaces an object, atomically and durably. The buffer's position stays.
  void put(String name, ByteBuffer bytes) throws IOException;

  /// As [#put], but an existing object stays as it is.
  void putIfAbsent(String name, ByteBuffer bytes) throws IOException;

  /// @throws NoSuchFileException if there is no such object
  byte[] get(String name) throws IOException;

  /// A part of an object; fewer bytes if it ends before.
  ///
  /// @throws NoSuchFileException if there is no such object
  byte[] get(String name, long position, int length) throws IOException;

  /// The sizes of the entries of a folder, by their names within it. A subfolder is one entry,
  /// whose size has no meaning.
  ///
  /// @param folder ends with `/`, or is empty
  SortedMap<String, Long> list(String folder) throws IOException;

  /// Does nothing if there is no such object.
  void delete(String name) throws IOException;

  @Override
  void close();
}
