package barnabas.security.tls;

import barnabas.world.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The key, trusted certificates and TLS settings of a listener or client. Thread-safe.
///
/// Its files are reloaded before a handshake, at most once per second. Open connections stay, as
/// long as their [ClientTrust] does.
public final class TlsContext {
  private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);
  private static final Duration READ_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final String name;
  private volatile TlsSettings settings;
  private final InstantSource clock;
  private WatchedStore keys;
  private WatchedStore trusted;
  private volatile Engines engines;
  private boolean dialsNodes;
  private Instant readAt;
  private Instant warnedAt = Instant.EPOCH;
  private List<String> warned = List.of();

  TlsContext(String name, TlsSettings settings, InstantSource clock) {
    this.name = name;
    this.settings = settings;
    this.clock = clock;
    this.readAt = clock.instant();
    this.keys =
        new WatchedStore(
            name,
            settings.sources(TlsSettings.KEYSTORE, TlsSettings.KEY, TlsSettings.CHAIN),
            contents -> Store.ofKeys(contents, settings, clock.instant()));
    this.trusted =
        new WatchedStore(
            name,
            settings.sources(TlsSettings.TRUSTSTORE, TlsSettings.TRUSTED),
            contents -> Store.ofTrusted(contents, settings));
    this.engines = new Engines(settings, keys.store(), trusted.store());
    warnOfExpiry(readAt);
  }

  /// For a listener, and for connections that its node makes with the same certificate.
  ///
  /// @param name for logs and metrics
  /// @param ssl Kafka's keys without a listener's prefix; others are ignored
  /// @throws IllegalArgumentException with the key and what is wrong with it
  public static TlsContext forServer(String name, Map<String, String> ssl) {
    var settings = new TlsSettings(ssl);
    if (!settings.has(TlsSettings.KEYSTORE) && !settings.has(TlsSettings.KEY)) {
      throw TlsSettings.refusal(
          TlsSettings.KEYSTORE, "a listener with TLS needs a key and a certificate");
    }
    var context = new TlsContext(name, settings, InstantSource.system());
    if (settings.asksForClientCertificate() && context.trusted.store().entries() == null) {
      LOG.warn(
          "{}: accepts client certificates of every public authority, because {} is not set",
          name,
          TlsSettings.TRUSTSTORE);
    }
    return context;
  }

  /// As [#forServer], but it needs no key.
  public static TlsContext forClient(String name, Map<String, String> ssl) {
    return new TlsContext(name, new TlsSettings(ssl), InstantSource.system());
  }

  /// Whether a listener turns away clients without a certificate.
  public boolean requiresClientCertificate() {
    return settings.requiresClientCertificate();
  }

  /// Marks this context as also used for connecting to nodes with the same settings. If they
  /// require a certificate, its own must allow client authentication, now and after each renewal.
  ///
  /// @throws IllegalArgumentException if it does not
  public synchronized void useBetweenNodes() {
    dialsNodes = true;
    requireUsage(keys.store());
  }

  /// Checks a requested change (KIP-226). A stored one is not checked again: a restart applies
  /// several changes in one step.
  ///
  /// @throws IllegalArgumentException if the new certificate is not valid now, or a node with this
  ///   context and one with the other could not connect to each other
  public synchronized void checkReplacement(TlsContext next) {
    if (dialsNodes) {
      next.useBetweenNodes();
      requireMutualTrust(next);
    }
    next.requireValid(next.keys.store(), clock.instant());
  }

  /// Checks that each of two contexts trusts the certificate of the other, as far as they differ.
  ///
  /// @throws IllegalArgumentException if not
  public synchronized void requireMutualTrust(TlsContext next) {
    if (!next.keys.store().certificates().equals(keys.store().certificates())) {
      Engines.requireTrust(next.settings, next.keys.store(), trusted.store());
    }
    if (!next.trusted.store().certificates().equals(trusted.store().certificates())) {
      Engines.requireTrust(next.settings, keys.store(), next.trusted.store());
    }
  }

  /// Uses the settings and stores of another context for new connections.
  public synchronized void replace(TlsContext next) {
    settings = next.settings;
    keys = next.keys;
    trusted = next.trusted;
    engines = next.engines;
  }

  /// The subject of this end's certificate (RFC 2253), if it has one. Does not block.
  public @Nullable String subject() {
    return engines.chain().stream().findFirst().map(Validity::subject).orElse(null);
  }

  /// The names in this end's certificate, if it has one. Does not block.
  public @Nullable Certificate certificate() {
    return engines.chain().stream().findFirst().map(CertificateNames::of).orElse(null);
  }

  /// Whether this end's certificate is valid for a host. Does not block.
  public boolean isFor(String host) {
    Certificate own = certificate();
    return own != null && own.isFor(host);
  }

  /// When the first certificate of this end's chain expires, if it has any. Does not block.
  public @Nullable Instant expires() {
    return engines.chain().stream().map(Validity::end).min(Comparator.naturalOrder()).orElse(null);
  }

  /// The own and the trusted certificates that should have been renewed, by their ends. Does not
  /// block.
  public List<Expiry> overdue(Instant now) {
    Engines current = engines;
    return Expiry.find(current.chain(), current.authorities(), now);
  }

  /// For the JDK's HTTP server and client. It follows the files too.
  public SSLContext sslContext() {
    return new DelegatingSslContext(() -> refreshed().context());
  }

  /// For a server that uses [#sslContext], before it serves a request or sends data. Blocks.
  ///
  /// @throws SSLException if the client's certificate has expired, or its authority has left the
  ///   trust store since the first call for this session
  public void requireTrust(SSLSession session) throws SSLException {
    X509Certificate peer;
    try {
      peer = (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException _) {
      return;
    }
    List<X509Certificate> authorities = refreshed().authorities();
    if (Validity.end(peer).isBefore(clock.instant())) {
      throw new SSLException("the client's certificate has expired");
    } else if (session.getValue(ClientTrust.class.getName()) instanceof ClientTrust trust) {
      trust.check();
    } else {
      session.putValue(ClientTrust.class.getName(), new ClientTrust(this, session, authorities));
    }
  }

  /// For the files' current contents, so ask for each connection. It is the same object until they
  /// change, since the JDK reuses only connections of the same factory.
  public SSLSocketFactory socketFactory() {
    return refreshed().sockets();
  }

  /// Versions, cipher suites and client authentication for a server that uses [#sslContext].
  public SSLParameters serverParameters() {
    return engines.serverParameters();
  }

  String name() {
    return name;
  }

  /// The certificates of the trust store; none if the JDK's are trusted. Does not block.
  List<X509Certificate> authorities() {
    return engines.authorities();
  }

  /// The engines for the files' current contents. Blocks.
  synchronized Engines refreshed() {
    Instant now = clock.instant();
    if (hasPassed(READ_INTERVAL, readAt, now)) {
      readAt = now;
      keys.refresh(
          next -> engines = new Engines(settings, requireValid(next, now), trusted.store()));
      trusted.refresh(next -> engines = new Engines(settings, keys.store(), next));
      warnOfExpiry(now);
    }
    return engines;
  }

  private void requireUsage(Store keys) {
    if (dialsNodes && requiresClientCertificate() && !keys.servesClient()) {
      throw TlsSettings.refusal(
          TlsSettings.KEYSTORE,
          "other nodes require a certificate whose extended key usage includes clientAuth");
    }
  }

  private Store requireValid(Store keys, Instant now) {
    requireUsage(keys);
    for (X509Certificate certificate : Chain.essentials(keys.certificates())) {
      Optional<String> fault = Validity.fault(certificate, now);
      if (fault.isPresent()) {
        throw new IllegalArgumentException("the new certificate: " + fault.get());
      }
    }
    return keys;
  }

  private void warnOfExpiry(Instant now) {
    List<String> warnings =
        Stream.of(keys, trusted)
            .flatMap(watched -> Validity.warnings(watched.store().certificates(), now).stream())
            .distinct()
            .toList();
    if (!warnings.isEmpty()
        && (!warnings.equals(warned) || hasPassed(WARNING_INTERVAL, warnedAt, now))) {
      warnedAt = now;
      LOG.warn("{}: certificates to renew: {}", name, String.join("; ", warnings));
    }
    warned = warnings;
  }

  /// Also true if the clock was set back by that much.
  private static boolean hasPassed(Duration interval, Instant since, Instant now) {
    return Duration.between(since, now).abs().compareTo(interval) >= 0;
  }
}
