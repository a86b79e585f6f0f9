package barnabas.security.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Checks and describes the validity periods of certificates.
final class Validity {
  private static final Duration NOTICE = Duration.ofDays(30);

  private Validity() {}

  static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  static String subject(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName();
  }

  /// Why peers would refuse the certificate now, if they would.
  static Optional<String> fault(X509Certificate certificate, Instant now) {
    Instant begin = certificate.getNotBefore().toInstant();
    if (now.isBefore(begin)) {
      return Optional.of(name(certificate) + " is not valid before " + begin);
    }
    return now.isAfter(end(certificate))
        ? Optional.of(name(certificate) + " expired at " + end(certificate))
        : Optional.empty();
  }

  /// A line for each certificate that is not valid, or [#isDue] with a notice of 30 days.
  static List<String> warnings(List<X509Certificate> certificates, Instant now) {
    return certificates.stream()
        .flatMap(one -> fault(one, now).or(() -> notice(one, now)).stream())
        .toList();
  }

  /// Whether a certificate ends within the notice, and is in the last quarter of its life. Tools
  /// renew a short-lived one when a third is left, at the latest.
  static boolean isDue(X509Certificate certificate, Duration notice, Instant now) {
    Duration life = Duration.between(certificate.getNotBefore().toInstant(), end(certificate));
    Duration left = Duration.between(now, end(certificate));
    return left.compareTo(notice) <= 0 && left.compareTo(life.dividedBy(4)) <= 0;
  }

  /// @param certificates at least one
  static String describe(List<X509Certificate> certificates) {
    X509Certificate first = certificates.getFirst();
    int more = certificates.size() - 1;
    return name(first)
        + " (valid until "
        + end(first)
        + ")"
        + (more > 0 ? " and " + more + " more" : "");
  }

  /// The subject, or the alternative names if it is empty.
  private static String name(X509Certificate certificate) {
    String subject = subject(certificate);
    return subject.isEmpty()
        ? String.join(", ", CertificateNames.of(certificate).alternativeNames())
        : subject;
  }

  private static Optional<String> notice(X509Certificate certificate, Instant now) {
    return !isDue(certificate, NOTICE, now)
        ? Optional.empty()
        : Optional.of(name(certificate) + " expires at " + end(certificate));
  }
}
