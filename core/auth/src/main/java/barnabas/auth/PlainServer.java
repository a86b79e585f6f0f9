package barnabas.auth;

import barnabas.auth.ServerExchange.Accepted;
import barnabas.auth.ServerExchange.Refused;
import barnabas.auth.ServerExchange.Step;
import barnabas.auth.ServerExchange.Unavailable;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The server side of SASL/PLAIN (RFC 4616).
///
/// @param passwords by user, from the JAAS configuration; if empty, the SCRAM credentials are used
public record PlainServer(Map<String, Secret> passwords) implements ServerMechanism {
  public static final String NAME = "PLAIN";

  private static final String INVALID = "Authentication failed: Invalid username or password";

  /// No token can have this as its password.
  private static final Secret DECOY = Secret.of("\0");

  public PlainServer {
    passwords = Map.copyOf(passwords);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public ServerExchange begin(Context context) {
    return begin(context, _ -> true);
  }

  /// @param offered the mechanisms whose SCRAM credentials count; at least one
  ServerExchange begin(Context context, Predicate<Scram> offered) {
    return (token, then) -> evaluate(context, offered, token, then);
  }

  private void evaluate(
      Context context, Predicate<Scram> offered, byte[] token, Consumer<Step> then) {
    String text = Bytes.text(token);
    String[] parts = text == null ? new String[0] : text.split("\0", 4);
    if (parts.length != 3 || parts[1].isEmpty() || parts[2].isEmpty()) {
      then.accept(new Refused("", "the PLAIN message lacks a user name or password", INVALID));
      return;
    }
    String actsAs = parts[0];
    String user = parts[1];
    Secret password = Secret.of(parts[2]);
    if (!actsAs.isEmpty() && !actsAs.equals(user)) {
      then.accept(Refused.actingAsAnother(user));
    } else if (passwords.isEmpty() && !context.users().areKnown()) {
      then.accept(Unavailable.USERS_UNKNOWN);
    } else if (passwords.isEmpty()) {
      ScramUsers users = context.users();
      context.check(() -> checkByScram(users, offered, user, password), then);
    } else {
      then.accept(
          verdict(
              user, faultBySettings(user, password), new UsedPassword.Configured(user, password)));
    }
  }

  private @Nullable String faultBySettings(String user, Secret password) {
    if (password.equals(passwords.getOrDefault(user, DECOY))) {
      return null;
    }
    return passwords.containsKey(user) ? "wrong password" : "no such user in the JAAS settings";
  }

  /// Checks the user's strongest credential.
  private static Step checkByScram(
      ScramUsers users, Predicate<Scram> offered, String user, Secret password) {
    boolean strong =
        users.find(user, Scram.SHA_512) != null
            || (users.find(user, Scram.SHA_256) == null && users.sample(Scram.SHA_512) != null);
    Scram scram =
        offered.test(Scram.SHA_512) && (strong || !offered.test(Scram.SHA_256))
            ? Scram.SHA_512
            : Scram.SHA_256;
    Account account = Account.of(users, user, scram);
    ScramCredential credential = account.credential();
    byte[] salted = scram.saltedPassword(password, credential.salt(), credential.iterations());
    return verdict(
        user, account.fault(scram.clientKey(salted)), new UsedPassword.Stored(user, credential));
  }

  private static Step verdict(String user, @Nullable String fault, UsedPassword password) {
    return fault == null
        ? new Accepted(user, new byte[0], password)
        : new Refused(user, fault, INVALID);
  }
}
