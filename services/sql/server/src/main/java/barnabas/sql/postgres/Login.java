package barnabas.sql.postgres;

import barnabas.security.tls.CertificateNames;
import barnabas.security.tls.TlsContext;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Caller;
import barnabas.world.Certificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;

/// The result of a connection's startup phase: an authenticated session or a cancel request.
sealed interface Login {
  int VERSION = 3 << 16;
  int CANCEL_REQUEST = 80_877_102;
  int SSL_REQUEST = 80_877_103;
  int GSS_REQUEST = 80_877_104;
  int STARTUP_BYTES_MAX = 10_000;

  /// Large enough for a token in place of a password.
  int PASSWORD_BYTES_MAX = 16 << 10;

  /// @throws PostgresError which ends the connection
  static Login read(PostgresConnection wire, Authenticator gate) throws IOException {
    TlsContext tls = gate.tls();
    boolean askedForTls = false;
    boolean askedForGss = false;
    while (true) {
      PostgresConnection.Body body = wire.body(STARTUP_BYTES_MAX);
      int code = body.integer();
      if (code == CANCEL_REQUEST) {
        // Most clients send it without TLS, whatever the session has.
        return new Key(body.integer(), body.integer());
      } else if (code == GSS_REQUEST && !askedForGss) {
        askedForGss = true;
        wire.replies().letter('N');
      } else if (code == SSL_REQUEST && !askedForTls) {
        askedForTls = true;
        if (tls == null) {
          wire.replies().letter('N');
        } else {
          wire.secure(tls);
        }
      } else if (code >>> 16 != VERSION >>> 16) {
        throw new PostgresError(
            PostgresError.UNSUPPORTED,
            "The protocol %d.%d is not supported, only 3.0.".formatted(code >>> 16, code & 0xffff));
      } else if (tls != null && !askedForTls) {
        throw new PostgresError(
            "28000", "This server needs TLS.", "Connect with sslmode=verify-full.");
      } else {
        return admit(wire, gate, options(wire, code, body));
      }
    }
  }

  private static Map<String, String> options(
      PostgresConnection wire, int version, PostgresConnection.Body body) throws IOException {
    Map<String, String> options = new TreeMap<>();
    for (String name = body.string(); !name.isEmpty(); name = body.string()) {
      options.put(name, body.string());
    }
    List<String> extensions =
        options.keySet().stream().filter(name -> name.startsWith("_pq_.")).toList();
    if (version != VERSION || !extensions.isEmpty()) {
      wire.replies().negotiate(VERSION, extensions);
      extensions.forEach(options::remove);
    }
    return options;
  }

  private static Admitted admit(
      PostgresConnection wire, Authenticator gate, Map<String, String> options) throws IOException {
    String user = options.getOrDefault("user", "");
    if (user.isEmpty()) {
      throw new PostgresError("28000", "The startup message names no user.");
    }
    var from = (InetSocketAddress) wire.socket().getRemoteSocketAddress();
    Caller certified =
        gate.needsLogin()
                && wire.socket() instanceof SSLSocket secure
                && CertificateNames.ofPeer(secure.getSession()) instanceof Certificate certificate
            ? gate.login(from, certificate)
            : null;
    // As in PostgreSQL, the user is the certificate's common name. Another needs a password.
    if (certified != null
        && certified.principal().matches("User:(.*,)?(CN=)?" + Pattern.quote(user) + "(,.*)?")) {
      return new Admitted(certified, user, options);
    }
    String password = "";
    if (gate.needsLogin()) {
      wire.replies().askForPassword();
      wire.flush();
      if (wire.type() != 'p') {
        throw new PostgresError(PostgresError.PROTOCOL, "A password was expected.");
      }
      password = wire.body(PASSWORD_BYTES_MAX).string();
    }
    Caller caller = gate.login(from, user, password);
    if (caller == null) {
      // PostgreSQL's exact text, which some clients look for.
      throw new PostgresError("28P01", "password authentication failed for user \"" + user + "\"");
    }
    return new Admitted(caller, user, options);
  }

  /// The key that identifies a session in a CancelRequest.
  record Key(int process, int secret) implements Login {}

  /// An authenticated session.
  ///
  /// @param options the options of the startup message
  record Admitted(Caller caller, String user, Map<String, String> options) implements Login {}
}
