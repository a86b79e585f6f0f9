package barnabas.tables.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/// The checksum of a manifest or manifest list (docs/format/tables.md). Avro has one only with
/// Snappy, which not all engines read. So it is part of the sync marker, whose value is arbitrary.
final class ManifestChecksum {
  private static final int MARKER_BYTES = 16;
  private static final int CHECKSUM_AT = MARKER_BYTES - Integer.BYTES;

  /// `BCRC` in ASCII.
  private static final int MAGIC = 0x42435243;

  private ManifestChecksum() {}

  /// Also for another engine's file, whose end can be checked.
  static boolean appliesTo(String location) {
    return location.endsWith(".avro");
  }

  /// Changes the markers of a complete file in place.
  static byte[] add(byte[] file) {
    List<Integer> markers = markers(file);
    int checksum = checksum(file, markers);
    markers.forEach(
        at -> ByteBuffer.wrap(file).putInt(at, MAGIC).putInt(at + CHECKSUM_AT, checksum));
    return file;
  }

  /// Accepts a whole file without a checksum. Avro itself would read a cut file without an error.
  static byte[] verified(String location, byte[] file) throws IOException {
    var bytes = ByteBuffer.wrap(file);
    int last = file.length - MARKER_BYTES;
    if (!endsWithItsMarker(file)
        || (bytes.getInt(last) == MAGIC
            && bytes.getInt(last + CHECKSUM_AT) != checksum(file, markers(file)))) {
      throw new IOException(location + " does not match its checksum");
    }
    return file;
  }

  /// Whether the last bytes are the marker that the header names.
  private static boolean endsWithItsMarker(byte[] file) {
    try {
      BinaryDecoder header = DecoderFactory.get().binaryDecoder(file, null);
      header.skipFixed(DataFileConstants.MAGIC.length);
      for (long count = header.skipMap(); count != 0; count = header.skipMap()) {
        for (long i = 0; i < 2 * count; i++) {
          header.skipBytes();
        }
      }
      byte[] marker = new byte[MARKER_BYTES];
      header.readFixed(marker);
      return Arrays.equals(marker, 0, MARKER_BYTES, file, file.length - MARKER_BYTES, file.length);
    } catch (IOException | AvroRuntimeException | UnsupportedOperationException _) {
      return false;
    }
  }

  /// The marker follows the header and each block, so the file ends with it.
  private static List<Integer> markers(byte[] file) {
    List<Integer> found = new ArrayList<>();
    int last = file.length - MARKER_BYTES;
    for (int at = 0; at <= last; ) {
      if (file[at] == file[last]
          && Arrays.equals(file, at, at + MARKER_BYTES, file, last, file.length)) {
        found.add(at);
        at += MARKER_BYTES;
      } else {
        at++;
      }
    }
    return found;
  }

  private static int checksum(byte[] file, List<Integer> markers) {
    var checksum = new CRC32C();
    int from = 0;
    for (int at : markers) {
      checksum.update(file, from, at - from);
      from = at + MARKER_BYTES;
    }
    return (int) checksum.getValue();
  }
}
