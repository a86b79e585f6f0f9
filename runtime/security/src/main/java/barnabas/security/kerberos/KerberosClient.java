package barnabas.security.kerberos;

import barnabas.auth.ClientExchange;
import barnabas.auth.ClientMechanism;
import barnabas.security.provider.CredentialCache;
import barnabas.security.provider.DeniedException;
import barnabas.security.provider.ProviderThread;
import barnabas.world.Outcome;
import com.sun.security.auth.module.Krb5LoginModule;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/// The client side of GSSAPI, with a keytab or a ticket cache. It requires mutual authentication.
final class KerberosClient implements ClientMechanism {
  private final ProviderThread thread = new ProviderThread("Kerberos logins");
  private final String service;
  private final CredentialCache<Subject> subjects;

  /// @param jaas the options of `Krb5LoginModule`
  KerberosClient(String service, Map<String, String> jaas, double windowFactor) {
    Map<String, String> options = new HashMap<>(jaas);
    options.put("doNotPrompt", "true");
    this.service = service;
    this.subjects =
        new CredentialCache<>(
            "Kerberos ticket", windowFactor, InstantSource.system(), () -> logIn(options));
  }

  @Override
  public String name() {
    return Kerberos.NAME;
  }

  @Override
  public ClientExchange begin(Context context) {
    return new Exchange(context);
  }

  /// Each ticket-granting ticket gets a subject of its own, so authentications in progress keep
  /// theirs.
  private static CredentialCache.Grant<Subject> logIn(Map<String, String> options)
      throws IOException {
    Subject subject = new Subject();
    Krb5LoginModule module = new Krb5LoginModule();
    module.initialize(subject, null, new HashMap<>(), options);
    try {
      module.login();
      module.commit();
    } catch (LoginException e) {
      boolean cached = Boolean.parseBoolean(options.get("useTicketCache"));
      throw failure(
          cached
              ? "no valid ticket in the cache (kinit gets one)"
              : "no ticket for " + options.get("principal"),
          e);
    }
    KerberosTicket ticket =
        subject.getPrivateCredentials(KerberosTicket.class).stream()
            .findFirst()
            .orElseThrow(
                () ->
                    new DeniedException(
                        "with the JAAS option isInitiator=false there is no ticket"));
    return new CredentialCache.Grant<>(
        subject, Duration.between(Instant.now(), ticket.getEndTime().toInstant()).toMillis());
  }

  private static IOException failure(String what, Exception cause) {
    String reason = Kerberos.reason(cause);
    return Kerberos.causes(cause).stream().anyMatch(KerberosClient::isOutage)
        ? new IOException(what + ": the KDC can't be reached: " + reason, cause)
        : new DeniedException(what + ": " + reason);
  }

  /// Whether the KDC could not be reached. The JDK has no public exception type for a KDC that does
  /// not answer, so that case is recognized by the message.
  private static boolean isOutage(Throwable cause) {
    return cause instanceof SocketException
        || cause instanceof SocketTimeoutException
        || cause instanceof UnknownHostException
        || "Cannot get a KDC reply".equals(cause.getMessage());
  }

  /// One GSSAPI authentication. Owned by the connection's loop, and by the provider thread during a
  /// step.
  private final class Exchange implements ClientExchange {
    private final Context context;
    private @Nullable Subject subject;
    private @Nullable SaslClient sasl;

    Exchange(Context context) {
      this.context = context;
    }

    @Override
    public void evaluate(byte[] challenge, Consumer<Step> then) {
      Consumer<IOException> failed = cause -> then.accept(DeniedException.failedBy(cause));
      Consumer<Subject> proceed =
          known -> {
            subject = known;
            thread.run(context.loop(), 0, () -> answer(known, challenge), Outcome.of(then, failed));
          };
      if (subject == null) {
        subjects.obtain(context.loop(), Outcome.of(proceed, failed));
      } else {
        proceed.accept(subject);
      }
    }

    private Step answer(Subject known, byte[] challenge) throws IOException {
      try {
        return Kerberos.as(known, () -> step(challenge));
      } catch (SaslException e) {
        throw failure("authentication failed at " + service + "/" + context.host(), e);
      }
    }

    private Step step(byte[] challenge) throws SaslException {
      if (sasl == null) {
        Map<String, String> mutual = Map.of(Sasl.SERVER_AUTH, "true");
        sasl =
            Sasl.createSaslClient(
                new String[] {Kerberos.NAME}, null, service, context.host(), mutual, null);
      }
      if (sasl.isComplete()) {
        sasl.dispose();
        subjects.confirm();
        return new Done();
      }
      return new Send(Objects.requireNonNullElse(sasl.evaluateChallenge(challenge), new byte[0]));
    }
  }
}
