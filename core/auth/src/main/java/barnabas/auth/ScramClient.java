package barnabas.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/// The client side of SCRAM (RFC 5802 and 7677). It verifies the server's signature.
public final class ScramClient implements ClientMechanism {
  private static final String HEADER = "n,,";

  private final Scram scram;
  private final String user;
  private final Secret password;
  private final boolean delegated;

  /// The keys of the last authentication, cached to avoid deriving them again. Races between loops
  /// are harmless: the value is immutable, and is checked before use.
  private @Nullable Keys remembered;

  public ScramClient(Scram scram, String user, Secret password) {
    this(scram, user, password, false);
  }

  /// @param delegated whether user and password are the id and the HMAC of a delegation token
  public ScramClient(Scram scram, String user, Secret password, boolean delegated) {
    this.delegated = delegated;
    this.scram = scram;
    this.user = user;
    this.password = password;
  }

  /// Whether another has the same mechanism, user and password.
  public boolean logsInAs(ScramClient other) {
    return scram == other.scram
        && delegated == other.delegated
        && user.equals(other.user)
        && password.equals(other.password);
  }

  @Override
  public String name() {
    return scram.mechanism();
  }

  public String user() {
    return user;
  }

  /// The same credentials as PLAIN, for protocols such as HTTP that send only a name and a
  /// password.
  public PlainClient asPlain() {
    return new PlainClient(user, password);
  }

  /// The credential that a server needs to accept this client. Takes milliseconds, so do not call
  /// it on a loop.
  public ScramCredential credential(byte[] salt, int iterations) {
    return keys(salt, iterations).credential;
  }

  @Override
  public ClientExchange begin(Context context) {
    return new Exchange(context);
  }

  private Keys keys(byte[] salt, int iterations) {
    Keys keys = remembered;
    if (keys == null || !keys.areFor(salt, iterations)) {
      byte[] salted = scram.saltedPassword(password, salt, iterations);
      keys = new Keys(scram.clientKey(salted), scram.credential(salted, salt, iterations));
      remembered = keys;
    }
    return keys;
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Keys(byte[] clientKey, ScramCredential credential) {
    boolean areFor(byte[] salt, int iterations) {
      return credential.iterations() == iterations && Arrays.equals(credential.salt(), salt);
    }
  }

  private final class Exchange implements ClientExchange {
    private final Context context;
    private final String nonce;
    private final String firstBare;
    private boolean begun;
    private byte @Nullable [] serverSignature;

    Exchange(Context context) {
      this.context = context;
      this.nonce = ScramText.random(context.randomness());
      this.firstBare =
          "n=" + ScramText.escape(user) + ",r=" + nonce + (delegated ? ",tokenauth=true" : "");
    }

    @Override
    public void evaluate(byte[] challenge, Consumer<Step> then) {
      if (!begun) {
        begun = true;
        then.accept(new Send((HEADER + firstBare).getBytes(UTF_8)));
      } else if (serverSignature == null) {
        answer(challenge, then);
      } else if (isSigned(challenge, serverSignature)) {
        then.accept(new Done());
      } else {
        then.accept(new Failed("the server's SCRAM signature is invalid", false));
      }
    }

    private void answer(byte[] challenge, Consumer<Step> then) {
      Matcher message = ScramText.parse(ScramText.SERVER_FIRST, challenge);
      if (message == null || !message.group("nonce").startsWith(nonce)) {
        then.accept(
            new Failed("the server's SCRAM challenge is malformed or has the wrong nonce", false));
        return;
      }
      int iterations = Integer.parseInt(message.group("iterations"));
      if (!Scram.allows(iterations)) {
        then.accept(
            new Failed(
                "the server requests an unsupported number of " + iterations + " SCRAM iterations",
                false));
        return;
      }
      byte[] salt = ScramText.decode(message.group("salt"));
      Consumer<Keys> derived = keys -> then.accept(prove(keys, message));
      context.work().run(context.loop(), () -> keys(salt, iterations), derived);
    }

    private Step prove(Keys keys, Matcher challenge) {
      String bare =
          "c=" + ScramText.encode(HEADER.getBytes(UTF_8)) + ",r=" + challenge.group("nonce");
      String authMessage = firstBare + "," + challenge.group() + "," + bare;
      serverSignature = scram.hmac(keys.credential.serverKey(), authMessage);
      byte[] proof = scram.mask(keys.clientKey, keys.credential.storedKey(), authMessage);
      return new Send((bare + ",p=" + ScramText.encode(proof)).getBytes(UTF_8));
    }

    private static boolean isSigned(byte[] token, byte[] expected) {
      Matcher message = ScramText.parse(ScramText.SERVER_FINAL, token);
      return message != null
          && MessageDigest.isEqual(expected, ScramText.decode(message.group("signature")));
    }
  }
}
