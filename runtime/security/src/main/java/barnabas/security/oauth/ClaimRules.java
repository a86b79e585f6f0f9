package barnabas.security.oauth;

import barnabas.security.options.Options;
import com.nimbusds.jwt.JWTClaimsSet;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Validates the claims of a token whose signature has been verified.
///
/// @param issuer empty for any
/// @param audiences the token must name one of these; empty for any
/// @param userClaim the claim that names the principal
/// @param skewMs the allowed difference between the provider's clock and this node's
record ClaimRules(String issuer, List<String> audiences, String userClaim, long skewMs) {
  private static final String EXPECTED = "sasl.oauthbearer.expected.";
  private static final String UNVERIFIED = "sasl.oauthbearer.allow.unverified.";
  private static final String USER_CLAIM = "sasl.oauthbearer.sub.claim.name";

  static ClaimRules of(Options settings) {
    requireExpectation(settings, "issuer");
    requireExpectation(settings, "audience");
    return new ClaimRules(
        settings.text(EXPECTED + "issuer"),
        settings.list(EXPECTED + "audience"),
        settings.text(USER_CLAIM, "sub"),
        settings.number("sasl.oauthbearer.clock.skew.seconds", 30) * 1_000L);
  }

  /// The token's user; empty if it has none.
  String user(JWTClaimsSet claims) {
    return claims.getClaim(userClaim) instanceof String user ? user : "";
  }

  /// The first check that fails, for the operator; null if none does.
  @Nullable String fault(JWTClaimsSet claims, long nowMs) {
    if (!issuer.isEmpty() && !issuer.equals(claims.getIssuer())) {
      return unexpected("issuer", claims.getIssuer(), issuer);
    }
    if (!audiences.isEmpty() && audiences.stream().noneMatch(claims.getAudience()::contains)) {
      return unexpected("audience", claims.getAudience(), audiences);
    }
    if (user(claims).isBlank()) {
      return "the token has no text in its claim '" + userClaim + "' (" + USER_CLAIM + ")";
    }
    return untimely(claims, Instant.ofEpochMilli(nowMs));
  }

  /// When a session with a valid token expires; always in the future.
  long expiresAtMs(JWTClaimsSet claims, long nowMs) {
    long endMs = claims.getExpirationTime().toInstant().toEpochMilli();
    return endMs > nowMs ? endMs : endMs + skewMs;
  }

  private @Nullable String untimely(JWTClaimsSet claims, Instant now) {
    if (claims.getExpirationTime() == null) {
      return "the token has no claim 'exp', so it would never expire";
    }
    Instant end = claims.getExpirationTime().toInstant();
    if (!end.plusMillis(skewMs).isAfter(now)) {
      return "the token expired at " + end;
    }
    Instant start = claims.getNotBeforeTime() == null ? now : claims.getNotBeforeTime().toInstant();
    return start.minusMillis(skewMs).isAfter(now) ? "the token is not valid before " + start : null;
  }

  private static String unexpected(String what, @Nullable Object found, Object expected) {
    return "the token's %s is %s, but %s is %s"
        .formatted(what, Objects.toString(found, "missing"), EXPECTED + what, expected);
  }

  /// Providers sign the tokens of all their tenants and applications with the same keys.
  private static void requireExpectation(Options settings, String what) {
    if (settings.list(EXPECTED + what).isEmpty() && !settings.isOn(UNVERIFIED + what)) {
      throw new IllegalArgumentException(
          ("%s must be set, or tokens that are meant for others would be accepted; %s=true"
                  + " disables this check")
              .formatted(EXPECTED + what, UNVERIFIED + what));
    }
  }
}
