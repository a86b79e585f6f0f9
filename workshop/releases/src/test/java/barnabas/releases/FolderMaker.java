package barnabas.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Makes the data folders of a release that the tests open, with a list of what is in them:
/// `workshop/releases/store COMMIT`.
final class FolderMaker {
  private static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();

  private static final long LOOK_NANOS = 100_000_000;

  /// Segments are compacted and deleted soon, offsets are kept, and ACLs can be created.
  private static final String[] SETTINGS = {
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
    "log.cleaner.backoff.ms=100",
    "log.initial.task.delay.ms=100",
    "log.retention.check.interval.ms=100",
    "offsets.retention.minutes=2147483647",
    "group.initial.rebalance.delay.ms=0"
  };

  private final Release release;
  private final Path scratch;

  private FolderMaker(Release release, Path scratch) {
    this.release = release;
    this.scratch = scratch;
  }

  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    String commit = arguments[0];
    Path scratch = Files.createTempDirectory("barnabas-releases");
    try {
      FolderMaker maker = new FolderMaker(Release.of(commit), scratch);
      maker.make(commit + "-stopped", List.of("data"), false);
      maker.make(commit + "-killed", List.of("data-0", "data-1"), true);
    } finally {
      Folders.delete(scratch);
    }
  }

  private void make(String name, List<String> directories, boolean killed)
      throws IOException, InterruptedException, ExecutionException {
    Path folder = scratch.resolve(name);
    List<Path> paths = directories.stream().map(folder::resolve).toList();
    try (var first = release.start(paths, SETTINGS)) {
      new Story(first.address()).begin();
      first.stop();
    }
    try (var second = release.start(paths, SETTINGS)) {
      awaitCompaction(paths);
      new Story(second.address()).goOn();
      Files.write(RESOURCES.resolve(name + ".txt"), Inventory.of(second.address()));
      if (killed) {
        second.kill();
      } else {
        second.stop();
      }
    }
    try (Stream<Path> metadata = Files.list(paths.getFirst().resolve("metadata"))) {
      if (metadata.noneMatch(file -> file.toString().endsWith(".snapshot"))) {
        throw new IllegalStateException("there is no snapshot of the metadata in " + name);
      }
    }
    for (Path path : paths) {
      Files.deleteIfExists(path.resolve(".lock"));
    }
    Folders.pack(folder, RESOURCES.resolve(name + ".zip"));
    System.out.println(name + ": " + Files.size(RESOURCES.resolve(name + ".zip")) + " bytes");
  }

  /// Waits until both partitions of the compacted topic were compacted.
  private static void awaitCompaction(List<Path> directories) throws IOException {
    for (int compacted = 0; compacted < 2; LockSupport.parkNanos(LOOK_NANOS)) {
      compacted = 0;
      for (Path directory : directories) {
        try (Stream<Path> logs = Files.list(directory)) {
          compacted += (int) logs.filter(log -> Files.exists(log.resolve("compacted"))).count();
        }
      }
    }
  }
}
