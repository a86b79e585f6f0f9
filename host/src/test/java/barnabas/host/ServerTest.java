package barnabas.host;

import static barnabas.host.SocketCaller.port;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import barnabas.host.config.GivenSettings;
import barnabas.host.config.LocalNodes;
import barnabas.host.config.StartRefused;
import barnabas.metadata.config.ConfigCatalogue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a complete broker on the real ports: it serves requests, locks out other processes, and
/// can be stopped and restarted.
class ServerTest {

  @TempDir Path folder;
  private final List<String> failures = new ArrayList<>();

  private Server server(String listeners) throws StartRefused {
    return Server.start(
        new TreeMap<>(
            Map.of("listeners", listeners, "log.dirs", folder.resolve("data").toString())),
        failures::add);
  }

  /// Asks for ApiVersions 0 and gives the error code.
  private static int askApiVersions(int port) throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(10);
      out.writeShort(18);
      out.writeShort(0);
      out.writeInt(7);
      out.writeShort(-1);
      var in = new DataInputStream(socket.getInputStream());
      in.readInt();
      assertThat(in.readInt()).isEqualTo(7);
      return in.readShort();
    }
  }

  @Test
  void itAnswersStopsAndStartsAgainOnTheSameData() throws Exception {
    for (int i = 0; i < 2; i++) {
      Server server = server("PLAINTEXT://127.0.0.1:0");
      assertThat(askApiVersions(port(server))).isZero();

      assertThat(server.stop()).isTrue();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void aPortInUseIsRefusedInOneLineAndLeavesNothingBehind() throws Exception {
    Server first = server("PLAINTEXT://127.0.0.1:0");
    String listeners = "PLAINTEXT://127.0.0.1:" + port(first);
    var other =
        new TreeMap<>(
            Map.of("listeners", listeners, "log.dirs", folder.resolve("other").toString()));

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> Server.start(other, failures::add))
          .isInstanceOf(StartRefused.class)
          .hasMessage("cannot listen at 127.0.0.1:" + port(first) + ": Address already in use");
    }
    assertThat(folder.resolve("other")).doesNotExist();
    assertThat(first.stop()).isTrue();
  }

  @Test
  void theExitCodeTellsWhatMayPassFromAWrongSetting() throws Exception {
    Server first = server("PLAINTEXT://127.0.0.1:0");

    assertThat(refusal("PLAINTEXT://127.0.0.1:" + port(first)).exitCode()).isEqualTo(75);
    assertThat(refusal("PLAINTEXT://no-such-host.invalid:0").exitCode()).isEqualTo(75);
    assertThat(refusal("PLAINTEXT://127.0.0.1:many").exitCode()).isEqualTo(1);

    assertThat(first.stop()).isTrue();
  }

  @Test
  void aNodeThatWaitsForItsQuorumTellsItsMetricsAndStops() throws Exception {
    var keys = LocalNodes.of(3, 0).keys(1);
    keys.putAll(Map.of("log.dirs", folder.toString(), "metrics.listener", "0"));

    Server server =
        Server.begin(
            GivenSettings.of(keys),
            ConfigCatalogue.load(),
            Server.embedded(),
            cause -> failures.add(cause.getMessage()));

    try (var page = URI.create(server.metricsPage()).toURL().openStream()) {
      assertThat(page).asString(StandardCharsets.UTF_8).contains("barnabas_");
    }
    assertThat(server.stop()).isTrue();
    assertThat(server.awaitService()).isFalse();
  }

  @Test
  void aSingleNodeStartsAlthoughThePortOfItsControllerIsTaken() throws Exception {
    try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var keys = new LocalNodes(List.of(0, taken.getLocalPort())).keys(1);
      keys.put("log.dirs", folder.toString());

      Server server = Server.start(keys, failures::add);

      assertThat(askApiVersions(port(server))).isZero();
      assertThat(server.stop()).isTrue();
    }
  }

  private StartRefused refusal(String listeners) {
    return catchThrowableOfType(StartRefused.class, () -> server(listeners));
  }

  @Test
  void aFolderInUseIsRefusedInOneLine() throws Exception {
    Server first = server("PLAINTEXT://127.0.0.1:0");

    assertThatThrownBy(() -> server("PLAINTEXT://127.0.0.1:0"))
        .isInstanceOf(StartRefused.class)
        .hasMessageContaining("is in use by process " + ProcessHandle.current().pid());

    assertThat(first.stop()).isTrue();
  }

  @Test
  void aNodeWithoutAQuorumIsHealthyButNotReadyAndItsClientPortIsClosed() throws Exception {
    var keys = LocalNodes.of(3, 0).keys(1);
    keys.putAll(Map.of("log.dirs", folder.toString(), "metrics.listener", "0"));
    Server server =
        Server.begin(
            GivenSettings.of(keys),
            ConfigCatalogue.load(),
            Server.embedded(),
            cause -> failures.add(cause.getMessage()));
    try {
      assertThat(status(server, "/health")).isEqualTo(200);
      assertThat(status(server, "/ready")).isEqualTo(503);
      int clientPort = server.settings().listeners().getFirst().bind().port();
      assertThatThrownBy(() -> new Socket("127.0.0.1", clientPort).close())
          .isInstanceOf(ConnectException.class);
    } finally {
      server.stop();
    }
  }

  private static int status(Server server, String path) throws IOException {
    URI probe = URI.create(server.metricsPage()).resolve(path);
    return ((HttpURLConnection) probe.toURL().openConnection()).getResponseCode();
  }
}
