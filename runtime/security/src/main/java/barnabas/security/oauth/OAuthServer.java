package barnabas.security.oauth;

import barnabas.auth.Principal;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Step;
import barnabas.auth.ServerExchange.Unavailable;
import barnabas.auth.ServerMechanism;
import barnabas.auth.UserIdentity;
import barnabas.world.Outcome;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The server side of OAUTHBEARER.
///
/// In RFC 7628 the server sends its error as a challenge, and fails only after the client's reply.
/// This server fails immediately with the same text, since Kafka's protocol has a field for it.
/// Otherwise a client could disconnect early and learn the result without the failure delay or an
/// audit log entry.
record OAuthServer(ProviderKeys keys, ClaimRules rules, GroupsClaim groups)
    implements ServerMechanism {
  private static final String INVALID = "{\"status\":\"invalid_token\"}";

  @Override
  public String name() {
    return OAuth.NAME;
  }

  @Override
  public ServerExchange begin(Context context) {
    return (message, then) -> new Login(context, message, then).begin();
  }

  /// One OAUTHBEARER authentication. Owned by the connection's loop, and by a worker during a
  /// check.
  private final class Login {
    private final Context context;
    private final byte[] bytes;
    private final Consumer<Step> then;
    private boolean lacksKey;

    Login(Context context, byte[] bytes, Consumer<Step> then) {
      this.context = context;
      this.bytes = bytes;
      this.then = then;
    }

    void begin() {
      keys.current(context.loop(), check(this::checkedOnce));
    }

    /// Clients treat a failure as fatal, so the keys are reloaded first: the token's key may be
    /// new.
    private void checkedOnce(Step step) {
      if (lacksKey) {
        keys.readAgain(context.loop(), check(then));
      } else {
        then.accept(step);
      }
    }

    private Outcome<SigningKeys> check(Consumer<Step> next) {
      return Outcome.of(
          known -> {
            long nowMs = context.loop().wallMs();
            context.check(() -> judge(known, nowMs), next);
          },
          cause ->
              then.accept(new Unavailable("the token can't be checked: " + cause.getMessage())));
    }

    private Step judge(SigningKeys known, long nowMs) {
      BearerMessage message = BearerMessage.parse(bytes);
      if (message == null) {
        return new Refused("", "a malformed OAUTHBEARER message");
      }
      SignedJWT token;
      JWTClaimsSet claims;
      try {
        token = SignedJWT.parse(message.token().reveal());
        claims = token.getJWTClaimsSet();
      } catch (ParseException | RuntimeException _) {
        // The library's message may quote the token.
        return new Refused(
            "", "the token is not a signed JWT, or a claim has the wrong type", INVALID);
      }
      String user = rules.user(claims);
      String forgery = forgery(token, known);
      String fault = forgery != null ? forgery : rules.fault(claims, nowMs);
      if (fault != null) {
        return new Refused(user, fault, INVALID);
      }
      if (!message.authorizationId().isEmpty() && !message.authorizationId().equals(user)) {
        return Refused.actingAsAnother(user);
      }
      try {
        var identity = new UserIdentity(Principal.user(user), groups.read(claims.getClaims()));
        return new Accepted(
            identity,
            new byte[0],
            rules.expiresAtMs(claims, nowMs),
            null,
            !groups.name().isEmpty(),
            null);
      } catch (ParseException e) {
        return new Refused(user, String.valueOf(e.getMessage()), INVALID);
      }
    }

    private @Nullable String forgery(SignedJWT token, SigningKeys known) {
      JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
      if (!SigningKeys.accepts(algorithm)) {
        return "the token's algorithm is neither RSA nor ECDSA, but " + algorithm;
      }
      String fault = known.fault(token);
      lacksKey = fault != null;
      return fault;
    }
  }
}
