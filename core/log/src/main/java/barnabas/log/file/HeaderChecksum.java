package barnabas.log.file;

import barnabas.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// A running CRC-32C of the header fields that a batch's own CRC does not cover: base offset,
/// length, leader epoch, magic and the CRC itself. It is seeded with the log id and the segment's
/// base offset, so that a block from another file is detected too.
final class HeaderChecksum {

  private static final int COVERED_BYTES = 21;

  private final byte[] identity;
  private final CRC32C crc = new CRC32C();

  HeaderChecksum(LogId log, long segmentBase) {
    this.identity =
        ByteBuffer.allocate(28)
            .putLong(log.topicId().high())
            .putLong(log.topicId().low())
            .putInt(log.partition())
            .putLong(segmentBase)
            .array();
    begin();
  }

  /// Begins a block.
  void begin() {
    crc.reset();
    crc.update(identity, 0, identity.length);
  }

  void add(BatchHeader batch) {
    ByteBuffer header =
        ByteBuffer.allocate(COVERED_BYTES)
            .putLong(0, batch.baseOffset())
            .putInt(8, batch.sizeInBytes() - BatchHeader.PREFIX_BYTES)
            .putInt(12, batch.partitionLeaderEpoch())
            .put(16, batch.magic())
            .putInt(17, batch.crc());
    crc.update(header.array(), 0, COVERED_BYTES);
  }

  /// The checksum of the block so far.
  int value() {
    return (int) crc.getValue();
  }
}
