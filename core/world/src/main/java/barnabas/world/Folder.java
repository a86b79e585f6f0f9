package barnabas.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files of one log directory, for use inside a [Disk.Task] only. Paths are relative to the
/// directory, with `/` as the separator.
///
/// No operation is durable by itself. A file's content is durable after [DiskFile#sync]; its
/// creation, rename or deletion is durable after [#sync] of the parent folder.
public interface Folder {

  /// Opens a file for reading and writing; creates it if there is none.
  DiskFile open(String path) throws IOException;

  /// Like [#open], but returns null for a missing file, also if another task has just deleted it.
  default @Nullable DiskFile openIfExists(String path) throws IOException {
    return exists(path) ? open(path) : null;
  }

  /// Opens a file whose writes bypass the page cache and are durable when they return (O_DIRECT and
  /// O_DSYNC). If the file system lacks O_DIRECT, only O_DSYNC is used. Positions and lengths must
  /// be multiples of [#SECTOR_BYTES], and buffers must be direct and aligned to that size.
  DiskFile openDurable(String path) throws IOException;

  /// A buffer for files of [#openDurable], filled with zeros.
  static ByteBuffer alignedBuffer(int bytes) {
    return ByteBuffer.allocateDirect(bytes + SECTOR_BYTES)
        .alignedSlice(SECTOR_BYTES)
        .limit(bytes)
        .slice();
  }

  /// An [#alignedBuffer] in contiguous physical memory, if the system supports that, which speeds
  /// up large writes. It is slow to allocate and may never be freed.
  default ByteBuffer contiguousBuffer(int bytes) {
    return alignedBuffer(bytes);
  }

  /// Returns the physical memory of a [#contiguousBuffer] to the system, if it supports that. The
  /// buffer stays usable, with undefined content.
  ///
  /// @return false if the buffer should be left to the garbage collector
  default boolean discard(ByteBuffer buffer) {
    return true;
  }

  /// Whether there is such a file or folder. Throws if that can't be determined: callers take a
  /// missing file for a deleted one.
  boolean exists(String path) throws IOException;

  /// The names in a folder, sorted.
  List<String> list(String path) throws IOException;

  /// Creates a folder and its parents.
  void makeFolders(String path) throws IOException;

  /// Gives a file or folder a new name, replacing a file that has it.
  void rename(String from, String to) throws IOException;

  /// Durably gives a folder of the directory itself, if it exists, an unused name that ends in
  /// `.set-aside`, and returns that name. Nothing reads or deletes such a folder.
  default String setAside(String name) throws IOException {
    String aside = name + SET_ASIDE_SUFFIX;
    for (int i = 2; exists(aside); i++) {
      aside = name + "." + i + SET_ASIDE_SUFFIX;
    }
    if (exists(name)) {
      rename(name, aside);
    }
    sync("");
    return aside;
  }

  /// Removes a file or an empty folder. A file stays readable for those who have it open.
  void delete(String path) throws IOException;

  /// Makes the names in a folder durable; `""` is the directory itself.
  void sync(String path) throws IOException;

  /// Syncs several files like [DiskFile#sync], but possibly much faster, with one device flush.
  /// After a failure none of them can be trusted.
  default void sync(List<DiskFile> files) throws IOException {
    for (DiskFile file : files) {
      file.sync();
    }
  }

  /// Begins to write about this many files that must become durable. Hundreds of them may cost
  /// little more than one.
  default SharedSync shareSyncs(int count) throws IOException {
    return SharedSync.immediate(this);
  }

  /// Runs a step for each item, and returns the results in the items' order. A real disk runs
  /// several steps at a time, so the steps must share no file and no mutable state. If a step
  /// fails, later steps may be skipped. No step is still running when this method returns or
  /// throws.
  default <T, R> List<R> map(List<T> items, Step<T, R> step) throws IOException {
    List<R> results = new ArrayList<>();
    for (T item : items) {
      results.add(step.run(item));
    }
    return results;
  }

  /// The file operations for one item of [#map].
  interface Step<T, R> {
    R run(T item) throws IOException;
  }

  /// Like [#map], for steps without a result.
  default <T> void forEach(List<T> items, Action<T> action) throws IOException {
    map(
        items,
        item -> {
          action.run(item);
          return true;
        });
  }

  /// The file operations for one item of [#forEach].
  interface Action<T> {
    void run(T item) throws IOException;
  }

  /// When a file was created and last written to, by the clock of the system.
  Times times(String path) throws IOException;

  /// Sets a file's modification time, for example so that a copy keeps the age of its original.
  void setChanged(String path, long changedMs) throws IOException;

  /// A file's creation and modification times, in milliseconds since the epoch.
  ///
  /// @param madeMs the modification time if the file system has no creation time
  record Times(long madeMs, long changedMs) {}

  /// The unit of [#openDurable], in bytes.
  int SECTOR_BYTES = 4096;

  /// The end of the names that [#setAside] gives.
  String SET_ASIDE_SUFFIX = ".set-aside";
}
