package barnabas.connect.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.connect.ConnectorDefaults;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorRequestTest {
  private static final int PASSES = 0;
  private static final String LONGEST = "ü".repeat(ConnectorRequest.NAME_LETTERS_MAX);

  private final Map<String, Map<String, String>> stored = new HashMap<>();

  @Test
  void aNewNameMayHaveAsManyLettersAsTheLimit() throws IOException {
    assertThat(status("POST", "connectors", "{\"name\":\"" + LONGEST + "\"}")).isEqualTo(PASSES);
    assertThat(status("POST", "connectors", "{\"name\":\"" + LONGEST + "x\"}")).isEqualTo(400);
    assertThat(status("PUT", "connectors/" + LONGEST + "/config", "{}")).isEqualTo(PASSES);
    assertThat(status("PUT", "connectors/" + LONGEST + "x/config", "{}")).isEqualTo(400);
  }

  @Test
  void anExistingConnectorWithALongerNameCanBeChangedAndRemoved() throws IOException {
    stored.put(LONGEST + "x", Map.of("a", "b"));

    assertThat(status("PUT", "connectors/" + LONGEST + "x/config", "{}")).isEqualTo(PASSES);
    assertThat(status("DELETE", "connectors/" + LONGEST + "x", "")).isEqualTo(PASSES);
  }

  @Test
  void settingsMustFitIntoOneRecord() throws IOException {
    String large = setting("a", (1 << 20) - 100);

    assertThat(status("PUT", "connectors/c/config", setting("a", 1_047_000))).isEqualTo(PASSES);
    assertThat(status("PUT", "connectors/c/config", large)).isEqualTo(413);
    assertThat(status("POST", "connectors", "{\"name\":\"c\",\"config\":" + large + "}"))
        .isEqualTo(413);
  }

  @Test
  void aPatchCountsTogetherWithTheStoredSettings() throws IOException {
    stored.put("c", Map.of("a", "x".repeat(600_000)));

    assertThat(status("PATCH", "connectors/c/config", setting("b", 600_000))).isEqualTo(413);
    assertThat(status("PATCH", "connectors/c/config", setting("a", 600_000))).isEqualTo(PASSES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"name\":null}", "{\"name\":"})
  void otherBodiesAreLeftToConnect(String body) throws IOException {
    assertThat(status("POST", "connectors", body)).isEqualTo(PASSES);
  }

  @Test
  void aPatchRemovesADefaultThatNoLongerApplies() throws IOException {
    stored.put("a", ConnectorDefaults.complete(Map.of("errors.tolerance", "all"), Map.of()));
    String body = "{\"errors.tolerance\":\"none\"}";

    byte[] sent =
        request("PATCH", "connectors/a/config", body)
            .withDefaults(body.getBytes(UTF_8), false, stored.get("a"));

    assertThat(new String(sent, UTF_8))
        .contains("\"errors.retry.timeout\":null", "\"barnabas.defaults\":null");
  }

  private int status(String method, String path, String body) throws IOException {
    ConnectorRequest.Refusal refusal = request(method, path, body).refusal();
    return refusal == null ? PASSES : refusal.status();
  }

  private ConnectorRequest request(String method, String path, String body) throws IOException {
    return ConnectorRequest.of(
        method,
        List.of(path.split("/")),
        body.getBytes(UTF_8),
        name -> stored.getOrDefault(name, Map.of()));
  }

  private static String setting(String key, int letters) {
    return "{\"" + key + "\":\"" + "x".repeat(letters) + "\"}";
  }
}
