package barnabas.host.disk;

import barnabas.host.os.PageCache;
import barnabas.sockets.HostLoop;
import barnabas.world.Device;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [Disk] of one log directory on the real file system, with its I/O threads. Shared by all
/// loops.
///
/// A loop never modifies the file system during a turn, because even a write to the page cache
/// hangs if the disk does. The journal's loop runs short journal writes between two turns.
public final class HostDisk implements Disk {

  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);

  private static final int READ_AHEAD_QUEUED_MAX = 64;

  private static final int INLINE_READ_BYTES_MAX = 256 << 10;
  private static final long SPACE_PERIOD_MS = 1_000;

  /// For a write this slow, two wake-ups cost less than a stalled loop.
  private static final long SLOW_NANOS = 1_000_000;

  private final Path directory;
  private final Closeable lock;
  private final HostLoop journal;
  private final HostFolder folder;
  private final TransferBuffer transferBuffer;
  private final PageCacheEstimate.Clock clock;

  final DiskThreads threads;
  final IoBudget budget;
  final StallWatch stalls;
  final WriteBehind writeBehind;
  final ScatteredReads scatteredReads = new ScatteredReads();
  final FileOptimizations optimizations;

  private final Map<Integer, Lane> lanes = new HashMap<>();

  /// Refreshed each second, since a loop must not ask the file system.
  private volatile Space space;

  /// Whether the last task of [#runSoon] took longer than [#SLOW_NANOS].
  private volatile boolean slow;

  /// The open channels with their paths; null without [#trackOpenFiles].
  private volatile @Nullable Map<FileChannel, String> openFiles;

  private HostDisk(
      Path directory, Closeable lock, HostLoop journal, FileOptimizations means, IoBudget budget) {
    this.budget = budget;
    this.optimizations = means;
    this.directory = directory;
    this.lock = lock;
    this.stalls = new StallWatch(directory.toString());
    this.journal = journal;
    this.folder = new HostFolder(this, directory, means);
    this.transferBuffer = new TransferBuffer(folder, budget);
    this.clock = new PageCacheEstimate.Clock(PageCache.trustedBytes());
    this.threads = new DiskThreads("disk " + directory.getFileName());
    this.writeBehind = new WriteBehind(budget, means, threads.of(Priority.FLUSH));

    this.space = space(directory);
    var _ =
        threads.timer.scheduleWithFixedDelay(
            () -> {
              clock.tick();
              writeBehind.tick(System.nanoTime());
              stalls.tick();

              space = space(directory);
            },
            SPACE_PERIOD_MS,
            SPACE_PERIOD_MS,
            TimeUnit.MILLISECONDS);
  }

  /// Opens and locks a directory, creating it if necessary.
  ///
  /// @param journal the directory's journal loop, whose thread runs the tasks of [#runSoon]
  /// @throws IOException with a one-line message for the user
  public static HostDisk open(Path directory, HostLoop journal) throws IOException {
    return open(directory, journal, FileOptimizations.PORTABLE);
  }

  public static HostDisk open(Path directory, HostLoop journal, FileOptimizations means)
      throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    DataDirectory.prepare(absolute);
    IoBudget budget = IoBudget.of(absolute);
    Closeable lock = DirectoryLock.take(absolute);
    return new HostDisk(absolute, lock, journal, means, budget);
  }

  /// Makes [#close(long)] close the files that are opened from now on and left open. For a node
  /// that may be killed while its process continues.
  public void trackOpenFiles() {
    openFiles = new ConcurrentHashMap<>();
  }

  /// Stops the threads once their work is done, and releases the lock.
  ///
  /// @return whether all work finished in time; if not, the lock is held until the process exits
  public boolean close(long timeoutMs) {
    writeBehind.stop();
    try {
      if (!threads.stop(timeoutMs)) {
        return false;
      }

      if (openFiles != null) {
        openFiles.forEach(this::close);
      }
      lock.close();
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (IOException e) {
      LOG.warn("{}: failed to release the lock: {}", directory, e.getMessage());
      return false;
    }
  }

  @Override
  public String path() {
    return directory.toString();
  }

  @Override
  public <T> void run(Loop owner, int lane, Task<T> task, Outcome<T> outcome) {
    Lane numbered = enterLane(lane);
    if (task instanceof Prioritized<T>(Priority priority, Task<T> plain)) {
      Task<T> marked = files -> IoBudget.with(priority, () -> plain.run(files));
      numbered.prepare(piece(owner, lane, numbered, marked, outcome));
      boolean writesJournal = priority == Priority.URGENT && owner == journal;
      (writesJournal ? threads.journalWrites : threads.of(priority)).execute(numbered::runWaiting);
    } else {
      numbered.add(piece(owner, lane, numbered, task, outcome));
    }
  }

  @Override
  public <T> void runSoon(Loop owner, int lane, Task<T> task, Outcome<T> outcome) {
    if (owner != journal || slow) {
      run(owner, lane, Priority.URGENT.of(owner == journal ? timed(task) : task), outcome);
      return;
    }
    Lane numbered = enterLane(lane);
    numbered.prepare(piece(owner, lane, numbered, timed(task), outcome));
    journal.betweenTurns(numbered::runWaiting);
  }

  /// Linux reports a failed write through the page cache to only one of several writers.
  @Override
  public boolean allowsOverlap() {
    return hasDirectIo();
  }

  @Override
  public Device device() {
    return budget.device();
  }

  private <T> Task<T> timed(Task<T> task) {
    return files -> {
      long beganNanos = journal.nanos();
      T value = task.run(files);
      slow = journal.nanos() - beganNanos > SLOW_NANOS;
      return value;
    };
  }

  private <T> Runnable piece(
      Loop owner, int lane, Lane numbered, Task<T> task, Outcome<T> outcome) {
    return () -> {
      attempt(owner, () -> task.run(folder), outcome);
      leaveLane(lane, numbered);
    };
  }

  @Override
  public void read(
      Loop owner, DiskFile file, long position, ByteBuffer target, Outcome<Integer> outcome) {
    var hostFile = (HostFile) file;
    Operation<Integer> reading = () -> hostFile.read(position, target);
    int size = target.remaining();
    boolean inline =
        owner.current()
            && (size == 0 || (size <= INLINE_READ_BYTES_MAX && hostFile.isWarm(position, size)));
    if (inline) {
      attempt(owner, reading, outcome);
    } else {
      perform((HostLoop) owner, hostFile, reading, outcome);
    }
  }

  @Override
  public Space space() {
    return space;
  }

  /// The space of the file system that holds a path; both values are 0 if it reports none, as with
  /// some FUSE and network file systems.
  ///
  /// Avoids [java.nio.file.FileStore], which needs the mount table and so fails in a chroot.
  public static Space space(Path path) {
    File file = path.toFile();
    return new Space(file.getUsableSpace(), file.getTotalSpace());
  }

  /// An operation that may block.
  public interface Operation<T> {
    T run() throws IOException;
  }

  HostFile file(String path, FileChannel channel, boolean durable) {
    if (openFiles != null) {
      openFiles.put(channel, path);
    }
    return new HostFile(this, path, channel, durable, new PageCacheEstimate(clock));
  }

  /// Whether O_DIRECT has been seen to work here.
  boolean hasDirectIo() {
    return folder.hasDirectIo();
  }

  TransferBuffer transferBuffer() {
    return transferBuffer;
  }

  /// Reads from a file in the background.
  <T> void perform(HostLoop owner, HostFile file, Operation<T> operation, Outcome<T> outcome) {
    file.beginLease();
    threads
        .of(Priority.BACKGROUND)
        .execute(
            () -> {
              attempt(owner, () -> IoBudget.with(Priority.BACKGROUND, operation), outcome);
              file.endLease();
            });
  }

  /// Runs a read that no request waits for, unless many are queued already.
  void readAhead(HostFile file, Operation<?> operation) {
    if (threads.readAheads.getQueue().size() >= READ_AHEAD_QUEUED_MAX) {
      return;
    }
    file.beginLease();
    Runnable task =
        () -> {
          try {
            IoBudget.with(Priority.BACKGROUND, operation);
          } catch (IOException e) {
            LOG.debug("failed to read ahead in {}/{}: {}", directory, file.path(), e.getMessage());
          } finally {
            file.endLease();
          }
        };
    try {
      threads.readAheads.execute(task);
    } catch (RejectedExecutionException stopped) {
      file.endLease();
    }
  }

  /// Closes a channel: inline within a task, which may block, otherwise on the I/O threads. If
  /// queued tasks deferred their closes, they would keep all their files open.
  void close(FileChannel channel, String path) {
    if (openFiles != null) {
      openFiles.remove(channel);
    }
    Runnable closing =
        () -> {
          try {
            channel.close();
          } catch (IOException e) {
            LOG.warn("failed to close {}/{}: {}", directory, path, e.getMessage());
          }
        };
    if (threads.current() || threads.of(Priority.FOREGROUND).isShutdown()) {
      closing.run();
    } else {
      threads.of(Priority.FOREGROUND).execute(closing);
    }
  }

  /// Runs an operation inline and reports to the owner. An exception other than an I/O failure is a
  /// bug, and is rethrown on the owner's loop.
  private static <T> void attempt(Loop owner, Operation<T> operation, Outcome<T> outcome) {
    T value;
    try {
      value = operation.run();
    } catch (IOException e) {
      owner.runOrPost(() -> outcome.failed(withClearMessage(e)));
      return;
    } catch (RuntimeException | Error e) {
      owner.runOrPost(
          () -> {
            throw new IllegalStateException("a disk task threw", e);
          });
      return;
    }
    owner.runOrPost(() -> outcome.done(value));
  }

  /// Java's message for a denied access, a missing file and the like is only the file name.
  private static IOException withClearMessage(IOException e) {
    if (!(e instanceof FileSystemException bare) || bare.getReason() != null) {
      return e;
    }
    String file = bare.getFile();
    String other = bare.getOtherFile();
    FileSystemException named =
        switch (bare) {
          case AccessDeniedException _ ->
              new AccessDeniedException(
                  file, other, "permission denied to the user " + System.getProperty("user.name"));
          case NoSuchFileException _ -> new NoSuchFileException(file, other, "it does not exist");
          case NotDirectoryException _ ->
              new FileSystemException(file, other, "it is not a folder");
          default -> new FileSystemException(file, other, bare.getClass().getSimpleName());
        };
    named.initCause(e);
    return named;
  }

  private Lane enterLane(int number) {
    synchronized (lanes) {
      Lane lane = lanes.computeIfAbsent(number, _ -> new Lane(threads.of(Priority.FOREGROUND)));
      lane.pieces++;
      return lane;
    }
  }

  private void leaveLane(int number, Lane lane) {
    synchronized (lanes) {
      if (--lane.pieces == 0) {
        lanes.remove(number);
      }
    }
  }
}
