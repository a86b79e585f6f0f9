package barnabas.host.linux;

import barnabas.host.disk.FileOptimizations;
import barnabas.host.disk.Lane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// The native [FileOptimizations] of one log directory: huge pages, gradual deletion, page cache
/// hints, and syncs of the whole file system.
public final class NativeFileOptimizations implements FileOptimizations {
  private final GradualDeletion deletion =
      new GradualDeletion(new Lane(NativeFileOptimizations::onOwnThread)::add);

  private final FileSystemSync fileSystem = new FileSystemSync();
  private final Preallocation preallocation = new Preallocation();
  private volatile List<Path> unwritten = List.of();

  @Override
  public boolean prepareFileSystemSync(Path folder) {
    return fileSystem.prepare(folder);
  }

  @Override
  public void syncFileSystem() throws IOException {
    fileSystem.sync();
  }

  @Override
  public ByteBuffer contiguousBuffer(int bytes) {
    return HugePages.buffer(bytes);
  }

  @Override
  public boolean discard(ByteBuffer buffer) {
    return HugePages.discard(buffer);
  }

  @Override
  public void unlink(Path path, Unlink operation) throws IOException {
    deletion.unlink(path, operation);
  }

  @Override
  public void move(Path source, Path target) throws IOException {
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void prefetch(Path file, long position, int size) {
    if (PageCacheHints.SYSTEM != null) {
      PageCacheHints.SYSTEM.prefetch(file, position, size);
    }
  }

  @Override
  public void writeBack(List<Path> files) {
    if (PageCacheHints.SYSTEM != null && !PageCacheHints.SYSTEM.writeBack(files)) {
      unwritten = files;
    }
  }

  @Override
  public void writeBack(Path file, long position, long size) {
    if (PageCacheHints.SYSTEM != null && !PageCacheHints.SYSTEM.writeBack(file, position, size)) {
      unwritten = List.of(file);
    }
  }

  @Override
  public void allocate(Path file, long position, long size) {
    preallocation.allocate(file, position, size);
  }

  @Override
  public void checkWriteBacks() throws IOException {
    if (!unwritten.isEmpty()) {
      throw new IOException("the device has failed a write to " + unwritten);
    }
  }

  private static void onOwnThread(Runnable work) {
    Thread.ofPlatform().name("deletion").daemon().start(work);
  }
}
