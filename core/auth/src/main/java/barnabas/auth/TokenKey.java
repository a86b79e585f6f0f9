package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The brokers' shared secret, from which the HMAC of each [DelegationToken] is derived.
public record TokenKey(Secret secret) {

  /// The key in a node's static configuration; null if it has none, which disables tokens.
  public static @Nullable TokenKey of(Map<String, String> settings) {
    String text = settings.getOrDefault("delegation.token.secret.key", "");
    return text.isEmpty() ? null : new TokenKey(Secret.of(text));
  }

  /// The value of [DelegationToken#fingerprint] for an HMAC.
  public static String fingerprint(byte[] hmac) {
    return ScramText.encode(Scram.SHA_256.hash(hmac));
  }

  /// The HMAC of a token with this id.
  public byte[] hmac(String tokenId) {
    return Scram.SHA_512.hmac(secret.reveal().getBytes(UTF_8), tokenId);
  }

  /// Whether the token was created with this key. If not, it is treated as unknown.
  public boolean issued(DelegationToken token) {
    return fingerprint(hmac(token.id())).equals(token.fingerprint());
  }

  /// Takes milliseconds: not for a loop.
  ScramCredential credential(String tokenId, Scram scram) {
    Secret password = Secret.of(ScramText.encode(hmac(tokenId)));
    return scram.credential(password, salt(tokenId), Scram.ITERATIONS_MIN);
  }

  /// The id is random and unique, which is all that a salt must be.
  static byte[] salt(String tokenId) {
    return tokenId.getBytes(UTF_8);
  }
}
