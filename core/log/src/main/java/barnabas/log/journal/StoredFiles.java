package barnabas.log.journal;

import barnabas.log.file.FrameHeader;
import barnabas.log.file.JournalFiles;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The journal's files as a [GroupSource]. They are read through the page cache, since the logs'
/// scans need the same bytes next.
final class StoredFiles implements GroupSource {
  private final Folder folder;
  private final NavigableSet<Long> numbers;
  private @Nullable DiskFile open;
  private long openNumber = -1;

  StoredFiles(Folder folder) throws IOException {
    this.folder = folder;
    this.numbers = JournalFiles.list(folder);
  }

  @Override
  public String path() {
    return JournalFiles.FOLDER;
  }

  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    if (openNumber != JournalFiles.number(position)) {
      close();
      openNumber = JournalFiles.number(position);
      open = folder.openIfExists(JournalFiles.path(openNumber));
    }
    try {
      return open == null ? 0 : open.read(JournalFiles.position(position), target);
    } catch (IOException cause) {
      throw new IOException(
          "cannot replay the journal from %s: %s".formatted(place(position), cause.getMessage()),
          cause);
    }
  }

  @Override
  public long nextFile(long position) {
    return numbers.higher(JournalFiles.number(position)) instanceof Long next
        ? JournalFiles.start(next)
        : -1;
  }

  @Override
  public String place(long position) {
    return "byte %d of %s"
        .formatted(
            JournalFiles.position(position), JournalFiles.path(JournalFiles.number(position)));
  }

  @Override
  public int storedBytes(FrameHeader header) {
    return header.length();
  }

  @Override
  public ByteBuffer decode(FrameHeader header, ByteBuffer stored) {
    return stored;
  }

  @Override
  public JournalFrame describe(
      long group,
      long position,
      FrameHeader header,
      ByteBuffer bytes,
      boolean isIntact,
      boolean followsLoss) {
    boolean endsAppend =
        (header.flags() & FrameHeader.IS_CONTINUED) == 0
            && !(followsLoss && (header.flags() & FrameHeader.CONTINUES) != 0);
    return new JournalFrame(
        group,
        position,
        header.log(),
        header.baseOffset(),
        header.baseOffset() + header.offsets(),
        endsAppend,
        header.segmentBase(),
        header.position(),
        header.length(),
        header.durableEnd());
  }

  @Override
  public void close() {
    if (open != null) {
      open.close();
    }
    open = null;
    openNumber = -1;
  }
}
