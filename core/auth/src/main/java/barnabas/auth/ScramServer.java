package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Step;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server side of SCRAM (RFC 5802 and 7677, KIP-84), without channel binding.
///
/// The client derives the key. The server's part takes microseconds and runs on the loop, so a
/// flood of expensive authentications with other mechanisms does not delay SCRAM. The exception is
/// a delegation token (KIP-48): no credential is stored for it, so the server derives one, off the
/// loop.
public record ScramServer(Scram scram) implements ServerMechanism {

  /// Limits the memory that a connection holds until its second message. The longest user name
  /// fits.
  private static final int FIRST_BYTES_MAX = 1024;

  @Override
  public String name() {
    return scram.mechanism();
  }

  @Override
  public ServerExchange begin(Context context) {
    return new Exchange(scram, context);
  }

  private static final class Exchange implements ServerExchange {
    private final Scram scram;
    private final Context context;
    private @Nullable PackedFirstRound first;

    /// Not null if the client authenticates with a delegation token.
    private @Nullable TokenKey tokenKey;

    Exchange(Scram scram, Context context) {
      this.scram = scram;
      this.context = context;
    }

    @Override
    public void evaluate(byte[] token, Consumer<Step> then) {
      if (first == null) {
        then.accept(challenge(token));
      } else {
        verify(first.round(), token, then);
      }
    }

    private Step challenge(byte[] token) {
      Matcher message =
          token.length > FIRST_BYTES_MAX ? null : ScramText.parse(ScramText.CLIENT_FIRST, token);
      if (message == null) {
        return new Refused("", "malformed SCRAM client-first message");
      }
      String user = ScramText.unescape(message.group("user"));
      String actsAs = message.group("actsAs");
      if (actsAs != null && !ScramText.unescape(actsAs).equals(user)) {
        return Refused.actingAsAnother(user);
      }
      boolean delegated = (message.group("extensions") + ",").contains(",tokenauth=true,");
      tokenKey = delegated ? context.tokenKey() : null;
      if (delegated && tokenKey == null) {
        return new Refused(user, "delegation tokens are not accepted here");
      }
      if (!context.users().areKnown()) {
        return Unavailable.USERS_UNKNOWN;
      }
      if (tokenKey != null) {
        // Token ids cannot be guessed, so an unknown one needs no decoy.
        return validToken(tokenKey, user) == null
            ? invalidToken(user)
            : challenge(token, message, TokenKey.salt(user), Scram.ITERATIONS_MIN);
      }
      ScramCredential credential = Account.of(context.users(), user, scram).credential();
      return challenge(token, message, credential.salt(), credential.iterations());
    }

    private Step challenge(byte[] token, Matcher message, byte[] salt, int iterations) {
      String parameters = ",s=" + ScramText.encode(salt) + ",i=" + iterations;
      first = new PackedFirstRound(token, ScramText.random(context.randomness()), parameters);
      return new Challenge(first.challenge(message).getBytes(UTF_8));
    }

    private void verify(FirstRound round, byte[] token, Consumer<Step> then) {
      Matcher message = ScramText.parse(ScramText.CLIENT_FINAL, token);
      if (message == null) {
        then.accept(new Refused(round.user, "malformed SCRAM client-final message"));
        return;
      }
      byte[] bytes = ScramText.decode(message.group("proof"));
      var proof = new Proof(scram, round.user, bytes, round.messages + "," + message.group("bare"));
      if (!round.hasNonce(message.group("nonce")) || !round.hasHeader(message.group("header"))) {
        then.accept(
            new Refused(
                round.user, "the SCRAM client-final message has the wrong nonce or header"));
      } else if (bytes.length != scram.keyBytes()) {
        then.accept(
            new Refused(
                round.user, "the client proof has the wrong length for " + scram.mechanism()));
      } else if (tokenKey == null) {
        // Looked up again: the user may have been deleted since the first round.
        then.accept(proof.check(Account.of(context.users(), round.user, scram), null));
      } else {
        verifyToken(tokenKey, proof, then);
      }
    }

    private void verifyToken(TokenKey key, Proof proof, Consumer<Step> then) {
      DelegationToken token = validToken(key, proof.user);
      if (token == null) {
        then.accept(invalidToken(proof.user));
      } else {
        context.check(
            () -> proof.check(new Account(key.credential(token.id(), scram), true), token), then);
      }
    }

    private @Nullable DelegationToken validToken(TokenKey key, String id) {
      DelegationToken token = context.users().token(id);
      return token == null || token.hasExpired(context.loop().wallMs()) || !key.issued(token)
          ? null
          : token;
    }

    private static Refused invalidToken(String id) {
      return new Refused(
          id, "the delegation token is unknown, has expired, or is of another secret key");
    }
  }

  /// The client's proof, and the messages that it signs.
  @SuppressWarnings("ArrayRecordComponent")
  private record Proof(Scram scram, String user, byte[] bytes, String authMessage) {

    /// @param token the delegation token that the account stands for, if any
    Step check(Account account, @Nullable DelegationToken token) {
      ScramCredential credential = account.credential();
      String fault = account.fault(scram.mask(bytes, credential.storedKey(), authMessage));
      if (fault != null) {
        return new Refused(user, fault);
      }
      String signature = "v=" + ScramText.encode(scram.hmac(credential.serverKey(), authMessage));
      return token == null
          ? new Accepted(user, signature.getBytes(UTF_8), new UsedPassword.Stored(user, credential))
          : new Accepted(
              UserIdentity.withoutGroups(token.owner()),
              signature.getBytes(UTF_8),
              token.expiryMs(),
              token.id());
    }
  }

  /// The first round in compact form, kept until the client-final message arrives. Parsed into
  /// strings it would take six times the memory.
  ///
  /// @param parameters the challenge's salt and iterations
  @SuppressWarnings("ArrayRecordComponent")
  private record PackedFirstRound(byte[] token, String serverNonce, String parameters) {

    String challenge(Matcher message) {
      return "r=" + message.group("nonce") + serverNonce + parameters;
    }

    FirstRound round() {
      Matcher message = Objects.requireNonNull(ScramText.parse(ScramText.CLIENT_FIRST, token));
      String clientNonce = message.group("nonce");
      return new FirstRound(
          ScramText.unescape(message.group("user")),
          message.group("header"),
          clientNonce,
          clientNonce + serverNonce,
          message.group("bare") + "," + challenge(message));
    }
  }

  /// The parsed client-first and server-first messages.
  ///
  /// @param messages both messages, as covered by the signatures
  private record FirstRound(
      String user, String header, String clientNonce, String nonce, String messages) {

    /// Older releases of librdkafka send the client nonce twice.
    boolean hasNonce(String repeated) {
      return repeated.equals(nonce) || repeated.equals(clientNonce + nonce);
    }

    /// franz-go omits the authorization id, which can only be the user name anyway.
    boolean hasHeader(String repeated) {
      return Stream.of(header, header.charAt(0) + ",,")
          .anyMatch(form -> repeated.equals(ScramText.encode(form.getBytes(UTF_8))));
    }
  }
}
