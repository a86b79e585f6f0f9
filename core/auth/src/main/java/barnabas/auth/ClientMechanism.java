package barnabas.auth;

import barnabas.world.Loop;
import barnabas.world.Randomness;
import barnabas.world.Work;

/// The client side of a SASL mechanism, with its credentials. Shared by all loops.
public interface ClientMechanism {

  /// Such as `SCRAM-SHA-256`.
  String name();

  /// Starts an exchange. Called on a loop, so it must not block.
  ClientExchange begin(Context context);

  /// The dependencies of one exchange.
  ///
  /// @param randomness secure enough for nonces
  /// @param host the server's name, as the client used it to connect
  record Context(Loop loop, Work work, Randomness randomness, String host) {}
}
