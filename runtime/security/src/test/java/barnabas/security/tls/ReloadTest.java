package barnabas.security.tls;

import static barnabas.security.tls.Certificates.ALICE;
import static barnabas.security.tls.Certificates.BRANCH;
import static barnabas.security.tls.Certificates.BROKER;
import static barnabas.security.tls.Certificates.EXPIRED;
import static barnabas.security.tls.Certificates.ROOT;
import static barnabas.security.tls.Certificates.being;
import static barnabas.security.tls.Certificates.chain;
import static barnabas.security.tls.Certificates.expired;
import static barnabas.security.tls.Certificates.trusting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.security.pki.Identity;
import barnabas.world.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ReloadTest {
  @TempDir Path folder;
  @AutoClose private final Rig rig = new Rig();
  private volatile Instant now = Instant.now();
  private int mounts;

  @Test
  void newConnectionsGetTheNewCertificateAndOldOnesStay() throws Exception {
    TlsContext server = listen();
    SSLSocket old = rig.secured();
    Rig.assertEchoes(old);

    mount(ALICE.keyPem() + chain(ALICE), ROOT.identity());

    assertThat(rig.secured().getSession().getPeerPrincipal().getName())
        .isEqualTo("CN=alice,O=shop");
    assertThat(server.expires()).isEqualTo(ALICE.certificate().getNotAfter().toInstant());
    Rig.assertEchoes(old);
  }

  @Test
  void brokenFilesAreNotTakenUntilTheyAreMended() throws Exception {
    TlsContext server = listen();
    String sound = ALICE.keyPem() + chain(ALICE);

    for (String broken :
        List.of(
            "",
            sound.substring(0, sound.length() - 99),
            ALICE.keyPem() + chain(BROKER),
            ALICE.keyPem() + ALICE.certificatePem() + expired(BRANCH.identity()).certificatePem(),
            EXPIRED.keyPem() + chain(EXPIRED))) {
      mount(broken, ROOT.identity());
      Rig.assertEchoes(rig.secured());
      assertThat(server.subject()).isEqualTo("CN=broker");
    }
    mount(sound, ROOT.identity());
    Rig.assertEchoes(rig.secured());

    assertThat(server.subject()).isEqualTo("CN=alice,O=shop");
  }

  @Test
  void anExpiredCopyOfTheRootDoesNotHoldUpARenewal() throws Exception {
    TlsContext server = listen();

    mount(
        BROKER.keyPem() + chain(BROKER) + expired(ROOT.identity()).certificatePem(),
        ROOT.identity());

    assertThat(server.refreshed().chain()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void noSessionOutlivesItsAuthorityEvenIfTheKeyFileIsBroken(String version) throws Exception {
    listen("ssl.enabled.protocols", version);
    TlsContext client = TlsContext.forClient("client", being(BROKER));
    assertThat(subjectOf(client)).isEqualTo("CN=broker");
    assertThat(subjectOf(client)).as("resumed").isEqualTo("CN=broker");

    mount("broken", BRANCH.identity());

    assertThat(subjectOf(client)).isNull();
  }

  @Test
  void aConnectionEndsWithTheTrustInItsClientsAuthority() throws Exception {
    TlsContext server = listen();
    SSLSocket certified = rig.secured(TlsContext.forClient("client", being(BROKER)));
    SSLSocket anonymous = rig.secured();
    mount(ALICE.keyPem() + chain(ALICE), ROOT.identity());
    server.refreshed();
    Rig.assertEchoes(certified);

    mount(ALICE.keyPem() + chain(ALICE), BRANCH.identity());
    server.refreshed();

    assertThatThrownBy(() -> Rig.assertEchoes(certified))
        .isInstanceOfAny(IOException.class, AssertionError.class);
    Rig.assertEchoes(anonymous);
  }

  @Test
  void aCertificateForServersOnlyIsNotUsedBetweenNodes() throws Exception {
    TlsContext forClients = listen("ssl.client.auth", "required");
    TlsContext forNodes = listen("ssl.client.auth", "required");
    forNodes.useBetweenNodes();

    mount(ALICE.keyPem() + withoutClientAuth(ALICE), ROOT.identity());
    forClients.refreshed();
    forNodes.refreshed();

    assertThat(forNodes.subject()).isEqualTo("CN=broker");
    assertThat(forClients.subject()).isEqualTo("CN=alice,O=shop");
    assertThatThrownBy(forClients::useBetweenNodes).hasMessageContaining("clientAuth");
  }

  /// With codeSigning in its place. Only peers would notice the wrong signature.
  private static String withoutClientAuth(Identity identity) throws Exception {
    String hex = HexFormat.of().formatHex(identity.certificate().getEncoded());
    byte[] changed = HexFormat.of().parseHex(hex.replace("2b06010505070302", "2b06010505070303"));
    return "-----BEGIN CERTIFICATE-----\n"
        + Base64.getEncoder().encodeToString(changed)
        + "\n-----END CERTIFICATE-----\n";
  }

  private String subjectOf(TlsContext client) throws Exception {
    Rig.assertEchoes(rig.secured(client));
    Certificate peer = rig.accepted.take().opened.get().peerCertificate();
    return peer == null ? null : peer.subject();
  }

  private TlsContext listen(String... more) throws Exception {
    mount(BROKER.keyPem() + chain(BROKER), ROOT.identity());
    Map<String, String> settings = trusting(ROOT, more);
    settings.put("ssl.keystore.location", folder.resolve("..data/tls.pem").toString());
    settings.put("ssl.truststore.certificates", folder.resolve("..data/ca.crt").toString());
    settings.putIfAbsent("ssl.client.auth", "requested");
    var context = new TlsContext("SSL", new TlsSettings(settings), () -> now);
    rig.listen(context);
    return context;
  }

  /// As Kubernetes updates a secret.
  private void mount(String keys, Identity trusted) throws IOException {
    Path version = Files.createDirectory(folder.resolve(".." + mounts++));
    Files.writeString(version.resolve("tls.pem"), keys);
    Files.writeString(version.resolve("ca.crt"), trusted.certificatePem());
    Path link = Files.createSymbolicLink(folder.resolve("..next"), version);
    Files.move(link, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    now = now.plusSeconds(1);
  }
}
