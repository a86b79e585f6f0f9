package barnabas.security.tls;

import static barnabas.security.tls.Certificates.BROKER;
import static barnabas.security.tls.Certificates.ROOT;
import static barnabas.security.tls.Certificates.being;
import static barnabas.security.tls.Certificates.trusting;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.Payload;
import barnabas.world.Connection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(60)
class TransportTest {
  @AutoClose private final Rig rig = new Rig();

  @ParameterizedTest
  @CsvSource({
    "TLSv1.3,",
    "TLSv1.2,",
    "TLSv1.3,TLS_CHACHA20_POLY1305_SHA256",
    "TLSv1.2,TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"
  })
  void bytesPassUnchangedThroughPausesAndAFullSocket(String version, String suite)
      throws Exception {
    rig.listen(being(BROKER, "ssl.enabled.protocols", version, "ssl.cipher.suites", suite));
    SSLSocket client = rig.secured();
    var random = new Random(2);
    byte[] sent = new byte[700_000];
    random.nextBytes(sent);

    for (int at = 0, size; at < sent.length; at += size) {
      size = Math.min(sent.length - at, 1 + random.nextInt(1 << random.nextInt(18)));
      client.getOutputStream().write(sent, at, size);
    }

    assertThat(client.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
    assertThat(client.getSession().getProtocol()).isEqualTo(version);
  }

  @Test
  void theSenderHearsWhenAllHasLeftAndCanThenClose() throws Exception {
    rig.listen(being(BROKER));
    SSLSocket client = rig.secured();
    Rig.assertEchoes(client);
    Peer server = rig.accepted.take();
    Connection connection = server.opened.get();
    server.queuedWhenDrained.thenRun(() -> connection.close("done"));

    rig.onLoop(() -> connection.send(List.of(Payload.of(ByteBuffer.allocateDirect(1 << 20)))));
    rig.pass(Duration.ZERO);

    assertThat(client.getInputStream().readAllBytes()).hasSize(1 << 20);
    assertThat(server.queuedWhenDrained.get()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClosingAlertEndsTheStream(String version) throws Exception {
    rig.listen(being(BROKER, "ssl.enabled.protocols", version));
    Connection client = rig.dial(Rig.HOST, trusting(ROOT)).opened.get();
    Peer server = rig.accepted.take();
    rig.pass(Duration.ZERO);

    rig.onLoop(() -> client.close("done"));

    assertThat(server.closed.get()).isEqualTo("end of stream");
  }

  @Test
  void renegotiationIsRefused() throws Exception {
    rig.listen(being(BROKER, "ssl.enabled.protocols", "TLSv1.2"));
    SSLSocket client = rig.secured();
    Rig.assertEchoes(client);

    client.startHandshake();

    assertThat(rig.accepted.take().closed.get()).contains("renegotiation");
  }

  @Test
  void keysMayBeUpdatedBetweenDataButNotEndlesslyWithout() throws Exception {
    rig.listen(being(BROKER));
    SSLSocket client = rig.secured();
    for (int i = 0; i < 100; i++) {
      client.startHandshake();
      Rig.assertEchoes(client);
    }
    Peer server = rig.accepted.take();
    Connection connection = server.opened.get();
    rig.pass(Duration.ZERO);
    rig.onLoop(connection::pauseReading);
    rig.pass(Duration.ZERO);

    for (int i = 0; i < 100; i++) {
      client.startHandshake();
    }
    rig.onLoop(connection::resumeReading);

    assertThat(server.closed.get()).contains("too many records without data");
  }
}
