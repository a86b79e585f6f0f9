package barnabas.auth;

import barnabas.auth.AuditEvent.Kind;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The audit log of one loop: authentications, authorization failures and admin operations. Owned
/// by that loop.
///
/// Unauthenticated clients can cause entries, so each kind of event has a budget of lines per
/// interval. One source may use a tenth of it, so that a flood cannot hide other events. The
/// metrics count all events.
public final class Audit {
  static final long INTERVAL_MS = 10_000;
  static final int SOURCES_MIN = 10;

  private final Loop loop;
  private final Meter meter;
  private final Consumer<AuditEvent> log;
  private final Map<Kind, Interval> intervals = new EnumMap<>(Kind.class);

  public Audit(Loop loop, Meter meter) {
    this(loop, meter, event -> LoggerFactory.getLogger(event.kind().logger()).info("{}", event));
  }

  /// @param log receives the events
  public Audit(Loop loop, Meter meter, Consumer<AuditEvent> log) {
    this.loop = loop;
    this.meter = meter;
    this.log = log;
  }

  /// Records a successful authentication.
  ///
  /// @param mechanism the SASL mechanism, or `SSL` for a certificate
  public void loggedIn(Actor who, String mechanism) {
    loggedIn(who, mechanism, List.of());
  }

  /// Records a successful authentication, with the groups that it gave.
  public void loggedIn(Actor who, String mechanism, List<String> groups) {
    meter.counter("logins", "listener", who.listener()).add(1);
    write(Kind.LOGIN, who, "mechanism", mechanism, "groups", String.join(",", groups));
  }

  /// Records a successful authentication with a delegation token.
  public void loggedIn(Actor who, String mechanism, String tokenId) {
    meter.counter("logins", "listener", who.listener()).add(1);
    write(Kind.LOGIN, who, "mechanism", mechanism, "token", tokenId);
  }

  /// @param who with the claimed principal, which is empty if the client had not sent one yet
  public void loginFailed(Actor who, String mechanism, String reason) {
    meter.counter("login_failures", "listener", who.listener()).add(1);
    write(Kind.LOGIN_FAILED, who, "mechanism", mechanism, "reason", reason);
  }

  /// Records that an operation on a resource was denied.
  public void refused(Actor who, String api, String operation, String resource, String reason) {
    meter.counter("authorization_refusals", "api", api).add(1);
    write(
        Kind.REFUSED,
        who,
        "api",
        api,
        "operation",
        operation,
        "resource",
        resource,
        "reason",
        reason);
  }

  /// Records an authorized request to change the cluster.
  ///
  /// @param action the change and its outcome, without secrets
  public void administered(Actor who, String api, String action) {
    write(Kind.ADMIN, who, "api", api, "action", action);
  }

  private void write(Kind kind, Actor who, String... details) {
    loop.requireCurrent();
    // Anyone can claim any name, so failed logins are budgeted by host only.
    String source = kind == Kind.LOGIN_FAILED ? who.host() : who.host() + " " + who.principal();
    if (intervals.computeIfAbsent(kind, this::begin).admits(source)) {
      log.accept(AuditEvent.of(kind, who, details));
    }
  }

  private Interval begin(Kind kind) {
    var interval = new Interval(kind);
    loop.after(INTERVAL_MS, () -> end(interval));
    return interval;
  }

  private void end(Interval interval) {
    intervals.remove(interval.kind);
    if (interval.omitted > 0) {
      meter.counter("audit_lines_omitted").add(interval.omitted);
      log.accept(AuditEvent.omitted(interval.kind, interval.omitted));
    }
  }

  /// The client that an event refers to.
  ///
  /// @param principal such as `User:alice`
  /// @param address of the peer, as `host:port`
  public record Actor(
      String principal, String address, String listener, @Nullable String clientId) {
    private String host() {
      int colon = address.lastIndexOf(':');
      return colon < 0 ? address : address.substring(0, colon);
    }
  }

  /// Counts the lines written for one kind of event in the current interval.
  private static final class Interval {
    private final Kind kind;
    private final Map<String, Integer> linesBySource = new HashMap<>();
    private int lines;
    private long omitted;

    Interval(Kind kind) {
      this.kind = kind;
    }

    boolean admits(String source) {
      int own = linesBySource.getOrDefault(source, 0);
      if (lines == kind.linesMax() || own == kind.linesMax() / SOURCES_MIN) {
        omitted++;
        return false;
      }
      lines++;
      linesBySource.put(source, own + 1);
      return true;
    }
  }
}
