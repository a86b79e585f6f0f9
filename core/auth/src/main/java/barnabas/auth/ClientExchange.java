package barnabas.auth;

import java.util.function.Consumer;

/// The client's end of one login. Owned by the connection's loop.
@SuppressWarnings("ArrayRecordComponent") // Tokens are handed on, never compared or printed.
public interface ClientExchange {

  /// Called first with no bytes, then with the server's answer to each [Send], be it empty.
  ///
  /// @param then called once, on the loop, possibly before this returns
  void evaluate(byte[] challenge, Consumer<Step> then);

  /// What the client does next.
  sealed interface Step {}

  /// The server gets this token, and answers it.
  record Send(byte[] token) implements Step {}

  /// The login has succeeded. Only this says so: a server may have to prove itself too.
  record Done() implements Step {}

  /// The client gives up.
  ///
  /// @param retriable whether the same credentials may succeed later
  record Failed(String reason, boolean retriable) implements Step {}
}
