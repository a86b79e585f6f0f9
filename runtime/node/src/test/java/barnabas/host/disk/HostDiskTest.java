package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.host.node.HostRig;
import barnabas.host.os.HostMeter;
import barnabas.sockets.HostLoop;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests the real disk beyond its contract: which threads run its work, its locking, and that a
/// stalled disk does not block a loop.
class HostDiskTest {

  @TempDir Path folder;
  @AutoClose private HostRig rig;
  private Loop loop;

  @BeforeEach
  void open() {
    rig = new HostRig(folder.resolve("data"));
    loop = rig.loop("loop-0");
  }

  @Test
  void aFileThatMayNotBeUsedIsNamedWithItsCause() {
    var failures = new ArrayList<IOException>();

    rig.disk()
        .run(
            loop,
            1,
            _ -> {
              throw new AccessDeniedException("/d/journal.ring");
            },
            Outcome.of(_ -> {}, failures::add));

    rig.until(loop, () -> !failures.isEmpty());
    assertThat(failures.getFirst())
        .isInstanceOf(AccessDeniedException.class)
        .hasMessageStartingWith("/d/journal.ring: permission denied to the user ");
  }

  @Test
  void aFileWhoseExistenceIsUnknownDoesNotCountAsMissing() throws IOException {
    Path cycle = Files.createSymbolicLink(folder.resolve("cycle"), folder.resolve("cycle"));

    assertThat(HostFolder.exists(folder.resolve("missing"))).isFalse();
    assertThatIOException().isThrownBy(() -> HostFolder.exists(cycle));
  }

  @Test
  void aSegmentIsWrittenWhileTheDirectorysJournalLoopHangs() {
    var files = new ArrayList<DiskFile>();
    rig.disk().run(loop, 1, f -> f.open("file"), Outcome.of(files::add, _ -> {}));
    rig.until(loop, () -> !files.isEmpty());
    var hang = new CountDownLatch(1);
    rig.loop("journal").post(() -> awaitUninterrupted(hang));
    var written = new ArrayList<Long>();

    rig.disk()
        .run(
            loop,
            1,
            _ -> {
              files.getFirst().write(0, List.of(ByteBuffer.allocate(10)));
              return files.getFirst().size();
            },
            Outcome.of(written::add, _ -> {}));
    rig.until(loop, () -> written.size() == 1);
    hang.countDown();

    assertThat(written).containsExactly(10L);
  }

  @Test
  void aLoopThatWritesItsJournalItselfGoesOnWhileThatHangs() {
    rig.close();
    rig = new HostRig(folder.resolve("data"), false);
    loop = rig.loop("loop-0");
    var hang = new CountDownLatch(1);
    var ended = new ArrayList<String>();

    rig.on(
        loop,
        () -> {
          runSoon(() -> awaitUninterrupted(hang), "first", ended);
          runSoon(() -> {}, "second", ended);
        });
    rig.on(loop, () -> runSoon(() -> {}, "third", ended));
    rig.on(loop, () -> assertThat(ended).isEmpty());
    hang.countDown();

    rig.until(loop, () -> ended.size() == 3);
    assertThat(ended).containsExactly("first", "second", "third");
  }

  @Test
  void afterASlowWriteTheLoopLeavesTheNextToOtherThreads(@TempDir Path other) throws IOException {
    var aheadNanos = new AtomicLong();
    HostLoop single = HostLoop.selecting("single", new HostMeter(), aheadNanos::get, (_, _) -> {});
    HostDisk slow = HostDisk.open(other, single);
    Disk.Task<String> write =
        _ -> {
          aheadNanos.addAndGet(5_000_000);
          return Thread.currentThread().getName();
        };

    List<String> writers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      int lane = i;
      var writer = new CompletableFuture<String>();
      single.post(
          () ->
              slow.runSoon(
                  single,
                  lane,
                  write,
                  Outcome.of(writer::complete, writer::completeExceptionally)));
      writers.add(writer.orTimeout(60, TimeUnit.SECONDS).join());
    }
    single.stop();
    slow.close(5_000);

    assertThat(writers.getFirst()).isEqualTo("single");
    assertThat(writers.getLast()).startsWith("disk ");
  }

  @Test
  void workInBulkHoldsUpOnlyItsOwnLanes() {
    var hang = new CountDownLatch(1);
    var ended = new ArrayList<Integer>();
    Outcome<Integer> noted = Outcome.of(ended::add, _ -> {});
    for (int i = 1; i <= 100; i++) {
      int lane = i;
      Disk.Task<Integer> hanging =
          _ -> {
            awaitUninterrupted(hang);
            return lane;
          };
      rig.disk().run(loop, lane, Disk.Priority.BULK.of(hanging), noted);
    }

    rig.disk().run(loop, 100, _ -> -100, noted);
    rig.disk().run(loop, 0, _ -> 0, noted);
    rig.until(loop, () -> ended.contains(0));
    hang.countDown();

    rig.until(loop, () -> ended.size() == 102);
    assertThat(ended).startsWith(0).containsSubsequence(100, -100);
  }

  @Test
  void parallelStepsHaveTheirTasksPriorityAndABoundedNumberOfThreads() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    var limited = new ArrayList<Boolean>();
    int tasks = 100;
    for (int i = 0; i < tasks; i++) {
      var overlap = new CountDownLatch(2);
      Folder.Step<Integer, Boolean> step =
          _ -> {
            threads.add(Thread.currentThread());
            overlap.countDown();
            awaitUninterrupted(overlap);
            return IoBudget.applies();
          };
      Disk.Task<List<Boolean>> task = f -> f.map(Collections.nCopies(8, 0), step);
      rig.disk().run(loop, 1, Disk.Priority.FLUSH.of(task), Outcome.of(limited::addAll, _ -> {}));
    }

    rig.until(loop, () -> limited.size() == 8 * tasks);

    assertThat(limited).containsOnly(true);
    assertThat(threads).hasSizeLessThan(tasks / 2);
  }

  @Test
  void theCallerRunsAllStepsIfNoThreadCanStart() throws IOException {
    var steps = new ParallelSteps<Integer, Integer>(List.of(1, 2, 3), each -> -each);

    List<Integer> results =
        steps.run(
            new OnDemandPool(
                8,
                _ -> {
                  throw new OutOfMemoryError("unable to create native thread");
                },
                _ -> {}));

    assertThat(results).containsExactly(-1, -2, -3);
  }

  private void runSoon(Runnable work, String name, List<String> ended) {
    rig.disk()
        .runSoon(
            loop,
            7,
            _ -> {
              work.run();
              return name;
            },
            Outcome.of(ended::add, _ -> {}));
  }

  private static void awaitUninterrupted(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /// The kernel's own full device stands for a full file system.
  @Test
  void aDeviceWithoutRoomIsToldInTheWordsThatAreKnown() throws IOException {
    Files.createSymbolicLink(folder.resolve("data/full"), Path.of("/dev/full"));
    var failures = new ArrayList<IOException>();

    rig.disk()
        .run(
            loop,
            1,
            f -> {
              f.open("full").write(0, ByteBuffer.allocate(100));
              return true;
            },
            Outcome.of(_ -> {}, failures::add));

    rig.until(loop, () -> failures.size() == 1);
    assertThat(ResourceExhaustion.causedBy(failures.getFirst())).isTrue();
  }

  @Test
  void filesThatAreSyncedTogetherAreAllSyncedOrTheSyncFails() throws IOException {
    Files.createSymbolicLink(folder.resolve("data/full"), Path.of("/dev/full"));
    var words = new ArrayList<String>();

    rig.disk()
        .run(
            loop,
            1,
            f -> {
              List<DiskFile> files = new ArrayList<>();
              for (int i = 0; i < 20; i++) {
                files.add(f.open("many-" + i));
                files.getLast().write(0, ByteBuffer.allocate(100));
              }
              f.sync(files);
              words.add("synced");
              files.set(7, f.open("full"));
              f.sync(files);
              return true;
            },
            Outcome.of(_ -> words.add("synced again"), failed -> words.add(failed.getMessage())));

    rig.until(loop, () -> words.size() == 2);
    assertThat(words.getFirst()).isEqualTo("synced");
    assertThat(words.getLast()).isEqualTo("Invalid argument");
  }

  /// The same device can't be synced.
  @Test
  void aFileWhoseSyncFailedOnceIsNotSyncedAgain() throws IOException {
    Files.createSymbolicLink(folder.resolve("data/full"), Path.of("/dev/full"));
    var words = new ArrayList<String>();

    rig.disk()
        .run(
            loop,
            1,
            f -> {
              DiskFile file = f.open("full");
              for (int i = 0; i < 2; i++) {
                try {
                  file.sync();
                  words.add("synced");
                } catch (IOException failed) {
                  words.add(failed.getMessage());
                }
              }
              return true;
            },
            Outcome.of(_ -> words.add("over"), _ -> {}));

    rig.until(loop, () -> words.contains("over"));
    assertThat(words.get(0)).doesNotContain("before").isNotEqualTo("synced");
    assertThat(words.get(1)).isEqualTo("full failed an earlier sync");
  }

  @Test
  void aDirectoryThatIsHeldByAnotherIsRefusedInOneLine() {
    assertThatThrownBy(
            () -> HostDisk.open(folder.resolve("data"), (HostLoop) rig.loop("other journal")))
        .isInstanceOf(IOException.class)
        .hasMessage(
            "the data directory "
                + folder.resolve("data")
                + " is in use by process "
                + ProcessHandle.current().pid());
  }

  /// Closing any descriptor of a file releases the process's POSIX locks on it.
  @Test
  @EnabledOnOs(OS.LINUX)
  void aRefusalInTheSameProcessLeavesTheLockInPlace() throws Exception {
    Path data = folder.resolve("data");
    Path link = Files.createSymbolicLink(folder.resolve("link"), data);

    assertThatThrownBy(() -> HostDisk.open(link, (HostLoop) rig.loop("other journal")))
        .hasMessageContaining("is in use");
    assertThatThrownBy(() -> DirectoryLock.share(data)).hasMessageContaining("is in use");
    URL classes = DirectoryLock.class.getProtectionDomain().getCodeSource().getLocation();
    try (var other = new URLClassLoader(new URL[] {classes}, null)) {
      var share = other.loadClass(DirectoryLock.class.getName()).getMethod("share", Path.class);
      assertThatThrownBy(() -> share.invoke(null, data)).cause().hasMessageContaining("is in use");
    }

    String inode = ":" + Files.getAttribute(data.resolve(".lock"), "unix:ino") + " ";
    assertThat(Files.readString(Path.of("/proc/locks"))).contains(inode);
  }

  @Test
  void aDirectoryThatCannotBeMadeIsRefusedInOneLine() throws IOException {
    Files.writeString(folder.resolve("file"), "");

    assertThatThrownBy(
            () -> HostDisk.open(folder.resolve("file/data"), (HostLoop) rig.loop("other journal")))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("the data directory " + folder.resolve("file/data"));
  }

  @Test
  void aClosedDirectoryCanBeOpenedAgain() throws IOException {
    HostLoop journal = (HostLoop) rig.loop("other journal");

    HostDisk first = HostDisk.open(folder.resolve("more"), journal);
    boolean closed = first.close(60_000);
    HostDisk second = HostDisk.open(folder.resolve("more"), journal);

    assertThat(closed).isTrue();
    second.close(1_000);
  }

  @Test
  void aFileSystemThatDoesNotTellItsSizeIsTaken() {
    assertThat(HostDisk.space(Path.of("/proc"))).isEqualTo(new Disk.Space(0, 0));
  }
}
