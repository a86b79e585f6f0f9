package barnabas.log.journal;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.JournalFiles;
import barnabas.log.file.Lanes;
import barnabas.log.file.LogTasks;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The journal's files: those that have groups, oldest first, and *spares* for the next groups.
/// Owned by the journal's loop.
///
/// A write that changes nothing but a file's bytes takes half the time on a cloud volume. So a file
/// that is freed becomes a spare, and one that is created for short groups is filled with zeros.
final class FileChain {
  private static final long RETRY_MS = 500;

  /// With less free space than so many bounded journals, a disk is nearly full.
  private static final int FREE_JOURNALS_MIN = 4;

  private final Disk disk;
  private final Loop loop;
  private final JournalSettings settings;
  private final Owner owner;
  private final ArrayDeque<File> used = new ArrayDeque<>();
  private final ArrayDeque<File> spares = new ArrayDeque<>();
  private final ArrayDeque<File> toRecycle = new ArrayDeque<>();

  /// The last used file while it takes groups.
  private @Nullable File current;

  /// The address of the next group, unless that begins another file.
  private long position;

  private long nextNumber;
  private long usedBytes;
  private @Nullable File preparing;
  private boolean isClosed;

  private boolean lacksSpace;

  /// The cost of zeros for the last groups, less the cost of their writes to unwritten blocks.
  private long fillingCostBytes;

  /// The size of freed files that were unfit to be used again. A bounded journal may replace them,
  /// or appends would wait until the whole backlog is sorted.
  private long deletedBytes;

  /// The journal's part.
  interface Owner {
    /// Whether the journal may be as large as the disk allows.
    boolean isFinalized();

    /// Runs a task with the reserved disk space of the frames that wait for a file.
    ///
    /// @param creation is given the size of the file that they need
    /// @return false if no frames wait
    boolean spendReserve(IntFunction<Disk.Task<Boolean>> creation, Outcome<Boolean> created);

    boolean isWaiting();

    void fileAdded();

    /// A file could not be created, and that is tried again.
    void lacksFile();

    void failed(IOException cause);
  }

  /// A file, and what is known of its content.
  static final class File {
    final long number;
    final int size;

    /// Null once no more groups are written to it.
    private @Nullable DiskFile open;

    private long firstGroup;

    /// The bytes of its groups' batches; a guess if an earlier run has written them.
    private long batchBytes;

    /// No byte in it is older, also from its time under another number.
    private long oldestMs;

    /// Whether it may have deleted records or a bad sector, and must not be used again.
    private boolean mustDelete;

    /// Whether it was created without zeros, and groups have not filled it yet.
    private boolean isUnwritten;

    private File(long number, int size, long oldestMs) {
      this.number = number;
      this.size = size;
      this.oldestMs = oldestMs;
    }

    private void close() {
      if (open != null) {
        open.close();
      }
      open = null;
    }
  }

  FileChain(ReplayedJournal from, Disk disk, Loop loop, JournalSettings settings, Owner owner) {
    this.disk = disk;
    this.loop = loop;
    this.settings = settings;
    this.owner = owner;
    from.files().forEach((number, size) -> used.add(new File(number, size, 0)));
    for (File each : used) {
      each.firstGroup = from.head().startGroup();
      each.batchBytes = each.size - each.size / 8;
      // The last run may have left its open file and its spare without zeros.
      each.isUnwritten =
          each.size > settings.fileBytesMin() && each.number >= used.getLast().number - 1;
    }
    this.usedBytes = used.stream().mapToLong(each -> each.size).sum();
    // A file after the journal's start is a spare of the last run, and is freed with the others.
    this.position = from.head().startPosition();
    retire();
    this.nextNumber = JournalFiles.number(position);
  }

  long position() {
    return position;
  }

  /// The bytes that are left for groups in the current file.
  int space() {
    return current == null
        ? 0
        : (int) (JournalFiles.start(current.number) + current.size - position);
  }

  /// The size of the files that have groups, without the rest of the current one.
  long usedBytes() {
    return usedBytes - space();
  }

  /// The bytes of batches in those files.
  long batchBytes() {
    return used.stream().mapToLong(each -> each.batchBytes).sum();
  }

  /// The number of the oldest file with groups; that of the next group if there is none.
  long oldest() {
    return used.isEmpty() ? JournalFiles.number(position) : used.getFirst().number;
  }

  /// The number after the oldest files that have at most so many bytes, or after the oldest one;
  /// [JournalFiles#NONE] if that is all files.
  long after(long bytesMax) {
    long bytes = 0;
    for (File each : used) {
      bytes += each == current ? each.size - space() : each.size;
      if (bytes > bytesMax && each != used.getFirst()) {
        return each.number;
      }
    }
    return JournalFiles.NONE;
  }

  /// The number of the first group in the files from a number on.
  ///
  /// @param nextGroup the number of the next group that is written
  long firstGroupFrom(long number, long nextGroup) {
    return used.stream()
        .filter(each -> each.number >= number)
        .mapToLong(each -> each.firstGroup)
        .findFirst()
        .orElse(nextGroup);
  }

  /// Whether the backlog must stay small.
  boolean isBounded() {
    Disk.Space space = disk.space();
    return !owner.isFinalized()
        || (space.totalBytes() > 0
            && space.freeBytes() < FREE_JOURNALS_MIN * settings.boundedBytesMax());
  }

  /// Takes the place of a group, and returns a lease of its file.
  FileSlice take(int bytes, long batchBytes) {
    File file = requireNonNull(current);
    file.batchBytes += batchBytes;
    if (file.oldestMs == Long.MAX_VALUE) {
      file.oldestMs = loop.wallMs();
    }
    fillingCostBytes =
        Math.clamp(
            fillingCostBytes + bytes - settings.unwrittenCostBytes(),
            -settings.fileBytesMin(),
            settings.fileBytesMin());
    FileSlice place = requireNonNull(file.open).slice(JournalFiles.position(position), bytes);
    position += bytes;
    file.isUnwritten &= space() >= settings.groupBytesMax();
    if (JournalFiles.number(position) > file.number) {
      // A full file of the largest size ends at the next file's first address.
      retire();
    } else if (isCurrentTooSlow()) {
      deleteSpares(each -> each.isUnwritten);
      if (!spares.isEmpty()) {
        // The rest counts as dead, so that bursts can't fill the disk with unused files.
        file.batchBytes += space();
        retire();
      }
    }

    prepare();
    return place;
  }

  /// Whether a heavy load has left a file without zeros to short groups, which would take hours to
  /// fill it.
  private boolean isCurrentTooSlow() {
    return current != null && current.isUnwritten && fillingCostBytes == -settings.fileBytesMin();
  }

  /// Continues in the next file, and returns false if that is not ready.
  boolean advance(long firstGroup) {
    retire();
    current = spares.poll();
    if (current != null) {
      current.firstGroup = firstGroup;
      used.add(current);
      usedBytes += current.size;
      position = JournalFiles.start(current.number);
    }
    prepare();
    return current != null;
  }

  /// Writes no more groups to the files so far.
  void retire() {
    if (current != null) {
      current.close();
    }
    current = null;
    position =
        Math.max(position, JournalFiles.start(used.isEmpty() ? 0 : used.getLast().number + 1));
  }

  /// Frees the files before a number, which the stored header no longer needs.
  void freeBefore(long number) {
    List<File> gone = new ArrayList<>();
    while (!used.isEmpty() && used.getFirst().number < number) {
      File file = used.remove();
      Invariant.check(file != current, "the current file must not be freed", number);
      usedBytes -= file.size;
      boolean isUnfit = file.mustDelete || file.isUnwritten;
      deletedBytes = Math.min(deletedBytes + (isUnfit ? file.size : 0), settings.fileBytesMax());
      boolean isReusable =
          !lacksSpace
              && !isUnfit
              && file.size >= settings.fileBytesMin()
              && file.size % Folder.SECTOR_BYTES == 0;
      (isReusable && spareBytes() < settings.fileBytesMax() ? toRecycle : gone).add(file);
    }
    delete(gone);
    prepare();
  }

  /// On a full disk, sorting needs all space that the journal can give up.
  void lacksSpace(boolean lacks) {
    lacksSpace = lacks;
    if (lacks) {
      deleteSpares(_ -> true);
    }
  }

  /// Stops using the files that may have bytes from a time or earlier.
  ///
  /// @return the number before which all files must be freed
  long erase(long ms) {
    Stream.of(used.stream(), spares.stream(), toRecycle.stream(), Stream.ofNullable(preparing))
        .flatMap(all -> all)
        .forEach(each -> each.mustDelete |= each.oldestMs <= ms);
    deleteSpares(each -> each.mustDelete);
    long end =
        used.stream()
            .filter(each -> each.mustDelete)
            .mapToLong(each -> each.number + 1)
            .max()
            .orElse(0);
    if (end > JournalFiles.number(position)) {
      retire();
    }
    return end;
  }

  /// Has the files with groups deleted once they are freed.
  void distrust() {
    used.forEach(each -> each.mustDelete = true);
  }

  /// Closes all files, and prepares no more.
  void close() {
    retire();
    spares.forEach(File::close);
    spares.clear();
    isClosed = true;
  }

  /// Begins to get the next spare ready, if one is due.
  void prepare() {
    if (preparing != null || isClosed) {
      return;
    }
    boolean isDue =
        spares.isEmpty()
            && (owner.isWaiting()
                || (!lacksSpace
                    && (current == null || space() < current.size / 2 || isCurrentTooSlow())));
    boolean mayGrow =
        !isBounded()
            || lacksSpace
            || deletedBytes > 0
            || usedBytes + settings.fileBytesMin()
                <= Math.max(settings.boundedBytesMax(), 2L * settings.fileBytesMin());
    if (!toRecycle.isEmpty()) {
      File old = toRecycle.remove();
      prepare(
          new File(nextNumber++, old.size, old.oldestMs),
          (folder, path) -> {
            try {
              folder.rename(JournalFiles.path(old.number), path);
            } catch (IOException cause) {
              LogTasks.full(cause);
              LogTasks.deleteIfThere(folder, JournalFiles.path(old.number));
              throw cause;
            }
            return folder.openDurable(path);
          });
    } else if (isDue && mayGrow) {
      deletedBytes = Math.max(0, deletedBytes - settings.fileBytesMin());
      boolean isFilled = fillingCostBytes <= 0;
      int size =
          isFilled || isBounded()
              ? settings.fileBytesMin()
              : (int)
                  Math.clamp(
                      usedBytes & -Folder.SECTOR_BYTES,
                      settings.fileBytesMin(),
                      settings.fileBytesMax());
      var file = new File(nextNumber++, size, Long.MAX_VALUE);
      file.isUnwritten = !isFilled;
      prepare(file, (folder, path) -> create(folder, path, size, isFilled));
    }
  }

  private interface Opener {
    DiskFile open(Folder folder, String path) throws IOException;
  }

  private void prepare(File file, Opener opener) {
    preparing = file;
    disk.run(
        loop,
        Lanes.JOURNAL_FILES,
        folder -> open(folder, file, opener),
        Outcome.of(isOpen -> prepared(file, isOpen, true), owner::failed));
  }

  /// Runs in a disk task, which owns the file meanwhile.
  ///
  /// @return false if disk space or descriptors were lacking
  private static boolean open(Folder folder, File file, Opener opener) throws IOException {
    String path = JournalFiles.path(file.number);
    try {
      file.open = opener.open(folder, path);
      folder.sync(JournalFiles.FOLDER);
      return true;
    } catch (IOException cause) {
      file.close();
      LogTasks.full(cause);
      LogTasks.deleteIfThere(folder, path);
      return false;
    }
  }

  private static DiskFile create(Folder folder, String path, int size, boolean isFilled)
      throws IOException {
    folder.makeFolders(JournalFiles.FOLDER);
    folder.sync("");
    DiskFile file = folder.open(path);
    try {
      file.allocate(size);
      file.sync();
    } finally {
      file.close();
    }
    DiskFile durable = folder.openDurable(path);
    try {
      JournalFormat.zeroFill(durable, 0, isFilled ? size : 0);
      return durable;
    } catch (IOException cause) {
      durable.close();
      throw cause;
    }
  }

  private void prepared(File file, boolean isOpen, boolean mayUseReserve) {
    if (isClosed) {
      file.close();
    } else if (isOpen) {
      preparing = null;
      spares.add(file);
      deleteSpares(each -> each.mustDelete);
      owner.fileAdded();
      prepare();
    } else if (!mayUseReserve || !createInReserve(file.number)) {
      loop.after(
          RETRY_MS,
          () -> {
            preparing = null;
            prepare();
          });
      owner.lacksFile();
    }
  }

  private boolean createInReserve(long number) {
    File[] file = new File[1];
    return owner.spendReserve(
        size -> {
          file[0] = new File(number, size, Long.MAX_VALUE);
          return folder -> open(folder, file[0], (_, path) -> create(folder, path, size, false));
        },
        Outcome.of(isOpen -> prepared(file[0], isOpen, false), owner::failed));
  }

  private long spareBytes() {
    return Stream.concat(spares.stream(), toRecycle.stream()).mapToLong(each -> each.size).sum();
  }

  private void deleteSpares(Predicate<File> isUnwanted) {
    List<File> gone =
        Stream.concat(spares.stream(), toRecycle.stream()).filter(isUnwanted).toList();
    spares.removeAll(gone);
    toRecycle.removeAll(gone);
    delete(gone);
  }

  private void delete(List<File> files) {
    if (files.isEmpty()) {
      return;
    }
    files.forEach(File::close);
    List<String> paths = files.stream().map(each -> JournalFiles.path(each.number)).toList();
    disk.run(
        loop,
        Lanes.RESERVE,
        folder -> {
          for (String path : paths) {
            LogTasks.deleteIfThere(folder, path);
          }
          folder.sync(JournalFiles.FOLDER);
          return true;
        },
        Outcome.of(
            _ -> {},
            cause -> {
              if (!ResourceExhaustion.causedBy(cause)) {
                owner.failed(cause);
              } else if (!isClosed) {
                loop.after(RETRY_MS, () -> delete(files));
              }
            }));
  }
}
