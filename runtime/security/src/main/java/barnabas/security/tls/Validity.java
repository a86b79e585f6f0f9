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

  /// A line for each certificate that is not valid, or ends within 30 days.
  static List<String> warnings(List<X509Certificate> certificates, Instant now) {
    return certificates.stream()
        .flatMap(one -> fault(one, now).or(() -> notice(one, now)).stream())
        .toList();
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
    return now.plus(NOTICE).isBefore(end(certificate))
        ? Optional.empty()
        : Optional.of(name(certificate) + " expires at " + end(certificate));
  }
}
