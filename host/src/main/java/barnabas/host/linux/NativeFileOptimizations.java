package barnabas.host.linux;

import barnabas.host.disk.FileOptimizations;
import barnabas.host.disk.Lane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// The native [FileOptimizations] of one log directory: huge pages, gradual deletion, and syncs of
/// the whole file system.
public final class NativeFileOptimizations implements FileOptimizations {
  private final GradualDeletion deletion =
      new GradualDeletion(new Lane(NativeFileOptimizations::onOwnThread)::add);

  private final FileSystemSync fileSystem = new FileSystemSync();

  @Override
  public boolean syncFileSystem(Path folder) {
    return fileSystem.sync(folder);
  }

  @Override
  public ByteBuffer contiguousBuffer(int bytes) {
    return HugePages.buffer(bytes);
  }

  @Override
  public void discard(ByteBuffer buffer) {
    HugePages.discard(buffer);
  }

  @Override
  public void unlink(Path path, Unlink operation) throws IOException {
    deletion.unlink(path, operation);
  }

  private static void onOwnThread(Runnable work) {
    Thread.ofPlatform().name("deletion").daemon().start(work);
  }
}
