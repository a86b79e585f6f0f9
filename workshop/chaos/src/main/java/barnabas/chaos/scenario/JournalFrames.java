package barnabas.chaos.scenario;

import barnabas.chaos.fault.FileCorrupter;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Lists the frames in the files of an intact journal. It follows `docs/format/journal.md`, and
/// shares no code with the replay that it checks.
final class JournalFrames {
  private static final int SECTOR_BYTES = 4096;
  private static final long ADDRESSES_PER_FILE = 64 << 20;

  // Positions in a group.
  private static final int GROUP_MAGIC = 0x424A_4752;
  private static final int GROUP_ADDRESS = 24;
  private static final int GROUP_LENGTH = 32;
  private static final int GROUP_HEAD_BYTES = 64;

  // Positions in a frame.
  private static final int TOPIC_ID = 8;
  private static final int BASE_OFFSET = 24;
  private static final int PARTITION = 56;
  private static final int FLAGS_AND_LENGTH = 60;
  private static final int FRAME_HEAD_BYTES = 64;

  private static final int LENGTH_MASK = 0xFF_FFFF;
  private static final int HAS_EARLIER_FRAME = 1 << 24;

  private final ByteBuffer file;
  private final long firstAddress;

  /// The frames of one append count as one.
  ///
  /// @param log the name of the log's folder
  /// @param flipped whether the flip may have changed the frame
  record Frame(String log, long baseOffset, boolean flipped) {}

  private JournalFrames(Path path) throws IOException {
    file = ByteBuffer.wrap(Files.readAllBytes(path));
    firstAddress = Long.parseLong(String.valueOf(path.getFileName())) * ADDRESSES_PER_FILE;
  }

  /// The frames of a file and of the others in its folder.
  ///
  /// @param flipped the first byte that differs in the damaged copy of that file; -1 for none
  static List<Frame> read(Path intact, long flipped) throws IOException {
    List<Frame> frames = new ArrayList<>();
    try (Stream<Path> files = Files.list(intact.resolveSibling(""))) {
      for (Path path : files.sorted().toList()) {
        new JournalFrames(path).addTo(frames, path.equals(intact) ? flipped : -1);
      }
    }
    return frames;
  }

  /// The position after a file's last group; 0 for a spare.
  static int usedBytes(Path path) {
    try {
      var journal = new JournalFrames(path);
      return journal.groups().stream().mapToInt(journal::groupEnd).max().orElse(0);
    } catch (IOException cause) {
      throw new UncheckedIOException(cause);
    }
  }

  /// The groups from a file's earlier use have other addresses.
  private List<Integer> groups() {
    List<Integer> groups = new ArrayList<>();
    for (int at = 0; at + SECTOR_BYTES <= file.limit(); at += SECTOR_BYTES) {
      if (file.getInt(at) == GROUP_MAGIC && file.getLong(at + GROUP_ADDRESS) == firstAddress + at) {
        groups.add(at);
      }
    }
    return groups;
  }

  private int groupEnd(int group) {
    return group + file.getInt(group + GROUP_LENGTH);
  }

  private void addTo(List<Frame> frames, long flipped) {
    for (int group : groups()) {
      for (int at = group + GROUP_HEAD_BYTES; at < groupEnd(group); at += size(at)) {
        Frame frame = frameAt(at, flipped);
        if ((file.getInt(at + FLAGS_AND_LENGTH) & HAS_EARLIER_FRAME) == 0) {
          frames.add(frame);
        } else if (frame.flipped) {
          int first = frames.lastIndexOf(new Frame(frame.log, frame.baseOffset, false));
          if (first >= 0) {
            frames.set(first, frame);
          }
        }
      }
    }
  }

  private Frame frameAt(int at, long flipped) {
    Uuid topicId = new Uuid(file.getLong(at + TOPIC_ID), file.getLong(at + TOPIC_ID + Long.BYTES));
    boolean isFlipped =
        flipped >= 0 && flipped + FileCorrupter.FLIP_BYTES_MAX > at && flipped < at + size(at);
    return new Frame(
        topicId + "." + file.getInt(at + PARTITION), file.getLong(at + BASE_OFFSET), isFlipped);
  }

  private int size(int frame) {
    int length = file.getInt(frame + FLAGS_AND_LENGTH) & LENGTH_MASK;
    return FRAME_HEAD_BYTES + Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
  }
}
