package barnabas.compat.answers;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.ApacheKafka;
import barnabas.compat.harness.BuiltBroker;
import barnabas.compat.harness.Setup;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Proves that Barnabas answers as Apache Kafka does, wherever [ReasonTable] and
/// [SecurityReasonTable] give no reason for another answer. With `-Danswers.words=true` the words
/// of error messages are compared, too.
class SameAnswersTest {
  private static final String SECURED = "SECURED";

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
              LastQuestions.all())
          .flatMap(List::stream)
          .toList();

  @Test
  void bothBrokersAnswerTheSameWhereNoReasonIsGiven() throws Exception {
    Interview interview;
    try (ApacheKafka kafka = ApacheKafka.start();
        BuiltBroker barnabas = BuiltBroker.start()) {
      interview = Interview.play(SCRIPTS, kafka.address(), barnabas.address(), "");
    }

    isExplained(interview, new Reasons(ReasonTable.TEXT));
  }

  @Test
  void bothBrokersRefuseTheSameWhereNoReasonIsGiven() throws Exception {
    List<Script> scripts =
        Stream.of(LoginQuestions.all(), AclQuestions.all(), RightsQuestions.all())
            .flatMap(List::stream)
            .toList();
    Setup theirs = secured();
    Setup ours = secured();

    Interview interview;
    try (var _ = ApacheKafka.start(theirs);
        var _ = BuiltBroker.start(ours)) {
      interview = Interview.play(scripts, theirs.address(SECURED), ours.address(SECURED), "admin");
    }

    isExplained(interview, new Reasons(SecurityReasonTable.TEXT));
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

  private static void isExplained(Interview interview, Reasons reasons) {
    assertThat(reasons.unexplained(interview.differences()))
        .as("API versions | question | field | Kafka | Barnabas")
        .isEmpty();
    assertThat(reasons.idle()).as("reasons that nothing needs").isEmpty();
    assertThat(interview.unasked()).as("APIs that no question is about").isEmpty();
  }
}
