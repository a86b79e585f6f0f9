package barnabas.security.pki;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.security.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;

/// A private key with its certificate.
public record Identity(PrivateKey key, X509Certificate certificate) {

  private static final int PEM_COLUMNS = 64;

  /// Reads what [#write] has written.
  public static Identity read(Path file) throws IOException {
    String text = Files.readString(file, ISO_8859_1);
    try {
      List<X509Certificate> chain = Pem.certificates(text);
      if (chain.isEmpty()) {
        throw new IOException(file + " has no certificate");
      }
      return new Identity(Pem.privateKey(text, null), chain.getFirst());
    } catch (GeneralSecurityException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  /// In the form of RFC 2253, as principals have it.
  public String subject() {
    return certificate.getSubjectX500Principal().getName();
  }

  /// The names and addresses that it may serve.
  public List<String> hosts() {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream().map(typed -> typed.get(1).toString()).toList();
    } catch (CertificateParsingException e) {
      throw new IllegalArgumentException("the hosts of " + subject() + " can't be read", e);
    }
  }

  /// Its whole lifetime.
  int days() {
    return (int) Duration.between(certificate.getNotBefore().toInstant(), expires()).toDays();
  }

  public Instant expires() {
    return certificate.getNotAfter().toInstant();
  }

  /// The key as unencrypted PKCS#8.
  public String keyPem() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  public String certificatePem() {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("cannot encode the certificate", e);
    }
  }

  /// Writes both into one file, for `ssl.keystore.location` with the type `PEM`.
  public Path write(Path file) throws IOException {
    return KeyFiles.writeSecret(file, keyPem() + certificatePem());
  }

  @Override
  public String toString() {
    return subject();
  }

  private static String pem(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }
}
