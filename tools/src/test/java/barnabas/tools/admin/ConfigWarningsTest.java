package barnabas.tools.admin;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `configs set` warns of the keys that a broker stores and does not apply.
class ConfigWarningsTest {
  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  @BeforeAll
  static void start() throws Exception {
    broker =
        new Broker(
            folder,
            Map.of(
                "listeners", "OPEN://127.0.0.1:0,SECURE://127.0.0.1:0,MIXED://127.0.0.1:0",
                "inter.broker.listener.name", "OPEN",
                "listener.security.protocol.map",
                    "OPEN:PLAINTEXT,SECURE:SASL_PLAINTEXT,MIXED:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN",
                "listener.name.mixed.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                "listener.name.mixed.plain.sasl.jaas.config", users("anna"),
                "listener.name.secure.plain.sasl.jaas.config", users("anna")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --broker 1 listener.name.secrue.max.connections=90    | no listener of that name; did you mean secure?
          --all-brokers listener.name.secrue.max.connections=90 | no listener of that name; did you mean secure?
          --broker 1 listener.name.secure.max.conections=90     | unknown key
          --broker 1 listener.name.open.ssl.client.auth=none    | the listener open is PLAINTEXT
          --broker 1 listener.name.secure.plian.sasl.jaas.config=JAAS | does not enable the mechanism plian
          --broker 1 listener.name.secure.sasl.jaas.config=JAAS | is overridden by listener.name.secure.plain.sasl.jaas.config
          --broker 1 LOG.RETENTION.MS=1000                      | unknown key
          """)
  void aKeyWithoutEffectIsReportedWithTheCause(String arguments, String cause) {
    CommandResult ran = set(arguments);

    assertThat(ran.err()).startsWith("configs: stored without effect: ").contains(cause);
    assertThat(ran.out() + ran.err()).doesNotContain("user_bob");
  }

  @ParameterizedTest
  @CsvSource({
    "--broker 1 listener.name.SECURE.max.connections=90",
    "--all-brokers listener.name.secure.max.connections=90",
    "--broker 1 listener.name.SECURE.PLAIN.sasl.jaas.config=JAAS",
    "--broker 1 log.retention.ms=86400000"
  })
  void anAppliedKeyHasNoWarning(String arguments) {
    assertThat(set(arguments).err()).isEmpty();
  }

  @Test
  void aKeyThatIsOverriddenForOneMechanismIsReportedAsSuch() {
    assertThat(set("--broker 1 listener.name.mixed.sasl.jaas.config=JAAS").err().lines())
        .containsExactly(
            "configs: listener.name.mixed.sasl.jaas.config is partly overridden by"
                + " listener.name.mixed.plain.sasl.jaas.config");
  }

  private static CommandResult set(String arguments) {
    String[] words = ("configs set " + arguments).split(" ");
    words[words.length - 1] = words[words.length - 1].replace("JAAS", users("bob"));
    CommandResult ran = broker.run(words);
    ran.done();
    return ran;
  }

  private static String users(String name) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"secret\";"
        .formatted(name);
  }
}
