package barnabas.sql.rest;

import barnabas.http.Admission;
import barnabas.http.Credentials;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Caller;
import barnabas.world.Certificate;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Authenticates the senders of REST requests. Callable on any thread.
record RestUsers(Authenticator gate) implements Admission.Users<Caller> {
  @Override
  public boolean needsLogin() {
    return gate.needsLogin();
  }

  @Override
  public @Nullable Caller login(InetSocketAddress from, Credentials given, boolean audited) {
    if (given.certificate() instanceof Certificate certificate) {
      return gate.login(from, certificate);
    }
    String password = given.password().reveal();
    // npm's ksqldb-client appends a space to every password.
    Caller caller =
        password.endsWith(" ")
            ? gate.login(from, given.user(), password.substring(0, password.length() - 1))
            : null;
    return caller != null ? caller : gate.login(from, given.user(), password);
  }
}
