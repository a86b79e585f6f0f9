package barnabas.world;

import java.util.List;
import java.util.Locale;

/// The names in an X.509 certificate.
///
/// @param subject in the form of RFC 2253; may be empty
/// @param alternativeNames in the certificate's order, each with its type as OpenSSL prints it:
///   `DNS:a.example`, `IP:10.0.0.1`, `URI:spiffe://example/a`, `email:a@example`
/// @param hosts the DNS names and addresses that it is valid for (RFC 2818, section 3.1)
/// @param expiresAtMs the end of its validity, in epoch milliseconds
public record Certificate(
    String subject, List<String> alternativeNames, List<String> hosts, long expiresAtMs) {
  public Certificate {
    alternativeNames = List.copyOf(alternativeNames);
    hosts = List.copyOf(hosts);
  }

  /// A certificate that does not expire.
  public Certificate(String subject, List<String> alternativeNames, List<String> hosts) {
    this(subject, alternativeNames, hosts, Long.MAX_VALUE);
  }

  /// A certificate that has only a subject.
  public Certificate(String subject) {
    this(subject, List.of(), List.of());
  }

  /// Whether it is valid for a host. A wildcard stands for the first label of a DNS name.
  public boolean isFor(String host) {
    String wanted = normalized(host);
    String wildcard =
        wanted.matches("[\\d.]+|.*:.*") ? wanted : wanted.replaceFirst("^[^.]+\\.", "*.");
    return hosts.stream()
        .map(Certificate::normalized)
        .anyMatch(name -> name.equals(wanted) || name.equals(wildcard));
  }

  /// Whether it has a host by its full name. A wildcard does not count.
  public boolean names(String host) {
    return hosts.stream().map(Certificate::normalized).anyMatch(normalized(host)::equals);
  }

  /// In lower case, without a final dot; an IPv6 address with all groups and no leading zeros.
  private static String normalized(String host) {
    String name = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    if (!name.contains(":")) {
      return name;
    }
    long groups = List.of(name.split(":", -1)).stream().filter(each -> !each.isEmpty()).count();
    return name.replace("::", ":" + "0:".repeat((int) Math.max(0, 8 - groups)))
        .replaceAll("^:|:$", "")
        .replaceAll("\\b0+(?=\\w)", "");
  }
}
