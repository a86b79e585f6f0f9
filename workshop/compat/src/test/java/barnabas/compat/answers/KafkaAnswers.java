package barnabas.compat.answers;

import barnabas.compat.answers.Requester.Question;
import barnabas.compat.answers.Requester.Range;
import barnabas.compat.harness.Checkout;
import barnabas.harness.ApacheKafka;
import barnabas.wire.ApiKey;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Apache Kafka's responses to a list of scripts, kept as compressed JSON in the test resources.
///
/// @param served all versions that Apache Kafka serves, including those that were not asked for
record KafkaAnswers(Map<ApiKey, Range> served, List<Answer> answers) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// One response, as [Fields] writes it.
  record Answer(Question question, Map<String, String> fields) {}

  static KafkaAnswers read(String name) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(file(name)))) {
      return JSON.readValue(in, KafkaAnswers.class);
    }
  }

  void write(String name) throws IOException {
    Files.createDirectories(file(name).getParent());
    try (var out = new GZIPOutputStream(Files.newOutputStream(file(name)))) {
      JSON.writerWithDefaultPrettyPrinter().writeValue(out, this);
    }
  }

  Map<Question, Map<String, String>> byQuestion() {
    var all = new LinkedHashMap<Question, Map<String, String>>();
    answers.forEach(answer -> all.put(answer.question(), answer.fields()));
    return all;
  }

  private static Path file(String name) {
    return Checkout.ROOT.resolve(
        "workshop/compat/src/test/resources/answers/kafka-%s-%s.json.gz"
            .formatted(ApacheKafka.VERSION, name));
  }
}
