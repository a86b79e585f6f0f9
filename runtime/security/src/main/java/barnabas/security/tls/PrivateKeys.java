package barnabas.security.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// Decodes private keys. The JDK reads only PKCS#8, so the older forms are put into its envelope
/// (RFC 5208), and all parsing is left to the JDK.
final class PrivateKeys {
  private static final HexFormat HEX = HexFormat.of();

  // Pieces of DER, in hexadecimal.
  private static final String SEQUENCE = "30";
  private static final String OCTET_STRING = "04";
  private static final String CURVE_FIELD = "a0";
  private static final String VERSION_0 = "020100";
  private static final String RSA = "06092a864886f70d0101010500";
  private static final String EC = "06072a8648ce3d0201";
  private static final String P_256 = "06082a8648ce3d030107";
  private static final String P_384 = "06052b81040022";
  private static final String P_521 = "06052b81040023";

  private PrivateKeys() {}

  static PrivateKey ofPkcs8(byte[] encoded) throws GeneralSecurityException {
    var failure = new KeyException("the private key is damaged, or not RSA, EC or EdDSA");
    for (String algorithm : List.of("RSA", "EC", "EdDSA", "RSASSA-PSS")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
      } catch (InvalidKeySpecException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  static PrivateKey ofPkcs1(byte[] encoded) throws GeneralSecurityException {
    return ofPkcs8(envelope(RSA, encoded));
  }

  static PrivateKey ofSec1(byte[] encoded) throws GeneralSecurityException {
    for (String curve : List.of(P_256, P_384, P_521)) {
      if (HEX.formatHex(encoded).contains(element(CURVE_FIELD, curve))) {
        return ofPkcs8(envelope(EC + curve, encoded));
      }
    }
    throw new KeyException("the private key names none of the curves P-256, P-384 and P-521");
  }

  static PrivateKey ofEncrypted(byte[] encoded, char @Nullable [] password)
      throws GeneralSecurityException {
    if (password == null) {
      throw new KeyException("the private key is encrypted: set " + TlsSettings.KEY_PASSWORD);
    }
    try {
      var info = new EncryptedPrivateKeyInfo(encoded);
      var secret =
          SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password));
      var cipher = Cipher.getInstance(info.getAlgName());
      cipher.init(Cipher.DECRYPT_MODE, secret, info.getAlgParameters());
      return ofPkcs8(info.getKeySpec(cipher).getEncoded());
    } catch (InvalidKeySpecException _) {
      throw wrongPassword();
    } catch (IOException | NoSuchAlgorithmException _) {
      throw unsupported("the encryption of the private key");
    }
  }

  /// Whether the two are halves of one pair.
  static boolean match(PrivateKey key, PublicKey other) throws GeneralSecurityException {
    if (!key.getAlgorithm().equals(other.getAlgorithm())) {
      return false;
    }
    if (key instanceof RSAKey one && other instanceof RSAKey two) {
      return one.getModulus().equals(two.getModulus());
    }
    var signature =
        Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
    signature.initSign(key);
    signature.update(other.getEncoded());
    byte[] signed = signature.sign();
    try {
      signature.initVerify(other);
      signature.update(other.getEncoded());
      return signature.verify(signed);
    } catch (InvalidKeyException | SignatureException _) {
      // A key on another curve.
      return false;
    }
  }

  static KeyException wrongPassword() {
    return new KeyException(TlsSettings.KEY_PASSWORD + " does not open the private key");
  }

  static KeyException unsupported(String what) {
    return new KeyException(
        what + " is not supported; convert the key with: openssl pkcs8 -topk8 -v2 aes-256-cbc");
  }

  private static byte[] envelope(String algorithm, byte[] key) {
    String fields =
        VERSION_0 + element(SEQUENCE, algorithm) + element(OCTET_STRING, HEX.formatHex(key));
    return HEX.parseHex(element(SEQUENCE, fields));
  }

  private static String element(String tag, String content) {
    int bytes = content.length() / 2;
    String length =
        bytes > 0xff
            ? "82" + HEX.toHexDigits((short) bytes)
            : (bytes > 0x7f ? "81" : "") + HEX.toHexDigits((byte) bytes);
    return tag + length + content;
  }
}
