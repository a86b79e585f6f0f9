package barnabas.quorum;

import barnabas.wire.Uuid;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The broker incarnation that last used a log directory: a small text file at its root. A disk
/// that was restored from an older copy is detected by comparing this file with the last
/// incarnation in the metadata.
///
/// ```
/// version=1
/// begun=Zx0pVq7mTnS8y5wT3c6eRg
/// before=AAAAAAAAAAAAAAAAAAAAAA
/// epoch=0000000000000000017
/// turn=0000000000000000042
/// checksum=1a2b3c4d
/// ```
///
/// The checksum is the CRC-32C of the lines above it. The file is smaller than 512 bytes and
/// updated in place, so an update needs no free space and is atomic on power failure.
///
/// @param begun the id with which the latest incarnation registers
/// @param before the incarnation in the metadata at that time; zero once `begun` has registered
/// @param epoch the broker epoch of the previous incarnation
/// @param turn a counter within an incarnation; it advances only once all directories have stored
///   the current value
public record IncarnationMarker(Uuid begun, Uuid before, long epoch, long turn) {

  /// The name of the file.
  public static final String FILE = "barnabas.life";

  private static final int FILE_BYTES_MAX = 512;
  private static final CheckedLines LINES =
      new CheckedLines(FILE, "begun", "before", "epoch", "turn");

  /// Whether this marker is current, given the incarnation that the metadata has as the node's
  /// last.
  public boolean follows(@Nullable Uuid incarnation) {
    return incarnation != null && (incarnation.equals(begun) || incarnation.equals(before));
  }

  /// The marker after its incarnation has registered.
  public IncarnationMarker registered() {
    return new IncarnationMarker(begun, Uuid.ZERO, epoch, 0);
  }

  /// The marker with the next turn number.
  public IncarnationMarker next() {
    return new IncarnationMarker(begun, before, epoch, turn + 1);
  }

  /// Reads a directory's marker; null if it is missing or corrupt. For use inside a disk task.
  public static @Nullable IncarnationMarker read(Folder folder) throws IOException {
    CheckedLines.Content found = content(folder);
    if (found == null) {
      return null;
    }
    List<String> values = found.values();
    return new IncarnationMarker(
        Uuid.parse(values.get(0)),
        Uuid.parse(values.get(1)),
        Long.parseLong(values.get(2)),
        Long.parseLong(values.get(3)));
  }

  private static CheckedLines.@Nullable Content content(Folder folder) throws IOException {
    if (!folder.exists(FILE)) {
      return null;
    }
    DiskFile file = folder.open(FILE);
    try {
      return file.size() > FILE_BYTES_MAX
          ? null
          : LINES.read(
              StandardCharsets.UTF_8.decode(StoredFiles.readAll(file, FILE_BYTES_MAX)).toString());
    } finally {
      file.close();
    }
  }

  /// Throws if the file has an unsupported version.
  static void checkVersion(Folder folder) throws IOException {
    content(folder);
  }

  /// Durably writes this marker to a directory. For use inside a disk task.
  public void write(Folder folder) throws IOException {
    CheckedLines.Content there = content(folder);
    String text =
        LINES.text(
            there == null ? List.of() : there.others(),
            begun,
            before,
            inDigits(epoch),
            inDigits(turn));
    boolean made = !folder.exists(FILE);
    DiskFile file = folder.open(FILE);
    try {
      file.write(0, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
      file.sync();
    } finally {
      file.close();
    }
    if (made) {
      folder.sync("");
    }
  }

  private static String inDigits(long number) {
    return String.format(Locale.ROOT, "%019d", number);
  }
}
