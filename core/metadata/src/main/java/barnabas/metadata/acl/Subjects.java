package barnabas.metadata.acl;

import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// Checks principals that name a certificate's subject. They are compared as text in RFC 2253 form,
/// but keytool and OpenSSL print other forms.
public final class Subjects {
  /// The type of users' principals.
  public static final String USER = "User:";

  private Subjects() {}

  /// A warning if the principal is a subject in another spelling, else null. It is not an error,
  /// since mapping rules and SASL can produce any name.
  public static @Nullable String misspelling(String principal) {
    if (!principal.startsWith(USER) || !principal.contains("=")) {
      return null;
    }
    try {
      String spelt = USER + new X500Principal(principal.substring(USER.length())).getName();
      return spelt.equals(principal)
          ? null
          : principal + " does not match a certificate with that subject, which is " + spelt;
    } catch (IllegalArgumentException _) {
      return null; // It is no subject.
    }
  }
}
