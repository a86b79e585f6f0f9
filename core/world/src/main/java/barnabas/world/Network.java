package barnabas.world;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Listens for and opens connections. A connection belongs to one loop at a time: see
/// [Connection#detach].
public interface Network {

  /// Listens at an address and spreads the accepted connections over `loops` in turn.
  ///
  /// @param acceptor called on the connection's loop
  /// @param outcome the listener with its true address (port 0 asks for a free one), or the reason
  ///   why not; delivered on `owner`
  void listen(
      Loop owner, Address address, List<Loop> loops, Acceptor acceptor, Outcome<Listener> outcome);

  /// Opens a connection that will belong to `loop`. Its handler gets `opened`, or `closed` on
  /// failure.
  void connect(Loop loop, Address address, ConnectionHandler handler);

  /// A host name or address literal, and a port.
  record Address(String host, int port) {
    @Override
    public String toString() {
      return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
  }

  /// Creates the handler for an accepted connection.
  interface Acceptor {
    /// Called on `loop`, which the new connection belongs to. With TLS, after the handshake.
    ConnectionHandler accepted(Loop loop);

    /// Called on `loop` in place of [#accepted], if a TLS handshake was begun and has failed.
    default void handshakeFailed(Loop loop, Address remote, String reason) {}

    /// The listener's name, by which it may have a limit of connections; empty if it has none.
    default String listenerName() {
      return "";
    }

    /// The acceptor for connections above the client limits, which keeps only those from other
    /// nodes. Null if they are closed immediately. Callable on any thread.
    default @Nullable Acceptor beyondLimits() {
      return null;
    }
  }

  /// A listening socket.
  interface Listener {
    /// The address with its real port.
    Address address();

    /// Stops accepting. Connections stay.
    void close();
  }
}
