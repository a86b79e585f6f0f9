package barnabas.record;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchVerdict.Refused;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests that a codec without a native library for this platform is rejected with a clear message,
/// while everything else works. LZ4 and Snappy fall back to Java code. A separate JVM is configured
/// to report such a platform.
class UnusableCodecTest {

  @Test
  void aCodecWithoutANativePartForThisMachineIsRefusedInWords() throws Exception {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElseThrow());
    command.addAll(List.of("-Dos.arch=pdp11", "-cp", System.getProperty("java.class.path")));
    command.add(UnusableCodecTest.class.getName());
    for (Compression codec : Compression.values()) {
      command.add(HexFormat.of().formatHex(Samples.array(batch(codec).bytes())));
    }

    List<String> said = said(command);

    assertThat(said)
        .containsExactly(
            "NONE works",
            "NONE is taken",
            "GZIP works",
            "GZIP is taken",
            "SNAPPY works",
            "SNAPPY is taken",
            "LZ4 works",
            "LZ4 is taken",
            "ZSTD can't be used here",
            "ZSTD is refused: UNSUPPORTED_COMPRESSION_TYPE");
  }

  private static List<String> said(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    List<String> lines = process.inputReader().readAllLines();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return lines;
  }

  private static RecordBatch batch(Compression codec) {
    return new BatchBuilder()
        .compression(CompressionChoice.of(codec))
        .append(0, null, ByteBuffer.allocate(100))
        .build();
  }

  /// What becomes of each codec: in making a batch, and in checking one that others made.
  ///
  /// @param batches one for each codec, in hexadecimal
  public static void main(String[] batches) {
    for (Compression codec : Compression.values()) {
      try {
        batch(codec);
        System.out.println(codec + " works");
      } catch (UnusableCodecException e) {
        System.out.println(codec + " can't be used here");
      }
      ByteBuffer made = ByteBuffer.wrap(HexFormat.of().parseHex(batches[codec.ordinal()]));
      BatchVerdict verdict =
          BatchValidator.check(
              made, new BatchRules(1 << 20, 1 << 20, 1 << 20, true, 0, 0, 0, false, null));
      System.out.println(
          codec + (verdict instanceof Refused no ? " is refused: " + no.code() : " is taken"));
      if (verdict instanceof Refused no && no.message().contains("Could not initialize")) {
        System.out.println("without a reason: " + no.message());
      }
    }
  }
}
