package barnabas.broker.session;

import barnabas.world.Meter;
import java.util.function.Consumer;

/// The loops among which a listener's connections may move, as one of them sees them.
///
/// @param own the number of this loop
/// @param load of this loop, shared by its listeners
/// @param moves counts the connections that arrive
public record ListenerLoops(int own, int count, LoopLoad load, Meter.Counter moves, Sender sender) {

  /// Sends messages to the same listener on another loop.
  public interface Sender {
    /// Runs `task` on that loop once its metadata is at least as new as this loop's, so that a
    /// client that moves never sees older topics or permissions.
    void send(int loop, Consumer<ListenerContext> task);
  }
}
