package barnabas.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that decompression stops at the size limit, and that no array is allocated for a size that
/// a header merely claims.
@Tag("slow")
class DecompressionBombTest {

  private static final int BOMB_BYTES = 80 << 20;
  private static final byte[] NOTHING = {};

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void aRecordIsTakenHoweverWellItCompresses(Compression compression) {
    RecordBatch batch = batch(compression, BOMB_BYTES);

    assertThat(BatchValidator.check(batch.bytes(), rules(Integer.MAX_VALUE)))
        .isInstanceOf(BatchVerdict.Accepted.class);
  }

  @ParameterizedTest
  @EnumSource
  void theLargestRecordOfACompressedBatchIsLimitedExactly(Compression compression) {
    RecordBatch batch = batch(compression, 100_000);
    int recordBytes = 100_000 + 8;

    assertThat(BatchValidator.check(batch.bytes(), rules(recordBytes)))
        .isInstanceOf(BatchVerdict.Accepted.class);
    BatchVerdict less = BatchValidator.check(batch.bytes(), rules(recordBytes - 1));
    if (compression == Compression.NONE) {
      assertThat(less).isInstanceOf(BatchVerdict.Accepted.class);
    } else {
      assertThat(less).extracting("code").isEqualTo(ErrorCode.INVALID_RECORD);
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void recordsAreLookedAtOnlySoFar(Compression compression) {
    RecordBatch batch = batch(compression, BOMB_BYTES);
    BatchRules rules = rules(Integer.MAX_VALUE).withDecompressedBytesMax(1 << 20);

    assertThat(BatchValidator.check(batch.bytes(), rules))
        .extracting("code")
        .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void whoeverHoldsTheRecordsSaysHowMuchIsTooMuch(Compression compression) {
    RecordBatch batch = batch(compression, 100_000);
    int plainBytes = batch.compression().decompress(batch.recordBytes(), 1 << 20).remaining();

    assertThat(batch.records(plainBytes)).hasSize(1);
    assertThatThrownBy(() -> batch.records(plainBytes - 1))
        .isInstanceOf(OversizedBatchException.class);
  }

  @Test
  void aZstdWindowOfTwoGibibytesIsRefused() {
    ByteBuffer frame = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
    frame.putInt(0xFD2FB528).put((byte) 0).put((byte) (21 << 3));
    frame.put((byte) 0x0b).put((byte) 0).put((byte) 0).put((byte) 'x').flip();

    assertDamaged(Compression.ZSTD, frame);
  }

  @Test
  void aSnappyBlockThatClaimsTwoGibibytesIsRefused() {
    ByteBuffer raw = ByteBuffer.wrap(new byte[] {-1, -1, -1, -1, 7, 0, 'x'});
    ByteBuffer framed = ByteBuffer.allocate(64).putLong(0x82_53_4e_41_50_50_59_00L);
    framed.putInt(1).putInt(1).putInt(raw.remaining()).put(raw.duplicate()).flip();
    ByteBuffer claimed = ByteBuffer.allocate(64).putLong(0x82_53_4e_41_50_50_59_00L);
    claimed.putInt(1).putInt(1).putInt(Integer.MAX_VALUE).put((byte) 0).flip();

    assertDamaged(Compression.SNAPPY, raw);
    assertDamaged(Compression.SNAPPY, framed);
    assertDamaged(Compression.SNAPPY, claimed);
  }

  @Test
  void anLz4BlockLargerThanTheFrameAllowsIsRefused() {
    ByteBuffer frame =
        CompressionChoice.of(Compression.LZ4).compress(ByteBuffer.wrap(new byte[9]), 0);

    assertDamaged(Compression.LZ4, copy(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(7, 65_537));
    assertDamaged(Compression.LZ4, copy(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(7, -1));
    assertDamaged(Compression.LZ4, copy(frame).put(4, (byte) 0x40));
    assertDamaged(Compression.LZ4, copy(frame).limit(frame.limit() - 1));
    assertDamaged(Compression.LZ4, ByteBuffer.wrap(NOTHING));
  }

  @Test
  void snappyIsReadRawAsLibrdkafkaWritesIt() throws Exception {
    byte[] plain = "a block of snappy without a frame, again without a frame".getBytes("UTF-8");
    ByteBuffer raw = ByteBuffer.wrap(org.xerial.snappy.Snappy.compress(plain));

    assertThat(Compression.SNAPPY.decompress(raw, 1 << 20)).isEqualTo(ByteBuffer.wrap(plain));
  }

  /// With literals and repetitions of all distances, in one block as librdkafka writes it.
  @Test
  void aLargeSnappyBlockIsReadInPieces() throws Exception {
    Random random = new Random(7);
    ByteBuffer plain = ByteBuffer.allocate(11_000_003);
    while (plain.hasRemaining()) {
      byte[] piece = new byte[Math.min(plain.remaining(), 1 + random.nextInt(100_000))];
      if (random.nextBoolean()) {
        random.nextBytes(piece);
      } else {
        plain.get(random.nextInt(plain.position() + 1) / 2, piece, 0, Math.min(piece.length, 50));
      }
      plain.put(piece);
    }
    ByteBuffer raw = ByteBuffer.wrap(org.xerial.snappy.Snappy.compress(plain.array()));

    assertThat(Compression.SNAPPY.decompress(raw, 1 << 24)).isEqualTo(plain.flip());
    assertDamaged(Compression.SNAPPY, raw.slice(0, raw.limit() - 1));
  }

  /// The library of the clients refuses such a block, so that nobody could read it.
  @Test
  void bytesBehindALargeSnappyBlockAreRefused() throws Exception {
    byte[] block = org.xerial.snappy.Snappy.compress(new byte[3 << 20]);
    ByteBuffer raw = ByteBuffer.allocate(block.length + 3).put(block).put(new byte[3]).flip();
    ByteBuffer framed = ByteBuffer.allocate(raw.limit() + 20).putLong(0x82_53_4e_41_50_50_59_00L);
    framed.putInt(1).putInt(1).putInt(raw.limit()).put(raw.duplicate()).flip();
    ByteBuffer cut = copy(framed).putInt(16, block.length - 3);

    assertDamaged(Compression.SNAPPY, raw);
    assertDamaged(Compression.SNAPPY, framed);
    assertDamaged(Compression.SNAPPY, cut.limit(20 + block.length));
  }

  @Test
  void severalSnappyFramesInARowAreRead() {
    ByteBuffer plain = ByteBuffer.wrap("twice ".repeat(9_000).getBytes());
    ByteBuffer frame = CompressionChoice.of(Compression.SNAPPY).compress(plain, 0);
    ByteBuffer twice = ByteBuffer.allocateDirect(2 * frame.limit());
    twice.put(frame.duplicate()).put(frame.duplicate()).flip();

    ByteBuffer read = Compression.SNAPPY.decompress(twice, 1 << 20);

    assertThat(read.remaining()).isEqualTo(2 * plain.remaining());
    assertThat(read.slice(plain.remaining(), plain.remaining())).isEqualTo(plain);
  }

  private static void assertDamaged(Compression compression, ByteBuffer bytes) {
    assertThatThrownBy(() -> compression.decompress(bytes, 64 << 20))
        .isExactlyInstanceOf(MalformedBatchException.class);
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.limit()).put(bytes.duplicate()).flip();
  }

  private static RecordBatch batch(Compression compression, int valueBytes) {
    return new BatchBuilder(valueBytes + 100)
        .compression(CompressionChoice.of(compression))
        .append(0, null, ByteBuffer.allocate(valueBytes))
        .build();
  }

  private static BatchRules rules(int recordBytesMax) {
    long all = BatchRules.DECOMPRESSED_BYTES_MAX;
    return new BatchRules(16 << 20, recordBytesMax, all, true, 0, 0, 0, false, null);
  }
}
