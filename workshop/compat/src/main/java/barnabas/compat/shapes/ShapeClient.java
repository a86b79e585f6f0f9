package barnabas.compat.shapes;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Suite;
import barnabas.compat.harness.Suite.Pace;
import barnabas.compat.harness.Suites;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;

/// The clients that read the [Shape]s. Each has a program with the arguments `BOOTSTRAP
/// ISOLATION_LEVEL FETCH_BYTES TOPIC...`. It reads the topics from their start until it is killed,
/// and prints `TOPIC-PARTITION OFFSET KEY VALUE` for each record.
enum ShapeClient {
  JAVA_4("kafka-clients 4.4.0", Pace.QUICK),
  JAVA_3("kafka-clients 3.9.1", Pace.LONG),
  JAVA_2("kafka-clients 2.8.2", Pace.QUICK),
  SHARE("KafkaShareConsumer", Pace.LONG),
  KCAT("kcat", Pace.QUICK),
  CONFLUENT("confluent_kafka", Pace.QUICK),
  KAFKA_PYTHON("kafka-python", Pace.LONG),
  SARAMA("sarama", Pace.LONG),
  KAFKAJS("kafkajs", Pace.QUICK),
  PLATFORMATIC("@platformatic/kafka", Pace.QUICK),
  BARNABAS("Barnabas's Java client", Pace.QUICK),
  CONSUME("barnabas consume", Pace.QUICK);

  /// The limit for one partition. `consume` and share consumers have no such setting.
  static final int FETCH_BYTES = 32 << 10;

  private static final String FORMAT = "'%t-%p %o %k %s\\n'";

  final Pace pace;
  private final String title;

  ShapeClient(String title, Pace pace) {
    this.title = title;
    this.pace = pace;
  }

  List<IsolationLevel> levels() {
    return this == KAFKA_PYTHON
        ? List.of(IsolationLevel.READ_UNCOMMITTED)
        : List.of(IsolationLevel.values());
  }

  /// Installs the client if need be, and returns its program without the arguments.
  ProcessBuilder program() {
    return switch (this) {
      case JAVA_4 -> java("4.4.0", JavaReader.class);
      case JAVA_3 -> java("3.9.1", JavaReader.class);
      case JAVA_2 -> java("2.8.2", JavaReader.class);
      case SHARE -> java("4.4.0", ShareReader.class);
      case KCAT ->
          shell(
              "kcat -qu -b $1 -X isolation.level=$2 -X max.partition.fetch.bytes=$3 -X auto.offset.reset=earliest -G kcat-$2-$4 -f "
                  + FORMAT
                  + " ${@:4}");
      case CONFLUENT -> in("python", "/usr/bin/python3 -Bu read_confluent.py");
      case KAFKA_PYTHON -> in("kafka-python", "/usr/bin/python3 -Bu read_kafka_python.py");
      case SARAMA -> in("sarama", "sh play.sh read golang-github-shopify-sarama-dev");
      case KAFKAJS -> in("kafkajs", "node read.mjs");
      case PLATFORMATIC -> in("platformatic", "node read.mjs");
      case BARNABAS ->
          new ProcessBuilder(
              Suites.jvm(
                  Checkout.ROOT + "/tools/target/dist/*", Suites.CLIENTS + "/barnabas/Read.java"));
      case CONSUME ->
          shell("./barnabas consume -f -b $1 --isolation-level $2 --format " + FORMAT + " ${@:4}");
    };
  }

  @Override
  public String toString() {
    return title;
  }

  private static ProcessBuilder java(String version, Class<?> main) {
    var command = new ArrayList<>(prepared("java-" + version).command());
    command.set(command.size() - 1, main.getName());
    return new ProcessBuilder(command);
  }

  private static ProcessBuilder shell(String script) {
    return new ProcessBuilder("bash", "-c", "exec " + script, "read")
        .directory(Checkout.ROOT.toFile());
  }

  private static ProcessBuilder in(String suite, String command) {
    Path folder = prepared(suite).folder();
    return new ProcessBuilder(command.split(" ")).directory(folder.toFile());
  }

  private static Suite prepared(String name) {
    Suite suite =
        Suites.all().stream().filter(each -> each.name().equals(name)).findAny().orElseThrow();
    suite.preparation().ifPresent(Suite.Preparation::prepare);
    return suite;
  }
}
