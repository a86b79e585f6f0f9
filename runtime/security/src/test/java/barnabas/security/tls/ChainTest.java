package barnabas.security.tls;

import static barnabas.security.tls.Certificates.ALICE;
import static barnabas.security.tls.Certificates.BRANCH;
import static barnabas.security.tls.Certificates.ROOT;
import static barnabas.security.tls.Certificates.expired;
import static barnabas.security.tls.Certificates.trusting;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.security.pki.Identity;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests PEM files that have accumulated several certificates with the same name.
@Timeout(60)
class ChainTest {
  private static final Identity ISSUER = BRANCH.identity();

  @Test
  void anExpiredCertificateGivesWayToItsRenewal() throws Exception {
    assertThat(chainOf(expired(ALICE), ALICE, expired(ISSUER), ISSUER))
        .containsExactly(ALICE.certificate(), ISSUER.certificate());
  }

  @Test
  void anAuthorityOfTheSameNameThatHasNotSignedIsLeftOut() {
    Identity namesake = ROOT.intermediate("CN=branch").identity();

    assertThat(chainOf(ALICE, namesake, ISSUER, ROOT.identity()))
        .containsExactly(ALICE.certificate(), ISSUER.certificate(), ROOT.identity().certificate());
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aCrossSignedAuthorityIsShownWithEachOfItsRoots(String version) throws Exception {
    Identity crossSigned = Certificates.changed(ISSUER, "root", "toor");
    Map<String, String> settings = settings(ALICE, crossSigned, ISSUER, ISSUER);
    settings.put("ssl.enabled.protocols", version);

    try (var rig = new Rig()) {
      rig.listen(settings);

      assertThat(rig.secured().getSession().getPeerCertificates())
          .containsExactly(ALICE.certificate(), crossSigned.certificate(), ISSUER.certificate());
    }
  }

  private static List<X509Certificate> chainOf(Identity... given) {
    return TlsContext.forServer("SSL", settings(given)).refreshed().chain();
  }

  private static Map<String, String> settings(Identity... given) {
    String chain = String.join("", Stream.of(given).map(Identity::certificatePem).toList());
    return trusting(
        ROOT, "ssl.keystore.key", ALICE.keyPem(), "ssl.keystore.certificate.chain", chain);
  }
}
