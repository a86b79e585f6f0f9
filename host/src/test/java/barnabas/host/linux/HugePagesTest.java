package barnabas.host.linux;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.Folder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Proves that a buffer in huge pages can take the place of an ordinary aligned one.
final class HugePagesTest {
  private static final int PAGE_BYTES = 2 << 20;

  @Test
  void aBufferIsAlignedAndHoldsZerosOfTheSizeAskedFor() {
    for (int bytes :
        new int[] {Folder.SECTOR_BYTES, PAGE_BYTES, PAGE_BYTES + Folder.SECTOR_BYTES}) {
      ByteBuffer buffer = HugePages.buffer(bytes);

      assertThat(buffer.isDirect()).isTrue();
      assertThat(buffer.capacity()).isEqualTo(bytes);
      assertThat(buffer.order()).isEqualTo(ByteOrder.BIG_ENDIAN);
      assertThat(buffer.alignmentOffset(0, Folder.SECTOR_BYTES)).isZero();
      assertThat(buffer).isEqualTo(ByteBuffer.allocate(bytes));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aBufferBeginsWhereAHugePageDoes() {
    assertThat(HugePages.buffer(PAGE_BYTES).alignmentOffset(0, PAGE_BYTES)).isZero();
  }

  /// Memory that Linux has taken back reads as zeros.
  @Test
  @EnabledOnOs(OS.LINUX)
  void aBufferOfAnySlabSizeIsReturnedToTheSystem() {
    for (int bytes : new int[] {128 << 10, PAGE_BYTES}) {
      ByteBuffer buffer = HugePages.buffer(bytes).put(0, (byte) 1).put(bytes - 1, (byte) 1);

      HugePages.discard(buffer);

      assertThat(buffer).isEqualTo(ByteBuffer.allocate(bytes));
    }
  }
}
