package barnabas.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Secret;
import barnabas.world.Certificate;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A name and a password, or else a certificate that TLS has verified.
public record Credentials(String user, Secret password, @Nullable Certificate certificate) {
  /// No authentication accepts these.
  public static final Credentials NONE = of("", "");

  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";

  public static Credentials of(String user, String password) {
    return new Credentials(user, Secret.of(password), null);
  }

  public static Credentials of(Certificate certificate) {
    return new Credentials("", NONE.password, certificate);
  }

  /// Decodes Basic authentication (RFC 7617), or a token (RFC 6750) as the password of `bearer`.
  /// [#NONE] for a malformed header or another scheme.
  static Credentials parse(String authorization) {
    if (authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return of("bearer", authorization.substring(BEARER.length()).strip());
    } else if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return NONE;
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(authorization.substring(BASIC.length()).strip());
      String[] pair = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString().split(":", 2);
      return pair.length == 2 ? of(pair[0], pair[1]) : NONE;
    } catch (IllegalArgumentException | CharacterCodingException _) {
      return NONE;
    }
  }

  /// The value of an `Authorization` header with Basic authentication.
  public static String basic(String user, String password) {
    return BASIC + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
  }
}
