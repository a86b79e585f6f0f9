package barnabas.sql.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChunkedOutputTest {
  @Test
  void aLargeRowIsSentWholeInSmallChunks() throws IOException {
    var row = new byte[1_000_000];
    new Random(1).nextBytes(row);
    var sent = new ByteArrayOutputStream();
    var output =
        new ChunkedOutput(
            (chunk, _) -> {
              assertThat(chunk.length).isBetween(1, ChunkedOutput.CHUNK_BYTES_MAX);
              sent.write(chunk);
            });

    output.write(row[0]);
    output.write(row, 1, row.length - 1);
    output.send(true);

    assertThat(sent.toByteArray()).isEqualTo(row);
  }
}
