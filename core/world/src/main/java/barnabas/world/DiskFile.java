package barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// An open file. Its blocking methods may be called only inside a [Disk.Task]; code on a loop goes
/// through [Disk]. After deletion it stays readable until it is closed and its last slice is
/// released.
public interface DiskFile extends ReadableFile {

  /// Writes all remaining bytes of `source`.
  void write(long position, ByteBuffer source) throws IOException;

  /// Writes several buffers one after the other. A [durable][Folder#openDurable] file sends them to
  /// the device in one request.
  default void write(long position, List<ByteBuffer> sources) throws IOException {
    long at = position;
    for (ByteBuffer source : sources) {
      int size = source.remaining();
      write(at, source);
      at += size;
    }
  }

  /// Appends like [#write(long, List)], but bypasses the page cache for the whole sectors. That
  /// costs a copy, unless the bytes are aligned in memory as they are in the file. This is not a
  /// sync.
  ///
  /// @param position must be the file's size. A direct write into existing bytes could leave a
  ///   reader with a stale page of the page cache
  default void writeUncached(long position, List<ByteBuffer> sources) throws IOException {
    write(position, sources);
  }

  /// Consecutive bytes of a file.
  record Range(long position, int size) {
    public long end() {
      return position + size;
    }
  }

  /// Brings small ranges into the page cache, in the order of their positions. The bytes between
  /// them may be of no interest. Only a hint.
  default void preload(List<Range> ranges) throws IOException {}

  /// Begins a [#preload] that nobody waits for. It may be left out.
  default void readAhead(List<Range> ranges) {}

  /// Like [#read], for bytes of those ranges.
  default int readPreloaded(long position, ByteBuffer target) throws IOException {
    return read(position, target);
  }

  /// Like [#read], for a scan of much data: a large range that is not in the page cache is read
  /// past it.
  default int readUncached(long position, ByteBuffer target) throws IOException {
    return read(position, target);
  }

  /// Grows the file to `size` bytes of undefined content, which take their space on the disk. If it
  /// has that size already, its holes get their space, where the platform can do that.
  default void allocate(long size) throws IOException {
    resize(size);
  }

  /// Cuts the file to `size` bytes, or grows it with zeros.
  void resize(long size) throws IOException;

  /// Makes content and length durable. After a failed sync the file's content cannot be trusted.
  void sync() throws IOException;

  /// The length in bytes.
  long size() throws IOException;

  /// Closes the file once the last slice of it is released. Callable on a loop and in a task.
  void close();

  /// Reads a range into the page cache in the background, if sending the range to a socket would
  /// otherwise have to wait for the device. Callable on a loop.
  ///
  /// @param done runs on `owner` after the read, even a failed one
  /// @return false if there is nothing to read, and `done` will not run
  default boolean preload(Loop owner, long position, int size, Runnable done) {
    return false;
  }

  /// A piece of the file, for a [Connection] to send. Callable on a loop; keeps the file readable
  /// until it is released.
  FileSlice slice(long position, int size);
}
