package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.connection.ToolLoop;
import barnabas.client.ClientSettings;
import barnabas.tools.connection.ConnectionOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests commands and typos that users carry over from Kafka's tools and rpk.
@Tag("slow")
class HabitsTest {
  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = new Broker(folder);
    broker.run("topics", "create", "flights").done();
  }

  @ParameterizedTest
  @CsvSource({
    "version, --version",
    "help, --help",
    "help topics, topics --help",
    "help topic create, topics create --help",
    "topics help create, topics create --help"
  })
  void helpAndVersionAreCommandsToo(String command, String option) {
    assertThat(CommandResult.of("", command.split(" ")).done())
        .isNotEmpty()
        .isEqualTo(CommandResult.of("", option.split(" ")).done());
  }

  @Test
  void rpksNamesOfCommandsWork() {
    assertThat(broker.run("cluster", "health").done()).contains("All is well.");
    assertThat(broker.run("cluster", "info").done())
        .isEqualTo(broker.run("cluster", "describe").done());
    assertThat(broker.run("topic", "ls").out()).contains("flights");
  }

  @Test
  void produceReportsATopicThatItCreates() {
    CommandResult created =
        CommandResult.repeatedUntil(
            ran -> ran.err().contains("did you mean"),
            () -> {
              broker.run("topics", "delete", "flihgts", "--force");
              return broker.input("a\nb\n", "produce", "flihgts");
            });
    assertThat(created.err().lines())
        .containsExactly(
            "produce: created topic flihgts; did you mean flights?", "2 records acknowledged");
    assertThat(broker.input("a\n", "produce", "flihgts").err().lines())
        .containsExactly("1 record acknowledged");
    assertThat(broker.input("a\n", "produce", "unrelated").err().lines())
        .containsExactly("produce: created topic unrelated", "1 record acknowledged");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consume fligts",
        "consume flights fligts",
        "topics describe fligts",
        "topics delete fligts",
        "consume fligts -X isolation.level=read_committed",
        "consume fligts -X max.poll.records=5",
        "configs describe --topic fligts",
        "configs set --topic fligts retention.ms=1",
        "configs delete --topic fligts retention.ms",
        "cluster elect --topic fligts",
        "cluster replicate --topic fligts",
        "transactions find-hanging --topic fligts",
        "groups reset g --topic fligts --to-earliest"
      })
  void aMistypedTopicGetsASuggestion(String command) {
    assertThat(refusalWithSuggestion(command)).endsWith("fligts; did you mean flights?");
  }

  private static String refusalWithSuggestion(String command) {
    return CommandResult.repeatedUntil(
            ran -> ran.refused().contains("did you mean"), () -> broker.run(command.split(" ")))
        .refused();
  }

  @Test
  void aNewTopicIsProducedWithSettingsOfTheProducer() {
    assertThat(broker.input("a\n", "produce", "flightless", "-X", "acks=1").err().lines())
        .containsExactly("produce: created topic flightless", "1 record acknowledged");
  }

  @Test
  @Timeout(60)
  void aSuggestionIsGivenUpIfTheBrokerDoesNotAnswer() throws IOException {
    try (var mute = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      var connecting = new ConnectionOptions();
      connecting.bootstrap = "127.0.0.1:" + mute.getLocalPort();
      connecting.properties.put("max.poll.records", "5");
      connecting.properties.put("socket.connection.setup.timeout.ms", "3600000");
      connecting.properties.put("request.timeout.ms", "3600000");
      connecting.properties.put("default.api.timeout.ms", "3600000");

      try (ToolLoop loop = connecting.loop()) {
        assertThat(connecting.topicsToSuggest(loop)).isEmpty();
      }
    }
  }

  @Test
  void aShortNameIsSuggestedOnlyIfItDiffersInCase() {
    broker.run("topics", "create", "FAR").done();

    assertThat(refusalWithSuggestion("consume far")).endsWith("far; did you mean FAR?");
    assertThat(broker.run("consume", "fat").refused()).doesNotContain("did you mean");
  }

  @ParameterizedTest
  @CsvSource({
    "help topcs, topcs, topics",
    "topcs --help, topcs, topics",
    "topcs list, topcs, topics",
    "help topics creat, creat, create"
  })
  void aMistypedCommandGetsASuggestion(String command, String typed, String meant) {
    assertThat(CommandResult.of("", command.split(" ")).misused())
        .contains("there is no command '" + typed + "'", "did you mean " + meant + "?");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bootstrap.servers="a:9092","b:9092" | remove the quotes
          bootstrap.servers="a","b"           | remove the quotes
          bootstrap.servers=a:9092 #local     | move the comment to a line of its own
          bootstrap.servers=a #local          | move the comment to a line of its own
          security.protocol : SSL #secure     | move the comment to a line of its own
          request.timeout.ms=soon             | 'soon'
          """)
  void aFaultInClientPropertiesIsNamedWithItsLineAndCause(
      String line, String cause, @TempDir Path own) throws IOException {
    Path file = Files.writeString(own.resolve("client.properties"), "# c\nclient.id=a\n" + line);
    var connecting = new ConnectionOptions();
    connecting.bootstrap = null;
    connecting.config = file.toString();

    assertThatThrownBy(() -> connecting.settings(Map.of(), ClientSettings::of, _ -> List.of()))
        .hasMessageStartingWith(file + ", line 3: ")
        .hasMessageContaining(cause);
  }

  @Test
  void aMistypedConnectionSettingGetsAWarning(@TempDir Path own) throws IOException {
    Path file =
        Files.writeString(
            own.resolve("client.properties"),
            "schema.registry.url=x\nsecurity.protocl=SSL\nrequest.timeout.ms=soon");

    assertThat(CommandResult.of("", "topics", "list", "--command-config", file.toString()).err())
        .contains(file + ", line 2: security.protocl is ignored; did you mean security.protocol?")
        .doesNotContain("schema.registry.url");
  }

  @Test
  void severalTopicsAreCreatedAlsoBehindOneThatIsRefused() {
    CommandResult ran =
        broker.run("topics", "create", "north", "flights", "south", "--partitions", "1");

    assertThat(ran.refused()).contains("flights", "already exists");
    assertThat(ran.out().lines())
        .containsExactly("created north with 1 partition", "created south with 1 partition");
  }

  @Test
  void aConfigurationWithoutItsOptionIsNotTakenForATopic() {
    CommandResult ran =
        broker.run("topics", "create", "x", "--config", "retention.ms=1", "segment.ms=1");

    assertThat(ran.misused()).contains("each KEY=VALUE needs a --config of its own");
  }

  @ParameterizedTest
  @CsvSource({
    "plain, --from earliest, 1 2 3 4",
    "last, --from -1 -p 0, 2 4",
    "group, --group both, 1 2 3 4"
  })
  void severalTopicsAreConsumed(String name, String options, String values) {
    broker.input("1\n2\n", "produce", name + "-a", "-p", "0").done();
    broker.input("3\n4\n", "produce", name + "-b", "-p", "0").done();

    CommandResult ran =
        broker.run("consume %s-a %s-b %s".formatted(name, name, options).split(" "));

    assertThat(ran.done()).containsExactlyInAnyOrder(values.split(" "));
  }
}
