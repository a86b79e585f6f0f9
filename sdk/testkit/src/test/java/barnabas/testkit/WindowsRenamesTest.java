package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A broker in a folder works with the rules that Windows has for renames.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class WindowsRenamesTest {
  @TempDir Path folder;

  @Test
  void aBrokerCompactsAndIsCleared() throws Exception {
    String library = folder.resolve("renames.so").toString();
    run(
        new ProcessBuilder(
            "cc", "-shared", "-fPIC", "-o", library, "src/test/resources/windows-renames.c"));

    var broker =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            WindowsRenamesTest.class.getName(),
            folder.toRealPath().resolve("data").toString());
    broker.environment().put("LD_PRELOAD", library);
    run(broker);
  }

  static void main(String[] arguments) throws Exception {
    Path data = Path.of(arguments[0]);
    var configs =
        Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0");
    try (var broker = Barnabas.builder().inFolder(data).topic("t", 1, configs).start()) {
      for (int round = 0; round < 2; round++) {
        try (var producer = Clients.producer(broker)) {
          // Until a pass has merged segments, which it does by replacing the first.
          for (int sent = 1; sent < 4 || segments(data) > 2; sent++) {
            assertThat(sent).isLessThan(1_000);
            producer
                .send(
                    new ProducerRecord<>(
                        "t", 0, broker.now().toEpochMilli(), "key", "v".repeat(5_000)))
                .get();
            broker.advance(Duration.ofSeconds(20));
          }
        }
        broker.clear();
      }
    }
  }

  private static long segments(Path data) throws Exception {
    try (Stream<Path> folders = Files.list(data)) {
      return folders
          .map(each -> each.toFile().list((_, name) -> name.endsWith(".log")))
          .mapToLong(names -> names == null ? 0 : List.of(names).size())
          .max()
          .orElse(0);
    }
  }

  private static void run(ProcessBuilder command) throws Exception {
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
