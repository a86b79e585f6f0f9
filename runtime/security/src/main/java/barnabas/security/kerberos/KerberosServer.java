package barnabas.security.kerberos;

import barnabas.auth.Principal;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerMechanism;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// The server side of GSSAPI. It decrypts tickets with the keys of its keytab, and never contacts
/// the KDC.
final class KerberosServer implements ServerMechanism {
  /// KRB_AP_ERR_REPEAT, which the JDK reports only in its message.
  private static final String REPLAY = "Request is a replay (34)";

  private final Subject subject;
  private final String service;
  private final LocalNames names;

  /// @param subject has the server's principal, and a keytab that is bound to it
  KerberosServer(Subject subject, String service, LocalNames names) {
    this.subject = subject;
    this.service = service;
    this.names = names;
  }

  @Override
  public String name() {
    return Kerberos.NAME;
  }

  @Override
  public ServerExchange begin(Context context) {
    return new Exchange(context);
  }

  /// Clients differ in what they send as their authorization id. Only the ticket is used.
  private static void authorize(Callback[] callbacks) {
    var question = (AuthorizeCallback) callbacks[0];
    question.setAuthorized(true);
    question.setAuthorizedID(question.getAuthenticationID());
  }

  /// One GSSAPI authentication. Owned by the connection's loop, and by a worker during a check.
  private final class Exchange implements ServerExchange {
    private final Context context;
    private @Nullable SaslServer sasl;

    Exchange(Context context) {
      this.context = context;
    }

    @Override
    public void evaluate(byte[] token, Consumer<Step> then) {
      context.check(() -> judge(token), then);
    }

    private Step judge(byte[] token) {
      try {
        return Kerberos.as(subject, () -> step(token));
      } catch (SaslException e) {
        String reason = "the ticket is not accepted: " + Kerberos.reason(e);
        // Two honest clients with the same principal can look like a replay attack, so the client
        // is told to try again. The JDK reports a replay only in the exception's message.
        return reason.contains(REPLAY) ? new Unavailable(reason) : new Refused("", reason);
      }
    }

    private Step step(byte[] token) throws SaslException {
      if (sasl == null) {
        // With a host name, the JDK would look it up. The subject says whose tickets count.
        sasl =
            Sasl.createSaslServer(
                Kerberos.NAME, service, null, Map.of(), KerberosServer::authorize);
      }
      byte[] answer = Objects.requireNonNullElse(sasl.evaluateResponse(token), new byte[0]);
      if (!sasl.isComplete()) {
        return new Challenge(answer);
      }
      String principal = sasl.getAuthorizationID();
      sasl.dispose();
      String user = names.user(principal);
      return user == null
          ? new Refused(principal, LocalNames.KEY + " does not map it to a name without / and @")
          : new Accepted(Principal.user(user), answer, Accepted.NEVER);
    }
  }
}
