package barnabas.security;

import barnabas.auth.ListenerSecurity;
import barnabas.security.tls.TlsContext;
import barnabas.security.tls.TlsNetwork;
import barnabas.sockets.HostNetwork;
import barnabas.world.Meter;
import barnabas.world.Network;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// How a listener is secured.
///
/// @param tls null if its protocol has none
/// @param hasTrustStore else it trusts the public authorities, which give certificates to anybody
public record ServerSecurity(
    ListenerSecurity sessions, @Nullable TlsContext tls, boolean hasTrustStore, LiveListener live) {
  /// What it listens through, null without TLS.
  public @Nullable Network network(HostNetwork tcp, Meter meter) {
    return tls == null ? null : new TlsNetwork(tcp, tls, meter);
  }

  /// Whether only those get in who were given a way to.
  public boolean authenticates() {
    return sessions.protocol().hasSasl()
        || (hasTrustStore && tls != null && tls.requiresClientCertificate());
  }

  /// Whether it accepts client certificates that anybody can get.
  public boolean takesPublicCertificates() {
    return !hasTrustStore && tls != null && asksForCertificates(tls);
  }

  static boolean asksForCertificates(TlsContext tls) {
    return tls.requiresClientCertificate() || tls.serverParameters().getWantClientAuth();
  }

  /// For people.
  @Override
  public String toString() {
    var words = new StringJoiner("; ");
    words.add(
        tls == null ? "not encrypted" : "TLS as " + tls.subject() + " until " + tls.expires());
    if (tls != null && asksForCertificates(tls)) {
      words.add(
          "client certificates are " + (tls.requiresClientCertificate() ? "required" : "optional"));
    }
    if (sessions.protocol().hasSasl()) {
      words.add("logins by " + String.join(", ", sessions.mechanismNames()));
    }
    return words.toString();
  }

  /// The same TLS with other logins.
  public ServerSecurity withSessions(ListenerSecurity other) {
    return new ServerSecurity(other, tls, hasTrustStore, live);
  }
}
