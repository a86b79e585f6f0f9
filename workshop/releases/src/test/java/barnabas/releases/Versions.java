package barnabas.releases;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/// Gives stored files another format version, with the checksums that belong to it: what a later
/// release would write, as far as an earlier one can see.
final class Versions {
  private static final int SECTOR_BYTES = 4096;

  private Versions() {}

  static void set(Path file, int version) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    String name = file.getFileName().toString();
    if (name.startsWith("barnabas.")) {
      bytes = text(bytes, version);
    } else if (name.equals("journal.ring")) {
      ringHead(bytes.slice(0, SECTOR_BYTES), version);
      ringHead(bytes.slice(SECTOR_BYTES, SECTOR_BYTES), version);
    } else if (name.endsWith(".snapshot")) {
      snapshot(bytes, version);
    } else if (file.getParent().endsWith("metadata")) {
      bytes.putInt(8, version);
      bytes.putInt(12, crc(ByteBuffer.allocate(16), bytes.slice(0, 12), bytes.slice(16, 16)));
    } else {
      whole(bytes, version);
      if (name.equals("facts")) {
        whole(bytes.slice(SECTOR_BYTES, bytes.limit() - SECTOR_BYTES), version);
      }
    }
    Files.write(file, bytes.array());
  }

  private static ByteBuffer text(ByteBuffer bytes, int version) {
    String text = StandardCharsets.US_ASCII.decode(bytes).toString();
    String lines =
        text.substring(0, text.indexOf("checksum="))
            .replaceFirst("version=\\d+", "version=" + version);
    byte[] ascii = lines.getBytes(StandardCharsets.US_ASCII);
    String checksum = HexFormat.of().toHexDigits(crc(ByteBuffer.wrap(ascii)));
    return ByteBuffer.wrap(
        (lines + "checksum=" + checksum + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  private static void ringHead(ByteBuffer head, int version) {
    head.putInt(8, version);
    head.putInt(4, crc(head.slice(8, SECTOR_BYTES - 8)));
  }

  private static void whole(ByteBuffer bytes, int version) {
    int covered = 12 + bytes.getInt(8);
    bytes.putInt(4, version);
    bytes.putInt(covered, crc(bytes.slice(0, covered)));
  }

  private static void snapshot(ByteBuffer bytes, int version) {
    bytes.putInt(8, version);
    int end = bytes.limit() - 12;
    ByteBuffer place = ByteBuffer.allocate(16).putLong(bytes.getLong(12)).putLong(end).flip();
    bytes.putInt(end + 8, crc(place, bytes.slice(0, 28), bytes.slice(end + 4, 4)));
  }

  private static int crc(ByteBuffer... pieces) {
    CRC32C crc = new CRC32C();
    for (ByteBuffer piece : pieces) {
      crc.update(piece);
    }
    return (int) crc.getValue();
  }
}
