package barnabas.sql.server;

import barnabas.http.CredentialCheck;
import barnabas.http.Credentials;
import barnabas.http.DecisionCache;
import barnabas.http.LoginCache;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.process.Pipe;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.type.SqlRefusal;
import barnabas.world.Certificate;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends authentication and authorization requests to the broker, and caches the results for a few
/// seconds. Concurrent identical requests share one response. Shared by all threads.
final class AuthCache implements CredentialCheck<String> {
  private static final int OPEN_QUESTIONS_MAX = 1_000;
  private static final long ANSWER_MS_MAX = 10_000;

  private final Pipe broker;
  private final LoginCache logins;
  private final DecisionCache<Use, Boolean> permissions;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<String, CompletableFuture<Verdict>> open = new ConcurrentHashMap<>();

  AuthCache(Pipe broker, LongSupplier nanos) {
    this.broker = broker;
    this.logins = new LoginCache(this::principal, nanos);
    this.permissions = new DecisionCache<>(nanos, (use, _) -> use.principal().length());
  }

  /// The subject and then the alternative names, as they are sent to the broker.
  static List<String> names(Certificate certificate) {
    return Stream.concat(Stream.of(certificate.subject()), certificate.alternativeNames().stream())
        .toList();
  }

  @Override
  public @Nullable String login(InetSocketAddress from, Credentials given, boolean audited) {
    return logins.login(from, given, audited);
  }

  /// Checks without an audit event.
  boolean may(InetSocketAddress from, String principal, Permission right, String topic) {
    return Objects.requireNonNull(
        permissions.findOrAsk(
            new Use(host(from), principal, right, topic),
            () -> ask(Kind.RIGHT, from, principal, right.name(), topic, "false").allows()));
  }

  /// A refusal is never taken from memory: the broker audits it, and may have a new ACL.
  boolean mayElseAudited(InetSocketAddress from, String principal, Permission right, String topic) {
    if (may(from, principal, right, topic)) {
      return true;
    }
    permissions.remove(new Use(host(from), principal, right, topic));
    return ask(Kind.RIGHT, from, principal, right.name(), topic, "true").allows();
  }

  void changed(InetSocketAddress from, String principal, String what) {
    broker.send(Kind.CHANGED, host(from), "" + from.getPort(), principal, Pipe.shortened(what));
  }

  /// Handles a message from the broker.
  void onMessage(Message message) {
    CompletableFuture<Verdict> waiting =
        message.kind() == Kind.VERDICT ? open.get(message.field(0)) : null;
    if (waiting != null) {
      waiting.complete(new Verdict(message.field(1), message.field(2)));
    }
  }

  private @Nullable String principal(InetSocketAddress from, Credentials given, boolean audited) {
    List<String> fields =
        new ArrayList<>(List.of(given.user(), given.password().reveal(), "" + audited));
    if (given.certificate() instanceof Certificate certificate) {
      fields.addAll(names(certificate));
    }
    Verdict verdict = ask(Kind.LOGIN, from, fields.toArray(String[]::new));
    return verdict.allows() ? verdict.principal() : null;
  }

  private Verdict ask(Kind kind, InetSocketAddress from, String... details) {
    if (open.size() >= OPEN_QUESTIONS_MAX) {
      return Verdict.UNDECIDED.decided();
    }
    String number = Long.toString(numbers.incrementAndGet());
    var verdict = new CompletableFuture<Verdict>();
    open.put(number, verdict);
    List<String> fields = new ArrayList<>(List.of(host(from), "" + from.getPort(), number));
    fields.addAll(List.of(details));
    broker.send(kind, fields.toArray(String[]::new));
    return verdict
        .completeOnTimeout(Verdict.UNDECIDED, ANSWER_MS_MAX, TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> open.remove(number))
        .join()
        .decided();
  }

  private static String host(InetSocketAddress from) {
    return from.getAddress().getHostAddress();
  }

  /// It includes the client's host, since ACLs may name one.
  private record Use(String host, String principal, Permission right, String topic) {}

  /// The broker's response, as in [Kind#VERDICT].
  private record Verdict(String word, String principal) {
    static final Verdict UNDECIDED = new Verdict("UNAVAILABLE", "");

    boolean allows() {
      return word.equals("ALLOWED");
    }

    Verdict decided() {
      if (word.equals(UNDECIDED.word())) {
        throw SqlRefusal.unavailable(
            "Authentication and authorization are temporarily unavailable.");
      }
      return this;
    }
  }
}
