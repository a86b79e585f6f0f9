package barnabas.security.tls;

import static barnabas.security.tls.Certificates.ALICE;
import static barnabas.security.tls.Certificates.BROKER;
import static barnabas.security.tls.Certificates.ROOT;
import static barnabas.security.tls.Certificates.being;
import static barnabas.security.tls.Certificates.trusting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SettingsTest {
  /// What PKCS#8 puts before an RSA key of 2048 bits.
  private static final int ENVELOPE_BYTES = 26;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"\r\n", " ", "\\n", ""})
  void pemIsReadWithAnyLineEnds(String end) throws Exception {
    String text =
        ("Bag Attributes\n" + BROKER.certificatePem() + BROKER.keyPem()).replace("\n", end);

    assertThat(Pem.privateKey(text, null)).isEqualTo(BROKER.key());
    assertThat(Pem.certificates(text)).containsExactly(BROKER.certificate());
  }

  @Test
  void theOlderFormsOfKeysAreRead() throws Exception {
    byte[] rsa = ALICE.key().getEncoded();
    String pkcs1 = pem("RSA PRIVATE KEY", Arrays.copyOfRange(rsa, ENVELOPE_BYTES, rsa.length));
    String ec =
        "30310201010420%064xa00a06082a8648ce3d030107"
            .formatted(((ECPrivateKey) BROKER.key()).getS());
    String sec1 = pem("EC PRIVATE KEY", HexFormat.of().parseHex(ec));

    assertThat(Pem.privateKey(pkcs1, null)).isEqualTo(ALICE.key());
    assertThat(PrivateKeys.match(Pem.privateKey(sec1, null), BROKER.certificate().getPublicKey()))
        .isTrue();
  }

  @Test
  void anEncryptedKeyNeedsItsPassword() throws Exception {
    String algorithm = "PBEWithHmacSHA256AndAES_256";
    var cipher = Cipher.getInstance(algorithm);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(algorithm)
            .generateSecret(new PBEKeySpec("right".toCharArray())));
    var parameters = AlgorithmParameters.getInstance("PBES2");
    parameters.init(cipher.getParameters().getEncoded());
    var info = new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(BROKER.key().getEncoded()));
    String text = pem("ENCRYPTED PRIVATE KEY", info.getEncoded());

    assertThat(Pem.privateKey(text, "right".toCharArray())).isEqualTo(BROKER.key());
    assertThatThrownBy(() -> Pem.privateKey(text, "wrong".toCharArray()))
        .hasMessageContaining("does not open");
    assertThatThrownBy(() -> Pem.privateKey(text, null))
        .hasMessageContaining("set ssl.key.password");
  }

  @ParameterizedTest
  @ValueSource(strings = {"JKS", "PKCS12"})
  void aStoreIsKnownByItsContentAndAWrongPasswordByItsKey(String type) throws Exception {
    var store = KeyStore.getInstance(type);
    store.load(null, null);
    store.setKeyEntry(
        "k", BROKER.key(), "inner".toCharArray(), new Certificate[] {BROKER.certificate()});
    Path file = folder.resolve("store");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, "outer".toCharArray());
    }
    var settings =
        trusting(ROOT, "ssl.keystore.location", file.toString(), "ssl.keystore.password", "hush");

    assertRefused(settings, "ssl.keystore.location", "ssl.keystore.password does not open");
    settings.put("ssl.keystore.password", "outer");
    assertRefused(settings, "ssl.keystore.location", "ssl.key.password does not open");
    settings.put("ssl.key.password", "inner");
    assertThat(TlsContext.forServer("SSL", settings).subject()).isEqualTo("CN=broker");
  }

  @ParameterizedTest
  @CsvSource({
    "ssl.client.auth, true, must be required",
    "ssl.enabled.protocols, TLSv1.1, must be TLSv1.2",
    "ssl.cipher.suites, TLS_BEST, TLS_BEST",
    "ssl.endpoint.identification.algorithm, none, must be https",
    "ssl.engine.factory.class, my.Factory, my.Factory",
    "ssl.provider, Mine, Mine",
    "ssl.trustmanager.algorithm, Mine, Mine",
    "ssl.keystore.location, /a/file, either this or",
    "ssl.keystore.key, hush, neither PEM text nor",
    "ssl.keystore.key, -----BEGIN PRIVATE KEY-----hush, cut off",
    "ssl.keystore.key, -----BEGIN PRIVATE KEY-----hush-----END PRIVATE KEY-----, damaged",
    "ssl.truststore.certificates, /no/such/file, no such file"
  })
  void aRefusalNamesTheKeyAndNoSecret(String key, String value, String reason) {
    Map<String, String> settings = being(BROKER);
    settings.put(key, value);

    assertRefused(settings, key, reason);
  }

  @Test
  void expiryIsToldThirtyDaysBefore() {
    var certificates = List.of(BROKER.certificate());
    Instant end = Validity.end(BROKER.certificate());

    assertThat(Validity.warnings(certificates, end.minus(Duration.ofDays(31)))).isEmpty();
    assertThat(Validity.warnings(certificates, end.minus(Duration.ofDays(30))))
        .containsExactly("CN=broker expires at " + end);
    assertThat(Validity.warnings(certificates, end.plusSeconds(1)))
        .containsExactly("CN=broker expired at " + end);
  }

  @Test
  void aCertificateWithoutASubjectIsDescribedByItsAlternativeNames() throws Exception {
    var certificate = Certificates.withoutSubject();
    Instant end = Validity.end(certificate);

    assertThat(Validity.describe(List.of(certificate)))
        .isEqualTo("DNS:kafka-1, IP:127.0.0.1 (valid until " + end + ")");
    assertThat(Validity.warnings(List.of(certificate), end))
        .containsExactly("DNS:kafka-1, IP:127.0.0.1 expires at " + end);
    assertThat(Validity.fault(certificate, end.plusSeconds(1)))
        .contains("DNS:kafka-1, IP:127.0.0.1 expired at " + end);
  }

  private static void assertRefused(Map<String, String> settings, String key, String reason) {
    assertThatThrownBy(() -> TlsContext.forServer("SSL", settings))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(key + ": ")
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hush");
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der));
  }
}
