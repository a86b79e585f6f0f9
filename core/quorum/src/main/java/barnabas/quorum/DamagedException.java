package barnabas.quorum;

import barnabas.wire.MalformedMessageException;
import java.io.IOException;

/// Thrown when the stored metadata is inconsistent or was not written by this node, so that
/// starting from it could lose or fabricate metadata. The message is one line for the operator.
public final class DamagedException extends IOException {
  private static final long serialVersionUID = 1;

  DamagedException(String message) {
    super(message);
  }

  /// For bytes that cannot be decoded although their checksum matches.
  DamagedException(String path, MalformedMessageException cause) {
    super("%s: %s, which this release can't read".formatted(path, cause.getMessage()), cause);
  }
}
