package barnabas.sockets;

import barnabas.world.Network;

/// The way from an accepted socket to a connection.
public interface Opening {

  /// Called on the socket's loop.
  ///
  /// @param acceptor makes the handler
  void begin(NewSocket socket, Network.Acceptor acceptor);
}
