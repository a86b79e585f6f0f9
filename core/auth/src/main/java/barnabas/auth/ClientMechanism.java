package barnabas.auth;

import barnabas.world.Loop;
import barnabas.world.Randomness;
import barnabas.world.Work;

/// The client's end of a SASL mechanism, with its credentials. Shared by all loops.
public interface ClientMechanism {

  /// Such as `SCRAM-SHA-256`.
  String name();

  /// Begins one login. Called on its loop, and so does nothing that takes time.
  ClientExchange begin(Context context);

  /// What one login works with.
  ///
  /// @param randomness fit for nonces
  /// @param host the server's name, as it was dialled
  record Context(Loop loop, Work work, Randomness randomness, String host) {}
}
