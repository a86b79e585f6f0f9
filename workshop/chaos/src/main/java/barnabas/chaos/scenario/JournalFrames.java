package barnabas.chaos.scenario;

import barnabas.chaos.fault.FileCorrupter;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Lists the frames that the last run wrote to an intact journal. It follows
/// `docs/format/journal.md`, and shares no code with the replay that it checks.
final class JournalFrames {
  private static final int SECTOR_BYTES = 4096;

  // Positions in the journal's head.
  private static final int RUN = 24;
  private static final int CAPACITY = 32;

  // Positions in a group.
  private static final int GROUP_MAGIC = 0x424A_4752;
  private static final int GROUP_RUN = 8;
  private static final int GROUP_LENGTH = 32;
  private static final int GROUP_HEAD_BYTES = 64;

  // Positions in a frame.
  private static final int TOPIC_ID = 8;
  private static final int BASE_OFFSET = 24;
  private static final int COMPRESSED = 40;
  private static final int PARTITION = 56;
  private static final int LENGTH = 60;
  private static final int FRAME_HEAD_BYTES = 64;

  private final ByteBuffer file;
  private final long flipped;

  /// @param log the name of the log's folder
  /// @param flipped whether the flip may have changed the frame
  record Frame(String log, long baseOffset, boolean flipped) {}

  private JournalFrames(ByteBuffer file, long flipped) {
    this.file = file;
    this.flipped = flipped;
  }

  /// @param flipped the first byte that differs in the damaged copy of the journal; -1 for none
  static List<Frame> read(Path intact, long flipped) throws IOException {
    return new JournalFrames(ByteBuffer.wrap(Files.readAllBytes(intact)), flipped).frames();
  }

  private List<Frame> frames() {
    List<Frame> frames = new ArrayList<>();
    for (int group = 0; group < file.getLong(CAPACITY); group += SECTOR_BYTES) {
      if (intAt(group) == GROUP_MAGIC && longAt(group + GROUP_RUN) == file.getLong(RUN)) {
        int end = group + intAt(group + GROUP_LENGTH);
        for (int frame = group + GROUP_HEAD_BYTES; frame < end; frame += size(frame)) {
          frames.add(frameAt(frame));
        }
      }
    }
    return frames;
  }

  private Frame frameAt(int frame) {
    Uuid topicId = new Uuid(longAt(frame + TOPIC_ID), longAt(frame + TOPIC_ID + Long.BYTES));
    long lastFlipped = flipped + FileCorrupter.FLIP_BYTES_MAX - 1;
    boolean isFlipped =
        flipped >= 0
            && Math.floorMod(lastFlipped - inFile(frame), file.getLong(CAPACITY))
                < size(frame) + FileCorrupter.FLIP_BYTES_MAX - 1;
    return new Frame(
        topicId + "." + intAt(frame + PARTITION), longAt(frame + BASE_OFFSET), isFlipped);
  }

  private int size(int frame) {
    int stored = intAt(frame + (intAt(frame + COMPRESSED) > 0 ? COMPRESSED : LENGTH));
    return FRAME_HEAD_BYTES + Math.ceilDiv(stored, Long.BYTES) * Long.BYTES;
  }

  private int intAt(int position) {
    return file.getInt(inFile(position));
  }

  private long longAt(int position) {
    return file.getLong(inFile(position));
  }

  /// A group that reaches the ring's end continues at its beginning.
  private int inFile(int position) {
    return Math.toIntExact(FileCorrupter.RING_BEGIN + position % file.getLong(CAPACITY));
  }
}
