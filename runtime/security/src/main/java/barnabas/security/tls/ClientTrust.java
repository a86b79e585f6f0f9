package barnabas.security.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/// Ends a connection once its listener no longer trusts the authority of the client's certificate.
/// Thread-safe.
final class ClientTrust {
  private final TlsContext context;
  private final SSLSession session;

  /// The authorities with which the certificate was last found trusted.
  private volatile List<X509Certificate> checked;

  ClientTrust(TlsContext context, SSLSession session, List<X509Certificate> checked) {
    this.context = context;
    this.session = session;
    this.checked = checked;
  }

  /// Verifies signatures only after an authority has left the trust store.
  @SuppressWarnings("ReferenceEquality") // Each change of the store makes a new list.
  void check() throws SSLException {
    List<X509Certificate> authorities = context.authorities();
    if (authorities != checked) {
      // An empty list stands for the JDK's authorities.
      boolean hasShrunk =
          checked.isEmpty() ? !authorities.isEmpty() : !authorities.containsAll(checked);
      if (hasShrunk && !isIssuedByAny(authorities)) {
        throw new SSLException("the authority of the client's certificate is no longer trusted");
      }
      checked = authorities;
    }
  }

  /// Follows the chain only as far as each certificate has signed the one before it. Otherwise the
  /// client reconnects, and the handshake decides.
  private boolean isIssuedByAny(List<X509Certificate> authorities) throws SSLException {
    X509Certificate issued = null;
    for (Certificate each : session.getPeerCertificates()) {
      var next = (X509Certificate) each;
      if (issued != null && !Chain.isSignedBy(issued, next)) {
        return false;
      } else if (authorities.contains(next)
          || authorities.stream().anyMatch(issuer -> Chain.isSignedBy(next, issuer))) {
        return true;
      }
      issued = next;
    }
    return false;
  }
}
