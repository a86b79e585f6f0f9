package barnabas.broker.share;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkTest {
  @Test
  void aBatchWithAFlippedBitInAValueIsNotIndexed() {
    ByteBuffer bytes = new BatchBuilder().append(0, null, UTF_8.encode("value")).build().bytes();
    assertThat(Chunk.of(bytes, 0, List.of(), Chunk.Kind.AHEAD, false, false).fault()).isNull();

    int at = bytes.limit() - 2;
    bytes.put(at, (byte) (bytes.get(at) ^ 1));

    assertThat(Chunk.of(bytes, 0, List.of(), Chunk.Kind.AHEAD, false, false).fault())
        .contains("checksum");
  }
}
