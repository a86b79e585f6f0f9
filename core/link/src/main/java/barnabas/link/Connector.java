package barnabas.link;

import barnabas.auth.ClientMechanism;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.util.Map;
import java.util.Objects;

/// Connects to other nodes with the TLS and the login that their listeners need. A value.
///
/// @param byListener how listeners are dialled, by their names
/// @param usual the listener that is assumed where a peer's is not known, or is not in the map
/// @param randomness fit for nonces
public record Connector(
    Map<String, Dialling> byListener, String usual, Work work, Randomness randomness) {

  boolean isUsual(String listener) {
    return listener.equals(usual) || !byListener.containsKey(listener);
  }

  Dialling dialling(String listener) {
    return byListener.getOrDefault(isUsual(listener) ? usual : listener, Dialling.PLAIN);
  }

  /// For a listener that is not plain. The handler hears `opened` after the login.
  void connect(Loop loop, Network tcp, Peer peer, ConnectionHandler handler) {
    Dialling dialling = dialling(peer.listener());
    var context = new ClientMechanism.Context(loop, work, randomness, peer.address().host());
    Objects.requireNonNullElse(dialling.tls(), tcp)
        .connect(loop, peer.address(), new DialledLogin(dialling.login(), context, handler));
  }
}
