package barnabas.compat.answers;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.ApacheKafka;
import barnabas.compat.BuiltBroker;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Proves that Barnabas answers as Apache Kafka does, wherever [ReasonTable] gives no reason for
/// another answer. With `-Danswers.words=true` the words of error messages are compared, too.
class SameAnswersTest {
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
    var reasons = new Reasons(ReasonTable.TEXT);
    Interview interview;
    try (ApacheKafka kafka = ApacheKafka.start();
        BuiltBroker barnabas = BuiltBroker.start()) {
      interview = Interview.play(SCRIPTS, kafka.address(), barnabas.address());
    }

    assertThat(reasons.unexplained(interview.differences()))
        .as("API versions | question | field | Kafka | Barnabas")
        .isEmpty();
    assertThat(reasons.idle()).as("reasons that nothing needs").isEmpty();
    assertThat(interview.unasked()).as("APIs that no question is about").isEmpty();
  }
}
