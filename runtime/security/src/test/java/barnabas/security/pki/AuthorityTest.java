package barnabas.security.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityTest {

  @Test
  void anIssuedCertificateIsValidAndSaysWhatWasAsked(@TempDir Path folder) throws Exception {
    Authority authority = Authority.create("CN=test");
    var request =
        CertificateRequest.of("CN=node,O=shop", "1st.example", "*.example", "127.0.0.1", "::1")
            .withDays(3);

    Path file = authority.issue(request).write(folder.resolve("node.pem"));

    Identity read = Identity.read(file);
    var trust =
        new PKIXParameters(Set.of(new TrustAnchor(authority.identity().certificate(), null)));
    trust.setRevocationEnabled(false);
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(List.of(read.certificate())),
            trust);
    assertThat(read).hasToString("CN=node,O=shop");
    assertThat(read.hosts())
        .containsExactly("1st.example", "*.example", "127.0.0.1", "0:0:0:0:0:0:0:1");
    assertThat(read.certificate().getBasicConstraints()).as("it can't issue").isNegative();
    assertThat(read.expires().getEpochSecond())
        .isEqualTo(request.from().plus(Duration.ofDays(3)).getEpochSecond());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aHostCanNotBringAnotherIntoTheCertificate() {
    assertThatThrownBy(() -> CertificateRequest.of("CN=node", "a,dns:b"))
        .hasMessageContaining("neither a host name nor an address");
  }
}
