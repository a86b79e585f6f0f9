package barnabas.auth;

import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The server's end of a SASL mechanism, with its settings. Shared by all loops.
public interface ServerMechanism {

  /// Such as `SCRAM-SHA-256`.
  String name();

  /// Begins one login. Called on its loop, and so does nothing that takes time.
  ServerExchange begin(Context context);

  /// What one login works with. Used on its loop only.
  interface Context {
    Loop loop();

    /// Fit for nonces.
    Randomness randomness();

    /// The SCRAM users as they are now.
    ScramUsers users();

    /// Computes a step off the loop, and delivers it on the loop. If too many wait for that, the
    /// step is [ServerExchange.Unavailable]. If the connection goes first, nothing is delivered.
    ///
    /// @param check throws nothing, and doesn't wait for the network
    void check(Supplier<ServerExchange.Step> check, Consumer<ServerExchange.Step> then);
  }
}
