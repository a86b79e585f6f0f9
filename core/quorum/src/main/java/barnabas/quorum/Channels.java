package barnabas.quorum;

import barnabas.link.Dialer;
import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// The quorum's links: those that others have dialled, and one to each address at which a voter may
/// listen. Owned by the quorum's loop.
///
/// Every node keeps a link to every voter. So nobody has to dial during an election, and a new
/// leader reaches at once even the observers, which have no listener.
final class Channels implements LinkHandler {
  private final Links links;
  private final Channel.Listener listener;
  private final Map<Link, Channel> open = new LinkedHashMap<>();
  private final Map<Network.Address, Dial> dials = new LinkedHashMap<>();
  private boolean closed;

  Channels(Links links, Channel.Listener listener) {
    this.links = links;
    this.listener = listener;
  }

  List<Channel> all() {
    return List.copyOf(open.values());
  }

  boolean isEmpty() {
    return open.isEmpty() && dials.isEmpty();
  }

  /// Keeps dialling these and no others. Of two with one address, the first counts.
  void dial(List<Peer> peers) {
    Map<Network.Address, Peer> wanted = new LinkedHashMap<>();
    peers.forEach(peer -> wanted.putIfAbsent(peer.address(), peer));
    for (Dial dial : List.copyOf(dials.values())) {
      Peer peer = dial.dialer.peer();
      if (!peer.equals(wanted.get(peer.address()))) {
        dials.remove(peer.address());
        dial.dialer.close();
        closed(dial.dialer.link(), "no longer needed");
      }
    }
    for (Peer peer : wanted.values()) {
      if (!closed && !dials.containsKey(peer.address())) {
        dials.put(peer.address(), new Dial(peer));
      }
    }
  }

  /// What the nodes that were dialled have said, by their addresses.
  Map<Network.Address, Introduction> answers() {
    Map<Network.Address, Introduction> answers = new LinkedHashMap<>();
    dials.forEach(
        (address, dial) -> {
          Channel channel = open.get(dial.dialer.link());
          if (channel != null && channel.isGreeted()) {
            answers.put(address, channel.peer());
          }
        });
    return answers;
  }

  /// Who has answered at an address of [#answers].
  Peer peerAt(Network.Address address) {
    Dial dial = Objects.requireNonNull(dials.get(address));
    return new Peer(dial.nodeId, address, dial.dialer.peer().listener());
  }

  /// Whether each address has answered or has failed to.
  boolean allWereTried() {
    return missing().stream().allMatch(Missing::failed);
  }

  /// The addresses that are dialled and are not in [#answers].
  List<Missing> missing() {
    Set<Network.Address> answered = answers().keySet();
    return dials.entrySet().stream()
        .filter(each -> !answered.contains(each.getKey()))
        .map(each -> new Missing(each.getKey(), each.getValue().failed, each.getValue().rejection))
        .toList();
  }

  void close() {
    closed = true;
    dial(List.of());
    all().forEach(channel -> channel.close("the quorum is closed"));
  }

  /// Another node has dialled, so it is back if it was away.
  @Override
  public void opened(Link link) {
    for (Dial dial : List.copyOf(dials.values())) {
      if (dial.nodeId == link.peerId()) {
        dial.dialer.hurry();
      }
    }
    add(link, false);
  }

  @Override
  public void received(Link link, ByteBuffer message) {
    Objects.requireNonNull(open.get(link)).received(message);
  }

  @Override
  public void closed(Link link, String reason) {
    Channel channel = open.remove(link);
    if (channel != null) {
      listener.closed(channel);
    }
  }

  private void add(Link link, boolean dialled) {
    if (closed) {
      link.close("the quorum is closed");
      return;
    }
    Channel channel = new Channel(link, dialled, listener);
    open.put(link, channel);
    listener.opened(channel);
  }

  /// An address without an answer.
  ///
  /// @param failed whether an attempt has ended
  /// @param rejection why TLS, the login or the handshake failed there; empty if the last node that
  ///   was reached there accepted the link, or none was reached
  record Missing(Network.Address address, boolean failed, String rejection) {}

  /// The attempts to reach one address.
  private final class Dial implements LinkHandler {
    private final Dialer dialer;

    /// Who is expected there, or has answered last.
    private int nodeId;

    private boolean failed;
    private String rejection = "";

    Dial(Peer peer) {
      nodeId = peer.nodeId();
      dialer = new Dialer(links, peer, Service.QUORUM, this);
    }

    @Override
    public void opened(Link link) {
      nodeId = link.peerId();
      rejection = "";
      add(link, true);
    }

    @Override
    public void received(Link link, ByteBuffer message) {
      Channels.this.received(link, message);
    }

    @Override
    public void closed(Link link, String reason) {
      failed = true;
      if (link.wasRejected()) {
        rejection = reason;
      }
      if (open.containsKey(link)) {
        Channels.this.closed(link, reason);
      } else {
        listener.unreached(link.wasRefused() ? nodeId : Peer.ANY);
      }
    }
  }
}
