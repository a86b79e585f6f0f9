package barnabas.security.pki;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/// The contents of a certificate to be issued.
///
/// @param hosts the names and addresses that it is valid for; empty for a client-only certificate
/// @param keyAlgorithm `EC` or `RSA`
public record CertificateRequest(
    X500Principal subject, List<String> hosts, Instant from, int days, String keyAlgorithm) {

  /// Apple's systems refuse servers' certificates that last above 825 days.
  public static final int DAYS_DEFAULT = 730;

  public static final int DAYS_MAX = 36_500;

  /// A new certificate is valid on a machine whose clock is behind by this much.
  private static final Duration CLOCK_SKEW = Duration.ofHours(1);

  private static final Pattern ADDRESS =
      Pattern.compile("(\\d{1,3}\\.){3}\\d{1,3}|\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*");
  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?\\p{Alnum}[\\p{Alnum}-]*(\\.\\p{Alnum}[\\p{Alnum}-]*)*");

  /// @throws IllegalArgumentException if a host or the lifetime is invalid
  public CertificateRequest {
    hosts = List.copyOf(hosts);
    for (String host : hosts) {
      if (!isHost(host)) {
        throw new IllegalArgumentException("'" + host + "' is neither a host name nor an address");
      }
    }
    if (days < 1 || days > DAYS_MAX) {
      throw new IllegalArgumentException("a certificate lasts 1 to " + DAYS_MAX + " days");
    }
  }

  /// An EC key, valid from now on for [#DAYS_DEFAULT].
  ///
  /// @param subject a distinguished name, such as `CN=alice,O=shop`
  public static CertificateRequest of(String subject, String... hosts) {
    Instant from = Instant.now().minus(CLOCK_SKEW);
    return new CertificateRequest(
        new X500Principal(subject), List.of(hosts), from, DAYS_DEFAULT, "EC");
  }

  public CertificateRequest withFrom(Instant other) {
    return new CertificateRequest(subject, hosts, other, days, keyAlgorithm);
  }

  public CertificateRequest withDays(int other) {
    return new CertificateRequest(subject, hosts, from, other, keyAlgorithm);
  }

  public CertificateRequest withKeyAlgorithm(String other) {
    return new CertificateRequest(subject, hosts, from, days, other);
  }

  /// Whether a certificate can name this as a host.
  public static boolean isHost(String host) {
    return isAddress(host) || NAME.matcher(host).matches();
  }

  static boolean isAddress(String host) {
    return ADDRESS.matcher(host).matches();
  }
}
