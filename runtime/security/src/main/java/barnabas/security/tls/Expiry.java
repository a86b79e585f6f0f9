package barnabas.security.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A certificate of a listener that should have been renewed by now.
///
/// @param trusted whether it is in the trust store, and not in the listener's own chain
public record Expiry(String subject, Instant end, boolean trusted) {
  private static final Duration NOTICE = Duration.ofDays(14);

  /// The certificates that are due, the one that ends first at the head.
  static List<Expiry> find(
      List<X509Certificate> chain, List<X509Certificate> trusted, Instant now) {
    List<Expiry> found = new ArrayList<>();
    for (X509Certificate each : chain) {
      if (Validity.isDue(each, NOTICE, now)) {
        found.add(of(each, false));
      }
    }
    for (X509Certificate each : trusted) {
      if (!chain.contains(each) && isDue(each, now) && isNeeded(each, chain, trusted, now)) {
        found.add(of(each, true));
      }
    }
    found.sort(Comparator.comparing(Expiry::end));
    return found;
  }

  /// Nothing renews a trusted authority by itself, so it gets the whole notice, however short its
  /// life is.
  private static boolean isDue(X509Certificate trusted, Instant now) {
    return trusted.getBasicConstraints() < 0
        ? Validity.isDue(trusted, NOTICE, now)
        : now.plus(NOTICE).isAfter(Validity.end(trusted));
  }

  /// A later certificate of the same key replaces an authority. A bundle of public authorities
  /// often keeps some that have expired, which matters only if nothing else is left, or if one has
  /// issued the listener's own chain.
  private static boolean isNeeded(
      X509Certificate authority,
      List<X509Certificate> chain,
      List<X509Certificate> trusted,
      Instant now) {
    Instant end = Validity.end(authority);
    List<X509Certificate> later =
        trusted.stream().filter(each -> Validity.end(each).isAfter(end)).toList();
    if (later.stream().anyMatch(each -> each.getPublicKey().equals(authority.getPublicKey()))) {
      return false;
    }
    return now.isBefore(end)
        || later.isEmpty()
        || chain.stream().anyMatch(each -> Chain.isSignedBy(each, authority));
  }

  private static Expiry of(X509Certificate certificate, boolean trusted) {
    return new Expiry(Validity.subject(certificate), Validity.end(certificate), trusted);
  }
}
