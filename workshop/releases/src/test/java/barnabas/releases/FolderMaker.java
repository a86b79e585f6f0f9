package barnabas.releases;

import barnabas.harness.CloudVolume;
import barnabas.harness.Folders;
import barnabas.harness.Node;
import barnabas.harness.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/// Makes the data folders of a release that the tests open, with a list of what is in them:
/// `workshop/releases/store`.
final class FolderMaker {
  private static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();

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

  /// Logs are unloaded as soon as they are idle, however few there are.
  private static final String[] UNLOADING = {
    "log.unload.replicas.threshold=0", "log.unload.idle.ms=100"
  };

  private final Release release;
  private final Path scratch;

  private FolderMaker(Release release, Path scratch) {
    this.release = release;
    this.scratch = scratch;
  }

  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    String version = arguments[0];
    boolean built = arguments[1].equals("--built");
    Release release = built ? Release.built(Path.of(arguments[2])) : Release.of(arguments[1]);
    Path scratch = Files.createTempDirectory("barnabas-releases");
    try {
      FolderMaker maker = new FolderMaker(release, scratch);
      maker.make(version + "-stopped", List.of("data"), false);
      maker.make(version + "-killed", List.of("data-0", "data-1"), true);
      maker.make(version + "-unloaded", List.of("data-0", "data-1"), true, UNLOADING);
      maker.makeCluster(version);
      maker.makeQueues(version);
      maker.makeBacklog(version + "-stopped", false);
      maker.makeBacklog(version + "-killed", true);
    } finally {
      // The other nodes of one that did not start.
      ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
      Folders.delete(scratch);
    }
  }

  private void make(String name, List<String> directories, boolean killed, String... more)
      throws IOException, InterruptedException, ExecutionException {
    if (isStored(RESOURCES.resolve(name + ".zip"))) {
      return;
    }
    Path folder = scratch.resolve(name);
    List<Path> paths = directories.stream().map(folder::resolve).toList();
    String[] settings = Stream.concat(Stream.of(SETTINGS), Stream.of(more)).toArray(String[]::new);
    try (var first = release.start(paths, settings)) {
      new StoredWorkload(Release.address(first)).begin();
      Release.stopCleanly(first);
    }
    try (var second = release.start(paths, settings)) {
      Wait.until(
          "the compaction of both partitions",
          Duration.ofMinutes(5),
          () -> compactedLogs(paths) >= 2);
      new StoredWorkload(Release.address(second)).goOn();
      Files.write(RESOURCES.resolve(name + ".txt"), Inventory.of(Release.address(second)));
      if (killed) {
        second.kill();
      } else {
        Release.stopCleanly(second);
      }
    }
    try (Stream<Path> metadata = Files.list(paths.getFirst().resolve("metadata"))) {
      if (metadata.noneMatch(file -> file.toString().endsWith(".snapshot"))) {
        throw new IllegalStateException("there is no snapshot of the metadata in " + name);
      }
    }
    store(folder, RESOURCES.resolve(name + ".zip"));
  }

  private void makeCluster(String version)
      throws IOException, InterruptedException, ExecutionException {
    Path archive = Today.CLUSTERS.resolve(version + ".zip");
    if (isStored(archive)) {
      return;
    }
    Path folder = scratch.resolve("cluster");
    ThreeNodes nodes = new ThreeNodes(folder);
    List<Node> running = nodes.start(release::startNode);
    StoredClusterWorkload.play(nodes.address());
    kill(running);
    Files.createDirectories(Today.CLUSTERS);
    store(folder, archive);
  }

  private void makeQueues(String version)
      throws IOException, InterruptedException, ExecutionException {
    Path archive = Today.QUEUES.resolve(version + ".zip");
    if (isStored(archive)) {
      return;
    }
    Path folder = scratch.resolve("queues");
    ThreeNodes nodes = new ThreeNodes(folder);
    List<Node> running = nodes.start(release::startNode);
    if (!StoredQueueWorkload.isSupported(nodes.address())) {
      System.out.println(version + " has no queues");
      kill(running);
      return;
    }
    var worker = StoredQueueWorkload.worker(nodes.address(), StoredQueueWorkload.QUEUE);
    try {
      StoredQueueWorkload.play(nodes, worker);
      kill(running);
    } finally {
      worker.close(Duration.ZERO);
    }
    Files.createDirectories(Today.QUEUES);
    store(folder, archive);
  }

  private void makeBacklog(String name, boolean killed)
      throws IOException, InterruptedException, ExecutionException {
    Path archive = Today.BACKLOGS.resolve(name + ".zip");
    if (isStored(archive)) {
      return;
    }
    Path folder = scratch.resolve("backlog");
    Path directory = folder.resolve("data");
    try (var _ = CloudVolume.mount(StoredJournalWorkload.VOLUME, folder)) {
      try (var node = release.start(List.of(directory))) {
        StoredJournalWorkload.play(node, directory, killed);
      }
      Files.createDirectories(Today.BACKLOGS);
      store(folder, archive);
    }
  }

  private static void kill(List<Node> nodes) {
    nodes.forEach(Node::beginKill);
    nodes.forEach(Node::kill);
  }

  private static boolean isStored(Path archive) {
    boolean stored = Files.exists(archive);
    if (stored) {
      System.out.println(archive + " exists and is kept");
    }
    return stored;
  }

  private static void store(Path folder, Path archive) throws IOException {
    try (Stream<Path> directories = Files.list(folder)) {
      for (Path directory : directories.filter(Files::isDirectory).toList()) {
        Files.deleteIfExists(directory.resolve(".lock"));
        // Only its size matters, and its random bytes would be most of the archive.
        Path reserve = directory.resolve("reserve");
        if (Files.exists(reserve)) {
          Files.write(reserve, new byte[(int) Files.size(reserve)]);
        }
      }
    }
    Folders.pack(folder, archive);
    System.out.println(archive + ": " + Files.size(archive) + " bytes");
  }

  private static long compactedLogs(List<Path> directories) throws IOException {
    long count = 0;
    for (Path directory : directories) {
      try (Stream<Path> logs = Files.list(directory)) {
        count += logs.filter(log -> Files.exists(log.resolve("compacted"))).count();
      }
    }
    return count;
  }
}
