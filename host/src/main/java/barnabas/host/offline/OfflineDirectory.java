package barnabas.host.offline;

import barnabas.host.disk.HostDisk;
import barnabas.host.linux.NativeFileOptimizations;
import barnabas.sockets.HostLoop;
import barnabas.world.Disk;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Write access to the log directory of a stopped node, for the commands that change it.
public final class OfflineDirectory {

  private static final long CLOSE_MS_MAX = 10_000;

  private OfflineDirectory() {}

  /// Runs a task under the directory's lock, and waits for it.
  ///
  /// @throws DirectoryLock.InUse if a process has the directory
  public static <T> T change(Path directory, Disk.Task<T> task) throws IOException {
    var result = new CompletableFuture<T>();
    HostLoop loop =
        HostLoop.selecting(
            "offline", Meter.NONE, (_, cause) -> result.completeExceptionally(cause));
    try {
      HostDisk disk = HostDisk.open(directory, loop, new NativeFileOptimizations());
      try {
        Outcome<T> outcome = Outcome.of(result::complete, result::completeExceptionally);
        loop.post(() -> disk.run(loop, 0, task, outcome));
        return result.join();
      } finally {
        disk.close(CLOSE_MS_MAX);
      }
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw new IOException(cause.getMessage(), e);
      }
      throw e;
    } finally {
      loop.stop();
    }
  }
}
