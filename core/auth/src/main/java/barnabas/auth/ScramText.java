package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.Randomness;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The grammar of SCRAM's messages (RFC 5802, section 7). No pattern here backtracks.
final class ScramText {
  private static final int MESSAGE_BYTES_MAX = 4096;
  private static final int RANDOM_BITS = 130;

  private static final String NAME = "(?:[^\\x00=,]++|=2C|=3D)++";
  private static final String NONCE = "r=(?<nonce>[!-~&&[^,]]++)";
  static final String BASE64 =
      "(?=[^,])(?:[A-Za-z0-9+/]{4})*+(?:[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{2}==)?+";
  private static final String EXTENSIONS = "(?<extensions>(?:,(?![mp]=)[A-Za-z]++=[^,]*+)*+)";

  static final Pattern CLIENT_FIRST =
      Pattern.compile(
          "(?<header>[ny],(?:a=(?<actsAs>%s))?+,)(?<bare>n=(?<user>%s),%s%s)"
              .formatted(NAME, NAME, NONCE, EXTENSIONS));
  static final Pattern SERVER_FIRST =
      Pattern.compile(
          "%s,s=(?<salt>%s),i=(?<iterations>[0-9]{1,9}+)%s".formatted(NONCE, BASE64, EXTENSIONS));
  static final Pattern CLIENT_FINAL =
      Pattern.compile(
          "(?<bare>c=(?<header>%s),%s%s),p=(?<proof>%s)"
              .formatted(BASE64, NONCE, EXTENSIONS, BASE64));
  static final Pattern SERVER_FINAL =
      Pattern.compile("v=(?<signature>%s)%s".formatted(BASE64, EXTENSIONS));

  /// The parts of a message, null if it is malformed.
  static @Nullable Matcher parse(Pattern message, byte[] token) {
    String text = token.length > MESSAGE_BYTES_MAX ? null : Bytes.text(token);
    if (text == null) {
      return null;
    }
    Matcher parts = message.matcher(text);
    return parts.matches() ? parts : null;
  }

  static String escape(String user) {
    return user.replace("=", "=3D").replace(",", "=2C");
  }

  static String unescape(String name) {
    return name.replace("=2C", ",").replace("=3D", "=");
  }

  static String encode(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  static byte[] decode(String base64) {
    return Base64.getDecoder().decode(base64);
  }

  /// A nonce or salt.
  static String random(Randomness randomness) {
    ByteBuffer noise = ByteBuffer.allocate(Math.ceilDiv(RANDOM_BITS, Long.SIZE) * Long.BYTES);
    while (noise.hasRemaining()) {
      noise.putLong(randomness.nextLong());
    }
    return digits(noise.array());
  }

  /// A number in base 36, which is what the salts from Kafka's tools look like.
  static String digits(byte[] noise) {
    return new BigInteger(1, noise)
        .shiftRight(noise.length * Byte.SIZE - RANDOM_BITS)
        .toString(Character.MAX_RADIX);
  }

  static boolean isDigits(byte[] salt) {
    return new String(salt, UTF_8)
        .chars()
        .allMatch(c -> Character.digit(c, Character.MAX_RADIX) >= 0);
  }

  private ScramText() {}
}
