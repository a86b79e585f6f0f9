package barnabas.broker.session;

import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.world.Certificate;

/// Authenticates a session by its client's certificate, on a listener without SASL.
final class CertificateLogin {
  private CertificateLogin() {}

  /// Closes the session if no mapping rule matches the certificate.
  static void authenticate(Session session, Certificate certificate) {
    String subject = certificate.subject();
    Principal named = session.listenerContext().security().principalRules().principal(certificate);
    if (named == null) {
      String reason = PrincipalRules.refusal(subject);
      session
          .audit()
          .loginFailed(session.who(Principal.user(subject).toString(), ""), "SSL", reason);
      session.close(reason);
    } else {
      session.identify(named);
      session.audit().loggedIn(session.who(named.toString(), ""), "SSL");
    }
  }

  /// Closes the session once its certificate has expired.
  static void review(Session session) {
    if (session.login() == null
        && session.connection != null
        && session.connection.peerCertificate() instanceof Certificate certificate
        && certificate.expiresAtMs() < session.listenerContext().loop().wallMs()) {
      session.refuse("its certificate has expired");
    }
  }
}
