package barnabas.sockets;

import barnabas.world.Disconnect;
import java.io.IOException;

/// Thrown by a [Transport] that has classified its failure, to close the connection for that
/// reason.
public final class DisconnectException extends IOException {
  private static final long serialVersionUID = 1L;

  private final Disconnect.Kind kind;

  public DisconnectException(Disconnect reason, Throwable cause) {
    super(reason.message(), cause);
    this.kind = reason.kind();
  }

  Disconnect reason() {
    return new Disconnect(kind, String.valueOf(getMessage()));
  }
}
