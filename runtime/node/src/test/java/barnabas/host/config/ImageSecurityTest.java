package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how the container image's scripts handle Kafka's security variables and options. The
/// launcher is replaced by a script that prints its input.
class ImageSecurityTest {
  private static final String LAUNCHER =
      """
      #!/bin/sh
      echo "$*" $BARNABAS_COMMAND_CONFIG $KAFKA_SSL_KEYSTORE_LOCATION $KAFKA_SSL_KEY_PASSWORD $(cat)
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KAFKA_SSL_KEYSTORE_FILENAME=a KAFKA_SSL_KEY_CREDENTIALS=b KAFKA_LOG_DIRS=c run \
          | /etc/kafka/secrets/a ${directory:/etc/kafka/secrets:b}
          kafka-acls --add --allow-principal User:a --producer --topic t --resource-pattern-type PREFIXED \
          | acls add --topic-prefix t --role producer --user User:a --host * --bootstrap-server none
          kafka-acls --remove --force --deny-principal User:a --cluster --command-config=file \
          | acls remove --deny --user User:a --operation all --host * --cluster --bootstrap-server none file
          kafka-configs --alter --entity-type users --entity-name a --add-config SCRAM-SHA-512=[password=b] \
          | users add a --bootstrap-server none b
          """)
  void theLauncherIsCalledWithTheSameMeaning(String call, String printed) throws IOException {
    Path image = Path.of("../../packaging/image").toAbsolutePath();
    Files.writeString(folder.resolve("barnabas"), LAUNCHER).toFile().setExecutable(true);
    Files.copy(image.resolve("kafka"), folder.resolve("kafka-acls"));
    Files.copy(image.resolve("kafka"), folder.resolve("kafka-configs"));
    Files.copy(image.resolve("scripts"), folder.resolve("scripts"));
    Files.copy(image.resolve("translate"), folder.resolve("translate"));
    var builder = new ProcessBuilder("bash", "-c", call + " </dev/null").redirectErrorStream(true);
    builder.environment().put("PATH", folder + ":" + image + ":" + System.getenv("PATH"));
    builder.environment().put("BARNABAS_BOOTSTRAP_SERVER", "none");

    assertThat(builder.start().inputReader().lines())
        .filteredOn(line -> !line.startsWith("Data folder: "))
        .singleElement()
        .asString()
        .endsWith(printed);
  }
}
