package barnabas.security.provider;

import barnabas.auth.ClientExchange.Failed;
import java.io.IOException;

/// A provider has said no, and will say so again until somebody changes credentials or settings.
/// Any other [IOException] is taken for an outage.
public final class DeniedException extends IOException {
  public DeniedException(String reason) {
    super(reason);
  }

  /// How a client's login ends after a denial or an outage.
  public static Failed failedBy(IOException cause) {
    return new Failed(String.valueOf(cause.getMessage()), !(cause instanceof DeniedException));
  }
}
