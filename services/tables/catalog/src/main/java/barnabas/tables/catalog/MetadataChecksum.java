package barnabas.tables.catalog;

import java.io.IOException;
import java.util.zip.CRC32C;

/// The checksum in the name of a table's metadata file. One changed digit of a position would skip
/// or double records. Owned by one thread.
public final class MetadataChecksum {
  private static final String MARK = "-crc";

  private final CRC32C checksum = new CRC32C();

  /// Adds the next bytes of the file.
  public MetadataChecksum add(byte[] bytes) {
    checksum.update(bytes);
    return this;
  }

  /// The end of the file's name.
  public String suffix() {
    return "%s%08x.metadata.json".formatted(MARK, checksum.getValue());
  }

  /// Accepts a name without a checksum.
  public void verify(String file) throws IOException {
    if (file.lastIndexOf(MARK) > file.lastIndexOf('/') && !file.endsWith(suffix())) {
      throw new IOException(file + " does not match the checksum in its name");
    }
  }
}
