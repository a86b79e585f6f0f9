package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server's end of SCRAM (RFC 5802 and 7677, KIP-84), without channel binding.
///
/// The client derives the key. What is left for the server takes microseconds, and is done on the
/// loop: so a flood of costly logins of other kinds delays none of these.
public record ScramServer(Scram scram) implements ServerMechanism {

  /// Every connection can have so much kept until its second message. The longest name fits.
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
    private @Nullable Kept first;

    Exchange(Scram scram, Context context) {
      this.scram = scram;
      this.context = context;
    }

    @Override
    public void evaluate(byte[] token, Consumer<Step> then) {
      then.accept(first == null ? challenge(token) : verify(first.round(), token));
    }

    private Step challenge(byte[] token) {
      Matcher message =
          token.length > FIRST_BYTES_MAX ? null : ScramText.parse(ScramText.CLIENT_FIRST, token);
      if (message == null) {
        return new Refused("", "a malformed first SCRAM message");
      }
      String user = ScramText.unescape(message.group("user"));
      String actsAs = message.group("actsAs");
      if (actsAs != null && !ScramText.unescape(actsAs).equals(user)) {
        return Refused.actingAsAnother(user);
      }
      if (message.group("extensions").contains(",tokenauth=true")) {
        return new Refused(user, "delegation tokens are not supported");
      }
      if (!context.users().areKnown()) {
        return Unavailable.USERS_UNKNOWN;
      }
      ScramCredential credential = Account.of(context.users(), user, scram).credential();
      String parameters =
          ",s=" + ScramText.encode(credential.salt()) + ",i=" + credential.iterations();
      first = new Kept(token, ScramText.random(context.randomness()), parameters);
      return new Challenge(first.challenge(message).getBytes(UTF_8));
    }

    private Step verify(FirstRound round, byte[] token) {
      Matcher message = ScramText.parse(ScramText.CLIENT_FINAL, token);
      if (message == null) {
        return new Refused(round.user, "a malformed final SCRAM message");
      }
      if (!round.hasNonce(message.group("nonce")) || !round.hasHeader(message.group("header"))) {
        return new Refused(round.user, "its final SCRAM message belongs to another login");
      }
      byte[] proof = ScramText.decode(message.group("proof"));
      if (proof.length != scram.keyBytes()) {
        return new Refused(round.user, "its proof is not one of " + scram.mechanism());
      }
      // Looked up again: the user may have been deleted since the first round.
      Account account = Account.of(context.users(), round.user, scram);
      ScramCredential credential = account.credential();
      String authMessage = round.messages + "," + message.group("bare");
      String fault = account.fault(scram.mask(proof, credential.storedKey(), authMessage));
      if (fault != null) {
        return new Refused(round.user, fault);
      }
      String signature = "v=" + ScramText.encode(scram.hmac(credential.serverKey(), authMessage));
      return new Accepted(Principal.user(round.user), signature.getBytes(UTF_8), Accepted.NEVER);
    }
  }

  /// The first round while the second is awaited. As text it would take six times the memory.
  ///
  /// @param parameters the challenge's salt and iterations
  @SuppressWarnings("ArrayRecordComponent")
  private record Kept(byte[] token, String serverNonce, String parameters) {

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

  /// What the first message and its answer have settled.
  ///
  /// @param messages both, as the signatures cover them
  private record FirstRound(
      String user, String header, String clientNonce, String nonce, String messages) {

    /// Older releases of librdkafka write their own part twice.
    boolean hasNonce(String repeated) {
      return repeated.equals(nonce) || repeated.equals(clientNonce + nonce);
    }

    /// franz-go leaves out whom it acts as, which can only be the user anyway.
    boolean hasHeader(String repeated) {
      return Stream.of(header, header.charAt(0) + ",,")
          .anyMatch(form -> repeated.equals(ScramText.encode(form.getBytes(UTF_8))));
    }
  }
}
