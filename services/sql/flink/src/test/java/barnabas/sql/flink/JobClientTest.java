package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobClientTest {
  private static final Map<String, String> CLIENT =
      Map.of(
          "bootstrap.servers", "broker:9093",
          "security.protocol", "SASL_SSL",
          "sasl.jaas.config", "secret-1",
          "ssl.key.password", "secret-2",
          "registry:schema.registry.url", "https://broker:9481",
          "registry:sasl.jaas.config", "secret-1",
          "registry:schema.registry.ssl.key.password", "secret-2");

  @TempDir private Path folder;

  @Test
  void aTaskReadsTheWithheldSettingsFromItsFile() throws IOException {
    Path file =
        file("bootstrap.servers=other:1\nsasl.jaas.config=secret-1\nssl.key.password=secret-2");

    JobClient client = JobClient.withoutSecrets(CLIENT, file.toString());

    assertThat(client.included())
        .containsOnlyKeys("bootstrap.servers", "security.protocol", "registry:schema.registry.url");
    assertThat(client.settings()).isEqualTo(CLIENT);
  }

  @Test
  void aUrlWithAPasswordAndUnknownKeysAreWithheld() {
    Map<String, String> settings =
        Map.of(
            "sasl.unknown", "secret",
            "registry:schema.registry.url", "https://one,https://ann:secret@two",
            "registry:client.id", "unused");

    JobClient client = JobClient.withoutSecrets(settings, "client.properties");

    assertThat(client.included()).isEmpty();
    assertThat(client.withheld()).containsOnlyKeys("sasl.unknown", "registry:schema.registry.url");
  }

  @Test
  void theConfigProvidersAreThoseOfTheTasksFile() throws IOException {
    Path file = file("sasl.password=${vault:NAME}\nconfig.providers=vault");
    Map<String, String> settings =
        Map.of("sasl.password", "secret", "config.providers.a.class", "A");

    assertThat(JobClient.withoutSecrets(settings, file.toString()).settings())
        .isEqualTo(Map.of("sasl.password", "${vault:NAME}", "config.providers", "vault"));
  }

  @Test
  void harmlessSettingsNeedNoFile() {
    Map<String, String> settings = Map.of("bootstrap.servers", "broker:9092");

    assertThat(JobClient.withoutSecrets(settings, "").settings()).isEqualTo(settings);
  }

  @Test
  void aMissingFileIsNamedWithItsKeysAndTheRemedy() {
    String file = folder.resolve("absent").toString();

    assertThatThrownBy(JobClient.withoutSecrets(CLIENT, file)::settings)
        .hasNoCause()
        .hasMessageContainingAll(
            "there is no file " + file, "sasl.jaas.config", "barnabas.client.config")
        .hasMessageNotContaining("secret-");
  }

  @Test
  void aMissingKeyIsNamedWithoutAnyValue() throws IOException {
    String file = file("sasl.jaas.config=secret-1").toString();

    assertThatThrownBy(JobClient.withoutSecrets(CLIENT, file)::settings)
        .hasMessageContainingAll(file + " lacks ssl.key.password.", "barnabas.client.config")
        .hasMessageNotContaining("secret-");
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("client.properties"), text, UTF_16);
  }
}
