package barnabas.security.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads certificates and private keys from PEM text (RFC 7468). Text between the blocks is
/// skipped. Line ends may be of any kind, missing, or written `\n`, as settings and variables leave
/// them. No message quotes the text.
public final class Pem {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
  private static final Pattern SPACE = Pattern.compile("\\s|\\\\[rn]");

  private Pem() {}

  /// The certificates in their order, at least one.
  public static List<X509Certificate> certificates(String text) throws GeneralSecurityException {
    var factory = CertificateFactory.getInstance("X.509");
    var certificates = new ArrayList<X509Certificate>();
    for (Block block : blocks(text, "CERTIFICATE")) {
      certificates.add(
          (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
    }
    if (certificates.isEmpty()) {
      throw new CertificateException("contains no certificate");
    }
    return certificates;
  }

  /// The only private key: PKCS#8, encrypted or not, PKCS#1 or SEC 1.
  public static PrivateKey privateKey(String text, char @Nullable [] password)
      throws GeneralSecurityException {
    List<Block> keys = blocks(text, "PRIVATE KEY");
    if (keys.size() != 1) {
      throw new KeyException(
          keys.isEmpty() ? "contains no private key" : "contains several private keys");
    }
    Block key = keys.getFirst();
    if (key.body.contains("Proc-Type")) {
      throw PrivateKeys.unsupported("OpenSSL's traditional encryption");
    }
    return switch (key.label) {
      case "PRIVATE KEY" -> PrivateKeys.ofPkcs8(key.bytes());
      case "ENCRYPTED PRIVATE KEY" -> PrivateKeys.ofEncrypted(key.bytes(), password);
      case "RSA PRIVATE KEY" -> PrivateKeys.ofPkcs1(key.bytes());
      case "EC PRIVATE KEY" -> PrivateKeys.ofSec1(key.bytes());
      default -> throw PrivateKeys.unsupported(key.label);
    };
  }

  static boolean isIn(String text) {
    return text.contains("-----BEGIN");
  }

  private static List<Block> blocks(String text, String labelEnd) throws GeneralSecurityException {
    var blocks = new ArrayList<Block>();
    Matcher begin = BEGIN.matcher(text);
    for (int end = 0; begin.find(end); ) {
      String label = begin.group(1);
      end = text.indexOf("-----END " + label + "-----", begin.end());
      if (end < 0) {
        throw new GeneralSecurityException("its " + label + " is cut off");
      }
      if (label.endsWith(labelEnd)) {
        blocks.add(new Block(label, text.substring(begin.end(), end)));
      }
    }
    return blocks;
  }

  private record Block(String label, String body) {
    byte[] bytes() throws GeneralSecurityException {
      try {
        return Base64.getDecoder().decode(SPACE.matcher(body).replaceAll(""));
      } catch (IllegalArgumentException e) {
        throw new GeneralSecurityException("its " + label + " is not Base64", e);
      }
    }

    @Override
    public String toString() {
      return label;
    }
  }
}
