package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.Randomness;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/// A password or token that is hidden from `toString` and compared in constant time.
///
/// @param reveal the text itself, which must never appear in a log or error message
public record Secret(String reveal) {

  public static Secret of(String text) {
    return new Secret(text);
  }

  /// 130 random bits, as letters and digits.
  public static Secret random(Randomness randomness) {
    return new Secret(ScramText.random(randomness));
  }

  /// The time that this takes depends on the length of this secret, not on that of the other.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Secret secret
        && MessageDigest.isEqual(reveal.getBytes(UTF_8), secret.reveal.getBytes(UTF_8));
  }

  /// The same for all, since a hash would help to guess the text.
  @Override
  public int hashCode() {
    return 0;
  }

  @Override
  public String toString() {
    return "[hidden]";
  }
}
