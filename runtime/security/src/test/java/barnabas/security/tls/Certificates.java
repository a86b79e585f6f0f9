package barnabas.security.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.security.pki.Authority;
import barnabas.security.pki.CertificateRequest;
import barnabas.security.pki.Identity;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// What the tests share, since each certificate takes a process.
final class Certificates {
  static final Authority ROOT = Authority.create("CN=root");
  static final Authority BRANCH = ROOT.intermediate("CN=branch");
  static final Identity BROKER = ROOT.issue("CN=broker", "127.0.0.1");
  static final Identity ALICE =
      BRANCH.issue(CertificateRequest.of("CN=alice,O=shop", "127.0.0.1").withKeyAlgorithm("RSA"));
  static final Identity EXPIRED =
      ROOT.issue(
          CertificateRequest.of("CN=old", "127.0.0.1")
              .withFrom(Instant.now().minus(Duration.ofDays(3)))
              .withDays(1));

  private Certificates() {}

  /// @param more keys and values in turn
  static Map<String, String> trusting(Authority authority, String... more) {
    var settings = new HashMap<String, String>();
    settings.put("ssl.truststore.certificates", authority.identity().certificatePem());
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return settings;
  }

  /// Settings with a key, which trust the root.
  static Map<String, String> being(Identity identity, String... more) {
    Map<String, String> settings = trusting(ROOT, more);
    settings.put("ssl.keystore.key", identity.keyPem());
    settings.put("ssl.keystore.certificate.chain", chain(identity));
    return settings;
  }

  /// The same key and names, but ended in the year 2000.
  static Identity expired(Identity identity) throws CertificateException {
    String end =
        DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT)
            .format(identity.expires().atOffset(ZoneOffset.UTC));
    return changed(identity, end, "000101000000Z");
  }

  /// With a text of the same length in place of another. Only peers notice the wrong signature.
  static Identity changed(Identity identity, String from, String to) throws CertificateException {
    String bytes = new String(identity.certificate().getEncoded(), ISO_8859_1).replace(from, to);
    var stream = new ByteArrayInputStream(bytes.getBytes(ISO_8859_1));
    return new Identity(
        identity.key(),
        (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(stream));
  }

  /// In the wrong order, and for some with a certificate too many.
  static String chain(Identity identity) {
    return BRANCH.identity().certificatePem() + identity.certificatePem();
  }

  /// For `DNS:kafka-1` and `IP:127.0.0.1`, made with OpenSSL.
  static X509Certificate withoutSubject() throws CertificateException {
    String pem =
        """
        -----BEGIN CERTIFICATE-----
        MIIBTjCB9aADAgECAhR2EoFKeU00zJfECccLYOXEAZQg2TAKBggqhkjOPQQDAjAP
        MQ0wCwYDVQQDDARyb290MB4XDTI2MTIyNjEwMzk0OFoXDTM2MTIyMzEwMzk0OFow
        ADBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABKKWUDYWlJJAFXFIsyZd3no//46N
        RqokTexKz+5hdaXkfoOIkjOnG7ihEnF8QtbR+VVkG09xI4PH9E1wo8i4LBijPjA8
        MBsGA1UdEQEB/wQRMA+CB2thZmthLTGHBH8AAAEwHQYDVR0OBBYEFHFbTvMvXK+5
        o/LtjXT6LmXQ7dZ+MAoGCCqGSM49BAMCA0gAMEUCIFpxd004EgL4JEbeY/KjoRES
        iG2vFmGqgHmYAkLhn2i4AiEAnEgN7Nn8reG2uBXN/B8dgUvXUvVAx6bsVkUu9nRq
        whw=
        -----END CERTIFICATE-----
        """;
    var stream = new ByteArrayInputStream(pem.getBytes(ISO_8859_1));
    return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(stream);
  }
}
