package barnabas.host;

import barnabas.security.pki.Authority;
import barnabas.security.pki.Identity;
import java.util.Map;

/// One authority and one certificate for all tests, since each takes a process.
final class Certificates {
  static final Authority AUTHORITY = Authority.create("CN=authority");

  static final Identity NODE = AUTHORITY.issue("CN=node", "127.0.0.1");
  static final Map<String, String> KEY =
      Map.of(
          "ssl.keystore.key",
          NODE.keyPem(),
          "ssl.keystore.certificate.chain",
          NODE.certificatePem());
  static final Map<String, String> TRUST =
      Map.of(
          "ssl.truststore.type",
          "PEM",
          "ssl.truststore.certificates",
          AUTHORITY.identity().certificatePem());

  private Certificates() {}
}
