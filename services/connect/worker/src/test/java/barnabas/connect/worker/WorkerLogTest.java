package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.Test;

class WorkerLogTest {

  @Test
  void textOfUsersCantControlATerminalOrBeginAnEntry() {
    LogEvent event =
        Log4jLogEvent.newBuilder()
            .setLoggerName("sink")
            .setLevel(Level.INFO)
            .setMessage(new SimpleMessage("key \033[2J\r\n2026-01-01 ERROR forged\n\tindented"))
            .setThrown(new IllegalStateException("value \033[H\n2026-01-02 ERROR forged"))
            .build();

    String entry =
        new WorkerLog.Layout(new ConnectorWarnings(() -> 0), _ -> {}).toSerializable(event);

    List<String> lines = entry.lines().toList();
    assertThat(entry).endsWith("\n").doesNotContain("\033", "\r");
    assertThat(lines.getFirst()).endsWith("sink - key \\u001b[2J\\r");
    assertThat(lines.subList(1, lines.size()))
        .startsWith("\t2026-01-01 ERROR forged", "\tindented")
        .contains("\t2026-01-02 ERROR forged")
        .allMatch(line -> line.startsWith("\t"));
  }
}
