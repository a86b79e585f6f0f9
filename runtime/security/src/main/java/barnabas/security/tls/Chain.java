package barnabas.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Builds a private key's certificate chain from the certificates of a PEM file. They may be in any
/// order, and several may have the same subject, as with renewed certificates and cross-signed CAs.
final class Chain {
  private Chain() {}

  /// The key's certificate, then its issuers, then theirs. A peer may find its way to any root (RFC
  /// 8446, section 4.4.2). OpenSSL tries only the first issuer, so their order is kept.
  static List<X509Certificate> of(PrivateKey key, List<X509Certificate> given, Instant now)
      throws GeneralSecurityException {
    Predicate<X509Certificate> valid = one -> Validity.fault(one, now).isEmpty();
    var chain = new ArrayList<X509Certificate>();
    chain.add(preferring(valid, certificatesOf(key, given)).getFirst());
    for (int i = 0; i < chain.size(); i++) {
      for (X509Certificate issuer : preferring(valid, issuersOf(chain.get(i), given))) {
        if (!chain.contains(issuer)) {
          chain.add(issuer);
        }
      }
    }
    return chain;
  }

  /// Those that peers depend on: the key's certificate, and its issuer's unless that is a root,
  /// which they have themselves. Further ones often serve old peers only.
  static List<X509Certificate> essentials(List<X509Certificate> chain) {
    boolean hasIntermediate =
        chain.size() > 1
            && namesAsIssuer(chain.getFirst(), chain.get(1))
            && !namesAsIssuer(chain.get(1), chain.get(1));
    return chain.subList(0, hasIntermediate ? 2 : 1);
  }

  private static List<X509Certificate> certificatesOf(PrivateKey key, List<X509Certificate> given)
      throws GeneralSecurityException {
    var own = new ArrayList<X509Certificate>();
    for (X509Certificate certificate : given) {
      if (PrivateKeys.match(key, certificate.getPublicKey())) {
        own.add(certificate);
      }
    }
    if (own.isEmpty()) {
      throw new KeyException("the private key belongs to none of the certificates");
    }
    return own;
  }

  /// By name alone if no signature holds: peers may know an algorithm that the JDK does not.
  private static List<X509Certificate> issuersOf(
      X509Certificate issued, List<X509Certificate> given) {
    List<X509Certificate> named = given.stream().filter(one -> namesAsIssuer(issued, one)).toList();
    return named.size() < 2 ? named : preferring(one -> isSignedBy(issued, one), named);
  }

  private static boolean namesAsIssuer(X509Certificate issued, X509Certificate issuer) {
    return issued.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
  }

  static boolean isSignedBy(X509Certificate issued, X509Certificate issuer) {
    try {
      issued.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /// Those that pass the test; all if none does.
  private static List<X509Certificate> preferring(
      Predicate<X509Certificate> test, List<X509Certificate> all) {
    List<X509Certificate> passing = all.stream().filter(test).toList();
    return passing.isEmpty() ? all : passing;
  }
}
