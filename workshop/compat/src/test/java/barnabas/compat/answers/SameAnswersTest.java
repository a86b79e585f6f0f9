package barnabas.compat.answers;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Setup;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Proves that Barnabas answers as Apache Kafka does, wherever [ReasonTable] and
/// [SecurityReasonTable] give no reason for another answer. With `-Danswers.words=true` the words
/// of error messages are compared, too.
///
/// Apache Kafka's responses are recorded. `./check clients answers` asks a running Apache Kafka
/// instead and records them again, which is needed after a change of the scripts or of the served
/// versions.
@Tag("long")
class SameAnswersTest {
  /// The recordings do not have the text of error messages.
  private static final boolean COMPARES_TEXT = Boolean.getBoolean("answers.words");

  private static final boolean ASKS_KAFKA = COMPARES_TEXT || Boolean.getBoolean("answers.record");
  private static final String SECURED = "SECURED";
  private static final String HINT = "If Kafka was 'not asked', run ./check clients answers";

  static final List<Script> SCRIPTS =
      Stream.of(
              FrameQuestions.all(),
              ClusterQuestions.all(),
              TopicQuestions.all(),
              ConfigQuestions.all(),
              ValueQuestions.all(),
              RecordQuestions.all(),
              BatchQuestions.all(),
              GroupQuestions.all(),
              OffsetQuestions.all(),
              RebalanceQuestions.all(),
              HeartbeatQuestions.all(),
              TransactionQuestions.all(),
              ShareQuestions.all(),
              LastQuestions.all())
          .flatMap(List::stream)
          .toList();

  @Test
  void bothBrokersAnswerTheSameWhereNoReasonIsGiven() throws Exception {
    try (Broker barnabas = Broker.start()) {
      KafkaAnswers theirs;
      if (ASKS_KAFKA) {
        try (Broker kafka = Broker.startKafka()) {
          theirs = Interview.askKafka(SCRIPTS, kafka.address(), barnabas.address(), "");
        }
      } else {
        theirs = KafkaAnswers.read("plain");
      }

      isExplained(Interview.play(SCRIPTS, theirs, barnabas.address(), ""), ReasonTable.TEXT);
      record(theirs, "plain");
    }
  }

  @Test
  void bothBrokersRefuseTheSameWhereNoReasonIsGiven() throws Exception {
    List<Script> scripts =
        Stream.of(LoginQuestions.all(), AclQuestions.all(), RightsQuestions.all())
            .flatMap(List::stream)
            .toList();
    Setup setup = secured();
    try (var _ = Broker.start(setup)) {
      String barnabas = setup.address(SECURED);
      KafkaAnswers theirs;
      if (ASKS_KAFKA) {
        Setup kafka = secured();
        try (var _ = Broker.startKafka(kafka)) {
          theirs = Interview.askKafka(scripts, kafka.address(SECURED), barnabas, "admin");
        }
      } else {
        theirs = KafkaAnswers.read("secured");
      }

      isExplained(Interview.play(scripts, theirs, barnabas, "admin"), SecurityReasonTable.TEXT);
      record(theirs, "secured");
    }
  }

  private static void record(KafkaAnswers answers, String name) throws IOException {
    if (ASKS_KAFKA && !COMPARES_TEXT) {
      answers.write(name);
    }
  }

  static Setup secured() {
    String users =
        Stream.concat(Stream.of("admin", "alice"), RightsQuestions.users())
            .map("user_%1$s=\"%1$s\""::formatted)
            .collect(Collectors.joining(" "));
    String settings =
        """
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURED:SASL_PLAINTEXT
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
        listener.name.secured.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required %s;
        listener.name.secured.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        connection.failed.authentication.delay.ms=0
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:admin
        group.consumer.session.timeout.ms=600000
        group.consumer.max.session.timeout.ms=600000
        offsets.topic.num.partitions=1
        transaction.state.log.num.partitions=1
        """;
    return Setup.of(List.of(SECURED), settings.formatted(users), List.of());
  }

  private static void isExplained(Interview interview, String table) {
    var reasons = new Reasons(table);
    assertThat(reasons.unexplained(interview.differences()))
        .as("API versions | question | field | Kafka | Barnabas%n%s", HINT)
        .isEmpty();
    assertThat(reasons.idle()).as("reasons that nothing needs").isEmpty();
    assertThat(interview.unasked()).as("APIs that no question is about").isEmpty();
  }
}
