package barnabas.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.security.pki.Authority;
import barnabas.security.tls.TlsContext;
import barnabas.wire.ApiKey;
import barnabas.wire.DescribeNodeRequest;
import barnabas.wire.DescribeNodeResponse;
import barnabas.wire.IncrementalAlterConfigsRequest;
import barnabas.wire.IncrementalAlterConfigsRequest.AlterConfigsResource;
import barnabas.wire.IncrementalAlterConfigsRequest.AlterableConfig;
import barnabas.wire.IncrementalAlterConfigsResponse;
import barnabas.wire.RestartNodeRequest;
import barnabas.wire.RestartNodeResponse;
import barnabas.wire.SaslAuthenticateRequest;
import barnabas.wire.SaslAuthenticateResponse;
import barnabas.wire.SaslHandshakeRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Dynamic configs change the listeners of a real broker.
@Tag("slow")
class LiveSecurityTest {
  private static final String JAAS = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
  private static final String MODULE =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final String KEYSTORE = "listener.name.ssl.ssl.keystore.location";

  @TempDir private Path folder;
  private Server server;

  @BeforeEach
  void start() throws Exception {
    start(Map.of());
  }

  private void start(Map<String, String> more) throws Exception {
    var keys = new TreeMap<>(Certificates.TRUST);
    keys.putAll(more);
    keys.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0");
    keys.put("log.dirs", folder.resolve("data").toString());
    keys.put("sasl.enabled.mechanisms", "PLAIN");
    keys.put(JAAS, MODULE + "user_alice=\"secret\";");
    keys.put(KEYSTORE, Certificates.NODE.write(folder.resolve("node.pem")).toString());
    server = Server.start(keys, _ -> {});
  }

  @AfterEach
  void stop() {
    server.stop();
  }

  @Test
  void plainUsersChangeAtOnceAndStayChangedAfterARestart() throws Exception {
    assertThat(alter(JAAS, MODULE + "user_bob=\"secret\";")).isNull();
    assertThat(List.of(logsIn("alice"), logsIn("bob"))).containsExactly(false, true);

    stop();
    start();
    assertThat(List.of(logsIn("alice"), logsIn("bob"))).containsExactly(false, true);

    assertThat(alter(JAAS, null)).isNull();
    assertThat(List.of(logsIn("alice"), logsIn("bob"))).containsExactly(true, false);
  }

  @Test
  void aCertificateWithOtherNamesIsRefused() throws Exception {
    Path subject =
        Certificates.AUTHORITY.issue("CN=other", "127.0.0.1").write(folder.resolve("a.pem"));
    Path host =
        Certificates.AUTHORITY.issue("CN=node", "other.example").write(folder.resolve("b.pem"));

    assertThat(alter(KEYSTORE, subject.toString())).contains("CN=other", "ssl.allow.dn.changes");
    assertThat(alter(KEYSTORE, host.toString())).contains("127.0.0.1", "ssl.allow.san.changes");
    assertThat(subject()).isEqualTo("CN=node");
  }

  @Test
  void aRestartIsRefusedWhileAStoredKeyStoreIsMissing() throws Exception {
    Path moved = Certificates.NODE.write(folder.resolve("moved.pem"));
    Files.delete(folder.resolve("node.pem"));
    assertThat(restartRefusal())
        .as("the file's stores are for start --check")
        .doesNotContain("TLS");
    assertThat(alter(KEYSTORE, moved.toString())).isNull();
    assertThat(restartRefusal()).doesNotContain("TLS", "another process");

    Files.delete(moved);

    assertThat(restartRefusal()).contains("stored TLS or SASL configs", "moved.pem");
  }

  @Test
  void aNewKeyStoreServesTheNextConnection() throws Exception {
    stop();
    start(Map.of("ssl.allow.dn.changes", "true", "ssl.allow.san.changes", "true"));
    Path renewed =
        Certificates.AUTHORITY.issue("CN=renewed", "127.0.0.1").write(folder.resolve("new.pem"));

    assertThat(alter(KEYSTORE, renewed.toString())).isNull();

    assertThat(subject()).isEqualTo("CN=renewed");
  }

  @Test
  void configsThatWouldBreakAListenerAreRefusedAndChangeNothing() throws Exception {
    assertThat(alter(KEYSTORE, folder.resolve("absent").toString())).contains("no such file");
    assertThat(alter(JAAS, "hunter2")).contains("SASL_PLAINTEXT").doesNotContain("hunter2");
    assertThat(alter(JAAS, MODULE + "user_bob=\"${env:HOME}\";")).contains("config.providers");
    assertThat(subject()).isEqualTo("CN=node");
    assertThat(logsIn("alice")).isTrue();

    assertThat(alter("listener.name.ssl.ssl.client.auth", "required")).isNull();
    assertThat(alter("listener.name.ssl.ssl.client.auth", "none")).contains("restart");
  }

  @Test
  void aListenerBetweenNodesKeepsACertificateThatTheyTrust() {
    var settings = new TreeMap<>(Certificates.TRUST);
    settings.putAll(Certificates.KEY);
    TlsContext current = TlsContext.forServer("NODES", settings);
    current.useBetweenNodes();
    settings.put(
        "ssl.truststore.certificates", Authority.create("CN=other").identity().certificatePem());

    assertThatThrownBy(() -> current.checkReplacement(TlsContext.forServer("NODES", settings)))
        .hasMessageContaining("would not trust CN=node");
  }

  @Test
  void aMissingStoreEndsTheStartUnlessTheOperatorAllowsTheFallback() throws Exception {
    Path moved = Certificates.NODE.write(folder.resolve("moved.pem"));
    assertThat(alter(KEYSTORE, moved.toString())).isNull();
    assertThat(alter(JAAS, MODULE + "user_bob=\"secret\";")).isNull();
    stop();
    Files.delete(moved);

    assertThatThrownBy(this::start)
        .hasMessageContainingAll("moved.pem", "allow.static.security.fallback=true");

    start(Map.of("allow.static.security.fallback", "true"));
    assertThat(List.of(logsIn("alice"), logsIn("bob"))).containsExactly(false, true);
    assertThat(alter(JAAS, MODULE + "user_carol=\"secret\";")).isNull();
    assertThat(alter(KEYSTORE, null)).isNull();
    stop();
    start();
    assertThat(logsIn("carol")).isTrue();
  }

  @Test
  void theUsersOfHttpEndpointsAreNotSetOnTheirOwn() throws Exception {
    assertThat(alter("listener.name.metrics.plain.sasl.jaas.config", MODULE + ";"))
        .contains("only in the file");
  }

  @Test
  void aListenerHasALimitOfConnectionsOfItsOwn() throws Exception {
    assertThat(alter("listener.name.sasl_plaintext.max.connections", "1")).isNull();

    try (var _ = new Socket("127.0.0.1", port(1));
        var second = new Socket("127.0.0.1", port(1))) {
      // Less than the time to authenticate, after which any connection is closed.
      second.setSoTimeout(25_000);
      assertThat(second.getInputStream().read()).isEqualTo(-1);
      assertThat(alter("listener.name.sasl_plaintext.max.connections", null)).isNull();
      assertThat(logsIn("alice")).isTrue();
    }
  }

  /// Sets a config, or deletes it for null. Gives the reason of a refusal, or null.
  private String alter(String key, String value) throws IOException {
    var config = new AlterableConfig(key, (byte) (value == null ? 1 : 0), value, List.of());
    var request =
        IncrementalAlterConfigsRequest.DEFAULT.withResources(
            List.of(new AlterConfigsResource((byte) 4, "1", List.of(config), List.of())));
    try (var caller = new SocketCaller(server, "admin")) {
      var answer =
          (IncrementalAlterConfigsResponse)
              caller.call(ApiKey.INCREMENTAL_ALTER_CONFIGS, (short) 1, request);
      return answer.responses().getFirst().errorMessage();
    }
  }

  private String restartRefusal() throws IOException {
    try (var caller = new SocketCaller(server, "admin")) {
      var node =
          (DescribeNodeResponse)
              caller.call(
                  ApiKey.DESCRIBE_NODE, (short) 0, DescribeNodeRequest.DEFAULT.withNodeId(1));
      var request =
          RestartNodeRequest.DEFAULT
              .withNodeId(1)
              .withStartedMs(node.startedMs())
              .withValidateOnly(true);
      return ((RestartNodeResponse) caller.call(ApiKey.RESTART_NODE, (short) 0, request))
          .errorMessage();
    }
  }

  private boolean logsIn(String user) throws IOException {
    var token = ByteBuffer.wrap(("\0" + user + "\0secret").getBytes(UTF_8));
    try (var caller = new SocketCaller(port(1), user)) {
      caller.call(
          ApiKey.SASL_HANDSHAKE, (short) 1, SaslHandshakeRequest.DEFAULT.withMechanism("PLAIN"));
      var answer =
          (SaslAuthenticateResponse)
              caller.call(
                  ApiKey.SASL_AUTHENTICATE,
                  (short) 1,
                  SaslAuthenticateRequest.DEFAULT.withAuthBytes(token));
      return answer.errorCode() == 0;
    }
  }

  private String subject() throws IOException {
    var sockets =
        TlsContext.forClient("client", Certificates.TRUST).sslContext().getSocketFactory();
    try (var socket = (SSLSocket) sockets.createSocket("127.0.0.1", port(2))) {
      return socket.getSession().getPeerPrincipal().getName();
    }
  }

  private int port(int listener) {
    String address = server.listeners().get(listener);
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }
}
