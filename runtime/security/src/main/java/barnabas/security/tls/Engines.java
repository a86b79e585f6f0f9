package barnabas.security.tls;

import barnabas.world.Network;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Creates `SSLEngine`s for one set of keys and trusted certificates. Immutable. Sessions are
/// resumed only within one instance, so none outlives the trust store that it was verified with.
final class Engines {
  private static final int SESSIONS_MAX = 256;
  private static final int SESSION_SECONDS = 3600;

  private final TlsSettings settings;
  private final SSLContext context;
  private final SSLSocketFactory sockets;
  private final List<X509Certificate> chain;
  private final List<X509Certificate> authorities;
  private final String[] suites;
  private final String[] serverProtocols;
  private final String[] clientProtocols;

  /// @throws IllegalArgumentException if the settings name something that the JDK does not support
  Engines(TlsSettings settings, Store keys, Store trusted) {
    this.settings = settings;
    this.chain = keys.certificates();
    this.authorities = trusted.certificates();
    this.serverProtocols = settings.serverProtocols().toArray(String[]::new);
    this.clientProtocols = settings.clientProtocols().toArray(String[]::new);
    this.context = made(TlsSettings.PROVIDER, () -> newContext(settings, keys, trusted));
    this.sockets = context.getSocketFactory();
    this.suites = suites(settings, context.createSSLEngine());
  }

  SSLSocketFactory sockets() {
    return sockets;
  }

  SSLContext context() {
    return context;
  }

  /// This end's certificates, its own first.
  List<X509Certificate> chain() {
    return chain;
  }

  /// The certificates of the trust store; none if the JDK's are trusted.
  List<X509Certificate> authorities() {
    return authorities;
  }

  SSLEngine server() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(serverParameters());
    return engine;
  }

  SSLParameters serverParameters() {
    var parameters = new SSLParameters(suites, serverProtocols);
    parameters.setUseCipherSuitesOrder(true);
    if (settings.requiresClientCertificate()) {
      parameters.setNeedClientAuth(true);
    } else {
      parameters.setWantClientAuth(settings.asksForClientCertificate());
    }
    return parameters;
  }

  /// @param server the address connected to, whose host its certificate must name
  SSLEngine client(Network.Address server) {
    SSLEngine engine = context.createSSLEngine(server.host(), server.port());
    engine.setUseClientMode(true);
    var parameters = new SSLParameters(suites, clientProtocols);
    if (settings.checksHostName()) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  /// Refuses a certificate that the trusted ones don't vouch for. Nodes usually share their trust
  /// store, so they would then refuse each other.
  static void requireTrust(TlsSettings settings, Store keys, Store trusted) {
    if (keys.certificates().isEmpty()) {
      return;
    }
    try {
      for (TrustManager manager : trustManagers(settings, trusted)) {
        if (manager instanceof X509TrustManager x509) {
          x509.checkServerTrusted(keys.certificates().toArray(X509Certificate[]::new), "UNKNOWN");
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "other nodes would not trust "
              + Validity.describe(keys.certificates())
              + "; first add a new authority to the trust stores, and remove the old one last",
          e);
    }
  }

  private static SSLContext newContext(TlsSettings settings, Store keys, Store trusted)
      throws GeneralSecurityException {
    var context =
        settings.has(TlsSettings.PROVIDER)
            ? SSLContext.getInstance("TLS", settings.text(TlsSettings.PROVIDER))
            : SSLContext.getInstance("TLS");
    context.init(
        made(TlsSettings.KEY_MANAGER, () -> keyManagers(settings, keys)),
        made(TlsSettings.TRUST_MANAGER, () -> trustManagers(settings, trusted)),
        made(TlsSettings.RANDOM, () -> random(settings)));
    for (var sessions :
        List.of(context.getServerSessionContext(), context.getClientSessionContext())) {
      sessions.setSessionCacheSize(SESSIONS_MAX);
      sessions.setSessionTimeout(SESSION_SECONDS);
    }
    return context;
  }

  private static KeyManager[] keyManagers(TlsSettings settings, Store keys)
      throws GeneralSecurityException {
    var factory =
        KeyManagerFactory.getInstance(
            settings.text(TlsSettings.KEY_MANAGER, KeyManagerFactory.getDefaultAlgorithm()));
    factory.init(keys.entries(), Store.noPassword());
    return factory.getKeyManagers();
  }

  private static TrustManager[] trustManagers(TlsSettings settings, Store trusted)
      throws GeneralSecurityException {
    var factory =
        TrustManagerFactory.getInstance(
            settings.text(TlsSettings.TRUST_MANAGER, TrustManagerFactory.getDefaultAlgorithm()));
    factory.init(trusted.entries());
    return factory.getTrustManagers();
  }

  private static SecureRandom random(TlsSettings settings) throws GeneralSecurityException {
    return settings.has(TlsSettings.RANDOM)
        ? SecureRandom.getInstance(settings.text(TlsSettings.RANDOM))
        : new SecureRandom();
  }

  private static String[] suites(TlsSettings settings, SSLEngine probe) {
    List<String> wanted = settings.list(TlsSettings.CIPHER_SUITES);
    if (wanted.isEmpty()) {
      return probe.getEnabledCipherSuites();
    }
    try {
      probe.setEnabledCipherSuites(wanted.toArray(String[]::new));
    } catch (IllegalArgumentException e) {
      throw TlsSettings.refusal(TlsSettings.CIPHER_SUITES, String.valueOf(e.getMessage()));
    }
    if (Collections.disjoint(wanted, List.of(probe.getSupportedCipherSuites()))) {
      throw TlsSettings.refusal(
          TlsSettings.CIPHER_SUITES, "the JDK has disabled all of these cipher suites");
    }
    return probe.getEnabledCipherSuites();
  }

  /// Blames a failure on the setting that chose the implementation.
  private static <T> T made(String key, Making<T> making) {
    try {
      return making.make();
    } catch (GeneralSecurityException e) {
      throw TlsSettings.refusal(key, String.valueOf(e.getMessage()));
    }
  }

  private interface Making<T> {
    T make() throws GeneralSecurityException;
  }
}
