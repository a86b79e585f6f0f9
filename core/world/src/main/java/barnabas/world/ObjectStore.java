package barnabas.world;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;

/// Named, immutable objects in a folder or a bucket. Names have `/` between folders. Thread-safe.
/// All operations block, so no loop may call them.
public interface ObjectStore extends AutoCloseable {
  /// Creates or replaces an object, atomically and durably. The buffer's position stays.
  void put(String name, ByteBuffer bytes) throws IOException;

  /// The same for content that need not fit in memory. If it can't be read, nothing is stored.
  default void put(String name, Content content) throws IOException {
    try (InputStream bytes = content.open()) {
      put(name, ByteBuffer.wrap(bytes.readAllBytes()));
    }
  }

  /// As [#put], but an existing object stays as it is, whichever writers compete. Use a name only
  /// once: a store without conditional writes keeps the first content in the folder `NAME.claims`.
  void putIfAbsent(String name, ByteBuffer bytes) throws IOException;

  /// @throws MissingObject if there is no such object
  byte[] get(String name) throws IOException;

  /// A part of an object; fewer bytes if it ends before.
  ///
  /// @throws MissingObject if there is no such object
  default byte[] get(String name, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    get(name, position, bytes);
    return bytes.hasRemaining() ? Arrays.copyOf(bytes.array(), bytes.position()) : bytes.array();
  }

  /// Fills `target` from a position, or up to the object's end, with one request.
  ///
  /// @throws MissingObject if there is no such object
  void get(String name, long position, ByteBuffer target) throws IOException;

  /// The sizes of the entries of a folder, by their names within it. A subfolder is one entry,
  /// whose size has no meaning.
  ///
  /// @param folder ends with `/`, or is empty
  SortedMap<String, Long> list(String folder) throws IOException;

  /// Does nothing if there is no such object.
  void delete(String name) throws IOException;

  /// Deletes objects in any order. After a failure, any of them may be left.
  default void delete(List<String> names) throws IOException {
    for (String name : names) {
      delete(name);
    }
  }

  @Override
  void close();

  /// The bytes of a new object.
  interface Content {
    long size();

    /// Reads from the beginning; a retry calls it again. Only the newest stream may be used.
    InputStream open() throws IOException;
  }
}
