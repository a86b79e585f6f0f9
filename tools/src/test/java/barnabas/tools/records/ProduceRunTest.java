package barnabas.tools.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.host.config.StartRefused;
import barnabas.tools.Broker;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction of `produce` that is ended from outside.
class ProduceRunTest {

  private static final List<ProducerRecord> LINE =
      List.of(new ProducerRecord("t", 0, ProducerRecord.NOW, null, Utf8.bytes("x"), List.of()));

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private ToolLoop loop;
  private Broker broker;
  private ProduceRun writing;

  @BeforeEach
  void open(@TempDir Path folder) throws StartRefused {
    broker = new Broker(folder, Map.of("transaction.state.log.num.partitions", "1"));
    broker.run("topics", "create", "t").done();
    var settings = Map.of("bootstrap.servers", broker.address, "transactional.id", "import");
    loop = new ToolLoop(settings);
    var terminal =
        new Terminal(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            new PrintStream(err, true, UTF_8));
    writing = new ProduceRun(loop, ProducerSettings.of(settings), terminal);
    writing.send(LINE);
    broker
        .run("consume", "t", "--follow", "--count", "1", "--isolation-level", "read_uncommitted")
        .done();
  }

  @AfterEach
  void close() {
    loop.close();
    broker.close();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "the last line is cut off")
  void ctrlCThatArrivesBehindTheEndOfTheInputAborts(String problem) {
    // So that finish only starts its work, and does not wait for it.
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> writing.finish(problem, 60_000)).isInstanceOf(ToolFailure.class);
    assertThat(Thread.interrupted()).isTrue();

    writing.interrupt();

    assertThat(err.toString(UTF_8)).contains("nothing is committed");
    assertThat(broker.run("transactions", "describe", "import").out()).contains("Abort");
  }

  @Test
  void aRecordBehindAnAbortIsRefusedWithTheLikelyCauses() {
    broker.run("transactions", "abort", "import").done();
    writing.send(LINE);

    assertThatThrownBy(() -> writing.finish(null, 0))
        .hasMessageContainingAll("-X transaction.timeout.ms", "nothing is committed");
  }
}
