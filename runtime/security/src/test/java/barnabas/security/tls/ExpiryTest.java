package barnabas.security.tls;

import static barnabas.security.tls.Certificates.BRANCH;
import static barnabas.security.tls.Certificates.BROKER;
import static barnabas.security.tls.Certificates.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.security.pki.CertificateRequest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryTest {
  private static final X509Certificate AUTHORITY = ROOT.identity().certificate();

  @Test
  void aCertificateIsDueInTheLastQuarterOfAShortLife() {
    var chain = List.of(ROOT.issue(CertificateRequest.of("CN=short").withDays(6)).certificate());
    Instant end = Validity.end(chain.getFirst());

    assertThat(Expiry.find(chain, chain, Instant.now())).isEmpty();
    assertThat(Validity.warnings(chain, Instant.now())).isEmpty();
    assertThat(Expiry.find(chain, chain, end.minus(Duration.ofHours(37)))).isEmpty();
    assertThat(Expiry.find(chain, chain, end.minus(Duration.ofHours(35))))
        .containsExactly(new Expiry("CN=short", end, false));
  }

  @Test
  void aCertificateWithALongLifeIsDueTwoWeeksBeforeItsEnd() {
    var chain = List.of(BROKER.certificate());
    Instant end = Validity.end(BROKER.certificate());

    assertThat(Expiry.find(chain, List.of(), end.minus(Duration.ofDays(15)))).isEmpty();
    assertThat(Expiry.find(chain, List.of(), end.minus(Duration.ofDays(13)))).hasSize(1);
  }

  @Test
  void aTrustedAuthorityIsDueToo() {
    Instant end = Validity.end(AUTHORITY);

    assertThat(Expiry.find(List.of(), List.of(AUTHORITY), end.minus(Duration.ofDays(15))))
        .isEmpty();
    for (Instant now : List.of(end.minus(Duration.ofDays(3)), end.plusSeconds(1))) {
      assertThat(Expiry.find(List.of(), List.of(AUTHORITY), now))
          .containsExactly(new Expiry("CN=root", end, true));
    }
  }

  @Test
  void anExpiredAuthorityBesideOthersCountsOnlyIfItHasIssuedTheChain() throws Exception {
    var trusted =
        List.of(
            Certificates.expired(ROOT.identity()).certificate(), BRANCH.identity().certificate());
    var renewed = List.of(trusted.getFirst(), AUTHORITY);
    var chain = List.of(BROKER.certificate());

    assertThat(Expiry.find(List.of(), trusted, Instant.now())).isEmpty();
    assertThat(Expiry.find(chain, trusted, Instant.now()))
        .map(Expiry::subject)
        .containsExactly("CN=root");
    assertThat(Expiry.find(chain, renewed, Instant.now())).isEmpty();
  }
}
