package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.Randomness;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The two SCRAM mechanisms and the functions of RFC 5802, section 3, implemented with the JDK's
/// cryptography.
///
/// Passwords are encoded as UTF-8 without SASLprep, as in Kafka's Java client and librdkafka.
public enum Scram {
  SHA_256(1, 256),
  SHA_512(2, 512);

  /// The range of KIP-554.
  public static final int ITERATIONS_MIN = 4096;

  public static final int ITERATIONS_MAX = 16384;
  public static final int ITERATIONS_DEFAULT = 8192;

  private final byte code;
  private final int bits;

  Scram(int code, int bits) {
    this.code = (byte) code;
    this.bits = bits;
  }

  /// The one with that number in the protocol, or null.
  public static @Nullable Scram of(byte code) {
    return Arrays.stream(values()).filter(scram -> scram.code == code).findFirst().orElse(null);
  }

  /// The one with that SASL name, or null.
  public static @Nullable Scram named(String mechanism) {
    return Arrays.stream(values())
        .filter(scram -> scram.mechanism().equals(mechanism))
        .findFirst()
        .orElse(null);
  }

  /// Whether an iteration count is within the allowed range.
  static boolean allows(int iterations) {
    return iterations >= ITERATIONS_MIN && iterations <= ITERATIONS_MAX;
  }

  /// A new salt.
  public static byte[] salt(Randomness randomness) {
    return ScramText.random(randomness).getBytes(UTF_8);
  }

  public byte code() {
    return code;
  }

  /// Its SASL name, such as `SCRAM-SHA-256`.
  public String mechanism() {
    return "SCRAM-SHA-" + bits;
  }

  /// The length of its keys and salted passwords.
  public int keyBytes() {
    return bits / Byte.SIZE;
  }

  /// Takes milliseconds by design: not for a loop.
  public byte[] saltedPassword(Secret password, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
          .generateSecret(new PBEKeySpec(password.reveal().toCharArray(), salt, iterations, bits))
          .getEncoded();
    } catch (GeneralSecurityException missing) {
      throw unsupported(missing);
    }
  }

  /// Derives the stored credential from a password. Takes milliseconds by design, so do not call it
  /// on a loop.
  public ScramCredential credential(Secret password, byte[] salt, int iterations) {
    return credential(saltedPassword(password, salt, iterations), salt, iterations);
  }

  /// Derives the stored credential from a salted password.
  public ScramCredential credential(byte[] saltedPassword, byte[] salt, int iterations) {
    byte[] storedKey = hash(clientKey(saltedPassword));
    return new ScramCredential(
        this, salt, iterations, storedKey, hmac(saltedPassword, "Server Key"));
  }

  byte[] clientKey(byte[] saltedPassword) {
    return hmac(saltedPassword, "Client Key");
  }

  /// XORs with ClientSignature, which turns ClientKey into ClientProof and vice versa.
  byte[] mask(byte[] keyOrProof, byte[] storedKey, String authMessage) {
    byte[] masked = hmac(storedKey, authMessage);
    for (int i = 0; i < masked.length; i++) {
      masked[i] ^= keyOrProof[i];
    }
    return masked;
  }

  byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA" + bits);
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException missing) {
      throw unsupported(missing);
    }
  }

  byte[] hash(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
    } catch (GeneralSecurityException missing) {
      throw unsupported(missing);
    }
  }

  private IllegalStateException unsupported(GeneralSecurityException cause) {
    return new IllegalStateException("this JDK does not support " + mechanism(), cause);
  }
}
