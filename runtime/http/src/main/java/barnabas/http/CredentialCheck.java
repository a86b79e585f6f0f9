package barnabas.http;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Has the broker check credentials, and waits for the result. Thread-safe.
public interface CredentialCheck<U> {
  /// Throws its API's refusal if the broker can't decide now.
  ///
  /// @param audited whether a success is audited; a failure always is
  /// @return null if the credentials are wrong
  @Nullable U login(InetSocketAddress from, Credentials given, boolean audited);
}
