package barnabas.security.tls;

import barnabas.world.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Reads the names of a certificate.
public final class CertificateNames {
  /// By the tags of RFC 5280, section 4.2.1.6.
  private static final Map<Integer, String> TYPES = Map.of(1, "email", 2, "DNS", 6, "URI", 7, "IP");

  /// The first common name, if it can be a host name. A comma within a value is escaped.
  private static final Pattern COMMON_NAME =
      Pattern.compile("(?:(?:\\\\.|[^\\\\,])*+,)*?CN=([\\w.*-]+)(?:,.*)?");

  private CertificateNames() {}

  /// The names of a session's peer; null if it has sent no certificate.
  public static @Nullable Certificate ofPeer(SSLSession session) {
    try {
      return of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException _) {
      return null;
    }
  }

  static Certificate of(X509Certificate certificate) {
    String subject = Validity.subject(certificate);
    List<String> names = new ArrayList<>();
    List<String> hosts = new ArrayList<>();
    for (List<?> name : alternativeNames(certificate)) {
      String type = TYPES.get((Integer) name.getFirst());
      if (type != null) {
        names.add(type + ":" + name.get(1));
        if (type.equals("DNS") || type.equals("IP")) {
          hosts.add(name.get(1).toString());
        }
      }
    }
    Matcher common = COMMON_NAME.matcher(subject);
    if (names.stream().noneMatch(name -> name.startsWith("DNS:")) && common.matches()) {
      hosts.add(common.group(1));
    }
    return new Certificate(subject, names, hosts, certificate.getNotAfter().getTime());
  }

  private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null ? List.of() : names;
    } catch (CertificateParsingException _) {
      // The JDK ignores a malformed extension that is not critical, and so does host verification.
      return List.of();
    }
  }
}
