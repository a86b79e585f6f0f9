package barnabas.auth;

import java.util.function.Consumer;

/// The client side of one SASL exchange. Owned by the connection's loop.
@SuppressWarnings("ArrayRecordComponent") // Tokens are handed on, never compared or printed.
public interface ClientExchange {

  /// Called first with no bytes, then with the server's answer to each [Send], even if it is empty.
  ///
  /// @param then called once, on the loop, possibly before this returns
  void evaluate(byte[] challenge, Consumer<Step> then);

  /// The client's next step.
  sealed interface Step {}

  /// Send this token to the server and wait for its response.
  record Send(byte[] token) implements Step {}

  /// Authentication has succeeded. Only the mechanism decides this, since the server may have to
  /// authenticate too.
  record Done() implements Step {}

  /// The client gives up.
  ///
  /// @param retriable whether the same credentials may succeed later
  record Failed(String reason, boolean retriable) implements Step {}
}
