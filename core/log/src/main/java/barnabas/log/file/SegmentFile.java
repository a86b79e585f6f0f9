package barnabas.log.file;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.ExtentIndex.Extent;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.ReadableFile;
import barnabas.world.SharedSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bytes of a segment: its file, followed by its [extents][ExtentIndex] in the journal. For use
/// inside a disk task.
///
/// The segment may be sorted while it is read. Bytes that neither place has are read as zeros,
/// which the checks of batches report as damage.
public final class SegmentFile implements ReadableFile, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentFile.class);

  /// So many bytes of frames are read together.
  private static final int READ_BYTES = 1 << 20;

  /// The guess for the length of a frame that follows no other.
  private static final int GUESSED_BYTES_MAX = 256 << 10;

  private final Folder folder;
  private final LogId log;
  private final long base;
  private final DiskFile file;
  private final FrameReader frames;
  private final List<Runnable> closers = new ArrayList<>(2);
  private final ExtentIndex newer;
  private @Nullable DiskFile indexFile;
  private ExtentIndex stored = indexOf(Reader.NO_BYTES);
  private int fileBytes;
  private boolean hasMissedBytes;

  private SegmentFile(Folder folder, LogId log, long base, DiskFile file, ByteBuffer newer) {
    this.folder = folder;
    this.log = log;
    this.base = base;
    this.file = file;
    this.frames = new FrameReader(folder, log, base);
    this.newer = indexOf(newer);
  }

  /// Creates the segment's file if there is none.
  public static SegmentFile open(Folder folder, LogId log, long base) throws IOException {
    DiskFile file = folder.open(LogFiles.segment(log, base));
    var segment = new SegmentFile(folder, log, base, file, Reader.NO_BYTES);
    segment.closers.add(file::close);
    return segment.load();
  }

  /// The same for a file that the caller keeps open.
  ///
  /// @param newer the entries of extents that may not be stored yet
  public static SegmentFile of(Folder folder, LogId log, long base, DiskFile file, ByteBuffer newer)
      throws IOException {
    return new SegmentFile(folder, log, base, file, newer).load();
  }

  /// The size of a segment whose file exists.
  public static int sizeOf(Folder folder, LogId log, long base) throws IOException {
    try (SegmentFile segment = open(folder, log, base)) {
      return segment.size();
    }
  }

  /// The index comes first: once the sorter has deleted it, the file has all its bytes.
  private SegmentFile load() throws IOException {
    try {
      if (folder.openIfExists(LogFiles.extents(log, base)) instanceof DiskFile index) {
        use(index);
      }
      measure();
      return this;
    } catch (IOException cause) {
      close();
      throw cause;
    }
  }

  private void use(DiskFile index) throws IOException {
    closers.add(index::close);
    indexFile = index;
    stored = new ExtentIndex(index, index.size());
  }

  private static ExtentIndex indexOf(ByteBuffer entries) {
    return new ExtentIndex(new BytesFile("extents", entries), entries.limit());
  }

  private void measure() throws IOException {
    fileBytes = (int) Math.min(file.size(), Integer.MAX_VALUE);
  }

  @Override
  public String path() {
    return file.path();
  }

  /// The size of the file alone.
  public int fileBytes() {
    return fileBytes;
  }

  public int size() throws IOException {
    return Math.max(
        fileBytes, Math.max(stored.endBefore(stored.count()), newer.endBefore(newer.count())));
  }

  /// The segment was last changed with its file or with its index.
  public Folder.Times times() throws IOException {
    Folder.Times own = folder.times(path());
    String index = LogFiles.extents(log, base);
    try {
      return folder.exists(index)
          ? new Folder.Times(
              own.madeMs(), Math.max(own.changedMs(), folder.times(index).changedMs()))
          : own;
    } catch (IOException cause) {
      if (folder.exists(index)) {
        throw cause;
      }
      // The segment was sorted meanwhile.
      return folder.times(path());
    }
  }

  /// Makes later reads return zeros in place of an [UnreadableFrameException].
  public void skipUnreadableFrames() {
    frames.skipsUnreadable = true;
  }

  /// Whether a read has returned zeros in place of bytes that are damaged in the journal.
  public boolean hasMissedBytes() {
    return hasMissedBytes;
  }

  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    int count = Math.clamp(size() - position, 0, target.remaining());
    if (position + count <= fileBytes) {
      return file.read(position, target);
    }
    read((int) position, count, target::put);
    return count;
  }

  /// Passes exactly the bytes of a range to a sink. Each buffer is valid only during its call.
  public void read(int position, int count, Folder.Action<ByteBuffer> sink) throws IOException {
    var range = new Range(position, position + count, sink);
    range.copyFile(fileBytes);
    range.copyExtents(stored);
    range.copyExtents(newer);
    range.fillUpTo(range.end);
  }

  /// Begins to load the frames of a range that will probably be read next, and does not wait.
  public void readAhead(int position, int end) {
    try {
      forEachRun(stored, Math.max(position, fileBytes), end, frames::readAhead);
      forEachRun(
          newer, Math.max(position, stored.endBefore(stored.count())), end, frames::readAhead);
    } catch (IOException cause) {
      // The read of that range reports the failure, if it lasts.
      LOG.debug("{}: not reading ahead: {}", path(), cause.getMessage());
    }
  }

  /// Visits the frames of a range, in runs that lie in one file of the journal.
  private static void forEachRun(
      ExtentIndex index, int from, int end, Folder.Action<List<FrameReader.Wanted>> action)
      throws IOException {
    int first = from < end ? index.search(each -> each.end() > from) : index.count();
    int position = first > 0 ? index.endBefore(first) : from;
    List<FrameReader.Wanted> run = new ArrayList<>();
    int runFrom = position;
    for (int i = first; i < index.count() && position < end; i++) {
      if (index.get(i) instanceof Extent extent && extent.end() > position) {
        if (!run.isEmpty()
            && (run.getLast().extent().file() != extent.file()
                || position - runFrom >= READ_BYTES)) {
          action.run(run);
          run.clear();
          runFrom = position;
        }
        run.add(
            new FrameReader.Wanted(extent, Math.min(extent.end() - position, GUESSED_BYTES_MAX)));
        position = extent.end();
      }
    }
    if (!run.isEmpty()) {
      action.run(run);
    }
  }

  /// The backlog; null if the segment is sorted.
  public @Nullable Backlog backlog() throws IOException {
    return fileAt(fileBytes) == JournalFiles.NONE
        ? null
        : new Backlog(base, fileBytes, fileAt(fileBytes));
  }

  /// The journal's file that has the first stored extent from a position on, or
  /// [JournalFiles#NONE].
  public long fileAt(int position) throws IOException {
    return stored.first(each -> each.end() > position) instanceof Extent next
        ? next.file()
        : JournalFiles.NONE;
  }

  /// The end of the stored extents in the journal's files before a number. It is the largest value
  /// if no later extent follows.
  public int endBefore(long journalFile) throws IOException {
    int later = stored.search(each -> each.file() >= journalFile);
    return stored.firstFrom(later) == null ? Integer.MAX_VALUE : stored.endBefore(later);
  }

  /// Drops the bytes that the sorter may not have synced before a crash: the last ones, as far as
  /// the journal still has them all. They would hide their intact copies.
  public void distrustSorted() throws IOException {
    int first = stored.search(each -> each.end() > fileBytes);
    while (stored.lastBefore(first) instanceof Extent last
        && JournalFiles.hasBytes(folder, last.file())) {
      first = Math.min(first - 1, stored.search(each -> each.file() >= last.file()));
    }
    if (stored.firstFrom(first) instanceof Extent extent
        && JournalFiles.hasBytes(folder, extent.file())) {
      // The file was synced up to the first entry when the index was created.
      int[] start = {first > 0 ? stored.endBefore(first) : Math.min(fileBytes, extent.end())};
      if (first == 0) {
        var header = new FrameReader(folder, log, base);
        header.skipsUnreadable = true;
        int length = Math.clamp(extent.end() - fileBytes, 0, GUESSED_BYTES_MAX);
        header.read(
            List.of(new FrameReader.Wanted(extent, length)), (position, _) -> start[0] = position);
      }
      if (start[0] < fileBytes) {
        file.resize(start[0]);
        file.sync();
        measure();
      }
    }
  }

  /// Appends entries to the stored extents, after dropping those that end after a position. They
  /// are not durable yet.
  public void storeExtents(int position, ByteBuffer entries) throws IOException {
    if (indexFile == null) {
      use(folder.open(LogFiles.extents(log, base)));
    }
    DiskFile index = requireNonNull(indexFile);
    long at = (long) stored.search(each -> each.end() > position) * ExtentIndex.ENTRY_BYTES;
    if (index.size() > at) {
      index.resize(at);
    }
    index.write(at, entries.duplicate());
    stored = new ExtentIndex(index, at + entries.remaining());
  }

  /// Cuts the segment, unless it is shorter. That needs no free space, and is not durable yet.
  public void truncate(int size) throws IOException {
    if (indexFile != null) {
      int count = size <= fileBytes ? 0 : stored.search(each -> each.end() > size);
      if (size > Math.max(fileBytes, stored.endBefore(count))
          && stored.firstFrom(count) instanceof Extent split) {
        ByteBuffer entry = ByteBuffer.allocate(ExtentIndex.ENTRY_BYTES);
        new Extent(size, split.address()).write(new CRC32C(), entry);
        indexFile.write((long) count++ * ExtentIndex.ENTRY_BYTES, entry.flip());
      }
      indexFile.resize((long) count * ExtentIndex.ENTRY_BYTES);
      stored = new ExtentIndex(indexFile, (long) count * ExtentIndex.ENTRY_BYTES);
    }
    fileBytes = Math.min(size, fileBytes);
    file.resize(fileBytes);
  }

  /// See [LogTasks#writeAgain]. Frames in the journal are durable already.
  public void writeAgain(int from, int to) throws IOException {
    LogTasks.writeAgain(file, from, Math.min(to, fileBytes));
  }

  /// Syncs the file and the index.
  public void sync(SharedSync syncs) throws IOException {
    syncs.add(file);
    syncExtents(syncs);
  }

  public void syncExtents(SharedSync syncs) throws IOException {
    if (indexFile != null) {
      syncs.add(indexFile);
    }
  }

  /// Durably deletes the index of a segment whose file has all its bytes.
  public void deleteExtents() throws IOException {
    file.sync();
    LogTasks.deleteIfThere(folder, LogFiles.extents(log, base));
    folder.sync(log.folderName());
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
    closers.clear();
  }

  /// A read in progress, whose bytes before `next` are delivered.
  private final class Range {
    private final int end;
    private final Folder.Action<ByteBuffer> sink;
    private int next;

    Range(int position, int end, Folder.Action<ByteBuffer> sink) {
      this.next = position;
      this.end = end;
      this.sink = sink;
    }

    void copyFile(int limit) throws IOException {
      while (next < Math.min(limit, end)) {
        var piece = ByteBuffer.allocate(Math.min(READ_BYTES, Math.min(limit, end) - next));
        hasMissedBytes |= file.read(next, piece) < piece.capacity();
        next += piece.capacity();
        sink.run(piece.clear());
      }
    }

    void copyExtents(ExtentIndex index) throws IOException {
      forEachRun(index, next, end, run -> frames.read(run, this::copyFrame));
    }

    private void copyFrame(int position, ByteBuffer bytes) throws IOException {
      fillUpTo(position);
      int count = Math.min(end, position + bytes.limit()) - next;
      if (count > 0) {
        sink.run(bytes.slice(next - position, count));
        next += count;
      }
    }

    /// Delivers bytes that the journal lacks. They may have been sorted meanwhile.
    void fillUpTo(int position) throws IOException {
      if (next < Math.min(position, end)) {
        measure();
        copyFile(position);
      }
    }
  }
}
