package barnabas.copy.backup;

import barnabas.auth.Secret;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts and authenticates a repository's objects with AES-256-GCM. Immutable.
final class Encryption {
  /// OWASP's figure for PBKDF2 with SHA-256.
  private static final int ITERATIONS = 600_000;

  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int WARM_UP_CALLS = 10_000;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final SecretKeySpec key;

  /// A random key, encrypted with one that is derived from the password. Its texts are Base64.
  record StoredKey(String salt, int iterations, String key) {}

  private Encryption(byte[] key) {
    this.key = new SecretKeySpec(key, "AES");
  }

  static StoredKey newKey(Secret password) {
    byte[] salt = random(KEY_BYTES);
    byte[] key = derive(password, salt, ITERATIONS).encrypt(ByteBuffer.wrap(random(KEY_BYTES)));
    Base64.Encoder base64 = Base64.getEncoder();
    return new StoredKey(base64.encodeToString(salt), ITERATIONS, base64.encodeToString(key));
  }

  /// Null if the password is wrong.
  static @Nullable Encryption of(StoredKey stored, Secret password) {
    Thread.ofPlatform().daemon().start(Encryption::warmUp);
    Base64.Decoder base64 = Base64.getDecoder();
    byte[] key =
        derive(password, base64.decode(stored.salt()), stored.iterations())
            .decrypt(base64.decode(stored.key()));
    return key == null ? null : new Encryption(key);
  }

  /// A random nonce, the ciphertext and its tag.
  byte[] encrypt(ByteBuffer plain) {
    ByteBuffer sealed = ByteBuffer.allocate(NONCE_BYTES + plain.remaining() + TAG_BYTES);
    sealed.put(random(NONCE_BYTES));
    try {
      cipher(Cipher.ENCRYPT_MODE, sealed.array()).doFinal(plain.duplicate(), sealed);
      return sealed.array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Null if the bytes were changed, or encrypted with another key.
  byte @Nullable [] decrypt(byte[] sealed) {
    if (sealed.length < NONCE_BYTES + TAG_BYTES) {
      return null;
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, sealed)
          .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
    } catch (AEADBadTagException _) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /// The JVM uses the processor's instructions for GCM only after many calls, and is then eight
  /// times as fast. Large pieces would take gigabytes to get there.
  private static void warmUp() {
    var unused = new Encryption(random(KEY_BYTES));
    for (int i = 0; i < WARM_UP_CALLS; i++) {
      var _ = unused.decrypt(unused.encrypt(ByteBuffer.allocate(256)));
    }
  }

  private Cipher cipher(int mode, byte[] sealed) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, sealed, 0, NONCE_BYTES));
    return cipher;
  }

  private static Encryption derive(Secret password, byte[] salt, int iterations) {
    var spec =
        new PBEKeySpec(password.reveal().toCharArray(), salt, iterations, KEY_BYTES * Byte.SIZE);
    try {
      return new Encryption(
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] random(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
