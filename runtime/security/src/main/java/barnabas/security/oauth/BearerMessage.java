package barnabas.security.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Secret;
import barnabas.security.options.Options;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The client's only OAUTHBEARER message (RFC 7628, section 3.1).
///
/// @param authorizationId the identity that it asks to act as; usually empty
record BearerMessage(String authorizationId, Secret token) {
  static final String SEPARATOR = "\1";

  private static final String EXTENSION = "extension_";
  private static final String TOKEN = "[-\\w.~+/]++=*+";
  private static final Pattern HEADER = Pattern.compile("[ny],(?:a=([^,\0]*+))?,");
  private static final Pattern AUTH = Pattern.compile("auth=(?i:Bearer) ++(" + TOKEN + ")");
  private static final Pattern OTHER_PAIR = Pattern.compile("(?!auth=)[A-Za-z]++=[ -~\t\r\n]*+");

  /// Null if the message is malformed. Extensions (KIP-342) are ignored.
  static @Nullable BearerMessage parse(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    if (!text.endsWith(SEPARATOR + SEPARATOR)) {
      return null;
    }
    String[] parts = text.substring(0, text.length() - 2).split(SEPARATOR, -1);
    List<String> auths =
        Stream.of(parts).skip(1).filter(OTHER_PAIR.asMatchPredicate().negate()).toList();
    Matcher header = HEADER.matcher(parts[0]);
    Matcher auth = AUTH.matcher(auths.size() == 1 ? auths.getFirst() : "");
    if (!header.matches() || !auth.matches()) {
      return null;
    }
    String escaped = Objects.requireNonNullElse(header.group(1), "");
    return new BearerMessage(
        escaped.replace("=2C", ",").replace("=3D", "="), Secret.of(auth.group(1)));
  }

  static byte[] encode(Secret token, String extensions) {
    return ("n,,"
            + SEPARATOR
            + "auth=Bearer "
            + token.reveal()
            + SEPARATOR
            + extensions
            + SEPARATOR)
        .getBytes(UTF_8);
  }

  /// The JAAS options `extension_NAME`, for [#encode].
  static String extensions(Options jaas) {
    StringBuilder pairs = new StringBuilder();
    for (var option : jaas.withPrefix(EXTENSION).entrySet()) {
      String pair = option.getKey().substring(EXTENSION.length()) + "=" + option.getValue();
      if (!OTHER_PAIR.matcher(pair).matches()) {
        throw new IllegalArgumentException(
            "the JAAS option "
                + option.getKey()
                + " needs a name of letters, other than 'auth', and a value in ASCII");
      }
      pairs.append(pair).append(SEPARATOR);
    }
    return pairs.toString();
  }

  /// A text as a token, if a message can carry it.
  static Secret token(String text, Endpoint source) throws IOException {
    if (!text.matches(TOKEN)) {
      throw new IOException(source + " did not return a valid access token");
    }
    return Secret.of(text);
  }
}
