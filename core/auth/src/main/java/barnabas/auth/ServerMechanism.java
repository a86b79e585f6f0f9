package barnabas.auth;

import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The server side of a SASL mechanism, with its settings. Shared by all loops.
public interface ServerMechanism {

  /// Such as `SCRAM-SHA-256`.
  String name();

  /// Starts an exchange. Called on a loop, so it must not block.
  ServerExchange begin(Context context);

  /// The dependencies of one exchange. Used only on its loop.
  interface Context {
    Loop loop();

    /// Secure enough for nonces.
    Randomness randomness();

    /// The current SCRAM users.
    ScramUsers users();

    /// Null where delegation tokens are not accepted.
    default @Nullable TokenKey tokenKey() {
      return null;
    }

    /// Computes a step off the loop, and delivers it on the loop. If the queue is full, the step is
    /// [ServerExchange.Unavailable]. If the connection closes first, nothing is delivered.
    ///
    /// @param check must not throw or wait for the network
    void check(Supplier<ServerExchange.Step> check, Consumer<ServerExchange.Step> then);
  }
}
