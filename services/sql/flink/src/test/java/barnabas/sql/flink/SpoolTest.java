package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.engine.ResultBatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {
  @Test
  void batchesKeepTheirBytesWhileTheirArraysAreReused(@TempDir Path folder) throws IOException {
    var random = new Random(1);
    var expected = new ResultBatch();
    List<byte[]> taken = new ArrayList<>();
    List<byte[]> restored = new ArrayList<>();

    try (var spool = new Spool(folder);
        var copy = new Spool(folder)) {
      for (int checkpoint = 1; checkpoint <= 4; checkpoint++) {
        while (spool.freshBytes() < 3 * Spool.BATCH_BYTES) {
          byte[] result = new byte[random.nextInt(20_000)];
          random.nextBytes(result);
          spool.add(result);
          expected.add(result);
        }
        var state = new ByteArrayOutputStream();
        spool.snapshot(checkpoint, new DataOutputStream(state));
        while (spool.has(checkpoint)) {
          taken.add(spool.take());
        }
        copy.restore(
            checkpoint, new DataInputStream(new ByteArrayInputStream(state.toByteArray())));
        while (copy.has(checkpoint)) {
          restored.add(copy.take());
        }
      }
    }

    byte[] all = expected.take();
    assertThat(joined(taken)).isEqualTo(all);
    assertThat(joined(restored)).isEqualTo(all);
  }

  private static byte[] joined(List<byte[]> batches) {
    var all = new ByteArrayOutputStream();
    batches.forEach(all::writeBytes);
    return all.toByteArray();
  }
}
