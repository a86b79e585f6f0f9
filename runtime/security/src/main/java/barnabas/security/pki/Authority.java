package barnabas.security.pki;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A certificate authority. Each certificate takes a child process and a few hundred milliseconds,
/// so tests share theirs. Methods that issue one throw an [java.io.UncheckedIOException] if that
/// process fails.
public record Authority(Identity identity) {

  private static final int DAYS = 7_300;

  private static final List<String> OF_AUTHORITY =
      List.of("BasicConstraints:critical=ca:true", "KeyUsage:critical=keyCertSign,cRLSign");
  private static final String SIGNS = "KeyUsage:critical=digitalSignature";

  /// A new root that lasts twenty years.
  ///
  /// @param subject a distinguished name, such as `CN=shop`
  public static Authority create(String subject) {
    return new Authority(Keytool.generate(ofAuthority(subject), OF_AUTHORITY, null));
  }

  /// A new authority below this one.
  public Authority intermediate(String subject) {
    return new Authority(Keytool.generate(ofAuthority(subject), OF_AUTHORITY, identity));
  }

  /// A new key with a certificate by the defaults of [CertificateRequest#of].
  public Identity issue(String subject, String... hosts) {
    return issue(CertificateRequest.of(subject, hosts));
  }

  /// A new key with a certificate. A server certificate also allows client authentication, since
  /// nodes connect to each other.
  public Identity issue(CertificateRequest request) {
    List<String> extensions =
        request.hosts().isEmpty()
            ? List.of(SIGNS, "ExtendedKeyUsage=clientAuth")
            : List.of(SIGNS, "ExtendedKeyUsage=serverAuth,clientAuth", names(request.hosts()));
    return Keytool.generate(request, extensions, identity);
  }

  /// Writes its certificate, for `ssl.truststore.location` with the type `PEM`.
  public Path writeCertificate(Path file) throws IOException {
    return KeyFiles.writePublic(file, identity.certificatePem());
  }

  private static CertificateRequest ofAuthority(String subject) {
    return CertificateRequest.of(subject).withDays(DAYS);
  }

  private static String names(List<String> hosts) {
    return hosts.stream()
        .map(host -> (CertificateRequest.isAddress(host) ? "ip:" : "dns:") + host)
        .collect(joining(",", "SubjectAlternativeName=", ""));
  }
}
