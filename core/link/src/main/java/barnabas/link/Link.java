package barnabas.link;

import barnabas.wire.FrameReader;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.wire.Writer;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One connection between two nodes, for one [Service]. Owned by its loop.
///
/// Both ends may send. Messages arrive whole, once and in order, until the link closes; messages in
/// flight are then lost. A link does not detect a dead peer: its user must watch [#silentMs].
public final class Link {
  /// The read buffer between two messages.
  static final int INPUT_BYTES = 4 << 10;

  private static final int HANDSHAKE_BYTES_MAX = 4 << 10;

  /// The number of queued bytes above which the peer is considered stuck.
  private static final long QUEUED_BYTES_MAX = 256 << 20;

  /// The limit is at least this many times the longest message, since several huge batches may be
  /// sent at once.
  private static final long QUEUED_MESSAGES_MAX = 64;

  private final Links links;
  private final @Nullable Hello hello;
  private final FrameReader reader = new FrameReader(INPUT_BYTES, this::memory);
  private final Loop.Timer handshake;
  private LinkHandler handler;
  private @Nullable Connection connection;
  private @Nullable ConnectionHandler successor;
  private State state = State.HANDSHAKE;
  private int messageBytesMax = HANDSHAKE_BYTES_MAX;
  private int peerId;
  private short peerLevel;
  private long heardNanos;
  private long longestSentBytes;
  private boolean refused;
  private boolean rejected;

  /// @param hello the first message to send; null on the accepting side
  /// @param timeoutMs the time limit for opening
  Link(Links links, @Nullable Hello hello, long timeoutMs, LinkHandler handler) {
    this.links = links;
    this.hello = hello;
    this.handler = handler;
    this.peerId = hello == null ? Peer.ANY : hello.expectedNodeId();
    this.heardNanos = links.loop().nanos();
    this.handshake = links.loop().after(timeoutMs, () -> close("the handshake timed out"));
  }

  /// The node at the other end.
  public int peerId() {
    return peerId;
  }

  /// Whether messages can be sent.
  public boolean isOpen() {
    return state == State.OPEN;
  }

  /// Whether it closed because nothing listens at the peer's address: the process is dead.
  public boolean wasRefused() {
    return refused;
  }

  /// Whether a process answered at the peer's address, but TLS, authentication or the handshake
  /// failed.
  public boolean wasRejected() {
    return rejected;
  }

  /// The time since bytes were last received.
  public long silentMs() {
    return (links.loop().nanos() - heardNanos) / 1_000_000;
  }

  /// Bytes that wait to be sent.
  public long queuedBytes() {
    return connection == null ? 0 : connection.queuedBytes();
  }

  /// Sends a message, or drops it if the link is not open. Its payloads are not copied, and are
  /// released in either case.
  public void send(Consumer<Writer> message) {
    links.loop().requireCurrent();
    List<Payload> frame = Frames.of(message);
    if (isOpen() && connection != null) {
      long bytes = 0;
      for (Payload piece : frame) {
        bytes += piece.size();
      }
      longestSentBytes = Math.max(longestSentBytes, bytes);
      connection.send(frame);
    } else {
      frame.forEach(Payload::release);
    }
  }

  /// Closes at once, unless it is closed.
  public void close(String reason) {
    links.loop().requireCurrent();
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    handshake.cancel();
    links.forget(this);
    if (connection != null) {
      connection.close(reason);
    }
    handler.closed(this, reason);
  }

  /// Ends the link without an event, and gives its connection to a handler of another protocol. To
  /// be called from [LinkHandler#opened], when no message is in flight.
  public void handOver(ConnectionHandler next) {
    Invariant.check(isOpen(), "only an open link is handed over", peerId);
    state = State.CLOSED;
    links.forget(this);
    successor = next;
    next.opened(Objects.requireNonNull(connection));
  }

  short peerLevel() {
    return peerLevel;
  }

  ConnectionHandler socket() {
    return new Socket(false);
  }

  /// Replaces [#socket] for a link that sends nothing: see [Links#probe].
  ConnectionHandler muteSocket() {
    return new Socket(true);
  }

  private @Nullable ByteBuffer memory(int bytes) {
    return isOpen() ? handler.memory(bytes) : null;
  }

  private void say(Handshake step) {
    Objects.requireNonNull(connection).send(Frames.ofHandshake(step));
  }

  private void shake(Handshake step) {
    if (hello == null && step instanceof Hello theirs) {
      greet(theirs);
    } else if (hello == null && step instanceof Login) {
      refuse("this listener does not use authentication; see listener.security.protocol.map");
    } else if (hello != null && step instanceof Welcome welcome) {
      welcomed(welcome, hello.service());
    } else if (hello != null && step instanceof Unwelcome unwelcome) {
      rejected = true;
      close(Links.printable(unwelcome.reason()));
    } else {
      throw Frames.noHandshake();
    }
  }

  private void greet(Hello theirs) {
    String refusal = links.refusal(theirs, remote());
    if (refusal == null) {
      handler = links.handler(theirs);
      say(links.welcome());
      open(theirs.nodeId(), theirs.level(), theirs.service());
    } else {
      refuse(refusal);
    }
  }

  /// Does not close, which would discard the queued reason. The peer or the handshake timer closes
  /// the connection.
  private void refuse(String reason) {
    state = State.UNWELCOME;
    say(Unwelcome.DEFAULT.withReason(reason));
  }

  private void welcomed(Welcome welcome, byte service) {
    String refusal = links.tooOld(welcome.nodeId(), welcome.level());
    if (refusal == null) {
      open(welcome.nodeId(), welcome.level(), service);
    } else {
      rejected = true;
      close(refusal);
    }
  }

  private void open(int nodeId, short level, byte service) {
    handshake.cancel();
    peerId = nodeId;
    peerLevel = level;
    messageBytesMax = Objects.requireNonNull(Service.of(service)).messageBytesMax(hello != null);
    state = State.OPEN;
    handler.opened(this);
  }

  private void take(ByteBuffer message) {
    switch (state) {
      case HANDSHAKE -> shake(Frames.readHandshake(message));
      case OPEN -> handler.received(this, message);
      case UNWELCOME, CLOSED -> close("the handshake was rejected");
    }
    if (queuedBytes() > Math.max(QUEUED_BYTES_MAX, QUEUED_MESSAGES_MAX * longestSentBytes)) {
      close("the peer sends requests but does not read the responses");
    }
  }

  private Network.Address remote() {
    return Objects.requireNonNull(connection).remote();
  }

  private enum State {
    HANDSHAKE,
    UNWELCOME,
    OPEN,
    CLOSED
  }

  /// Handles the events of the link's connection.
  private final class Socket implements ConnectionHandler {
    private final boolean mute;

    Socket(boolean mute) {
      this.mute = mute;
    }

    @Override
    public void opened(Connection opened) {
      connection = opened;
      if (state == State.CLOSED) {
        opened.close("the connection attempt was cancelled");
      } else if (mute) {
        handler.opened(Link.this);
      } else if (hello != null) {
        say(hello);
      }
    }

    @Override
    public ByteBuffer readBuffer() {
      return successor == null ? reader.readBuffer() : successor.readBuffer();
    }

    @Override
    public void received(int count) {
      if (successor != null) {
        successor.received(count);
        return;
      }
      heardNanos = links.loop().nanos();
      try {
        for (ByteBuffer message;
            state != State.CLOSED && (message = reader.next(messageBytesMax)) != null; ) {
          take(message);
        }
      } catch (MalformedMessageException e) {
        String reason = "the peer sent a malformed message: " + e.getMessage();
        links.warn(remote(), reason);
        rejected = state == State.HANDSHAKE;
        close(reason);
      }
    }

    @Override
    public void drained() {
      if (successor != null) {
        successor.drained();
      }
    }

    @Override
    public void closed(String reason) {
      closed(Disconnect.other(reason));
    }

    @Override
    public void closed(Disconnect reason) {
      if (successor != null) {
        successor.closed(reason);
        return;
      }
      refused = connection == null && reason.kind() == Disconnect.Kind.REFUSED;
      rejected |=
          state == State.HANDSHAKE
              && (reason.kind() == Disconnect.Kind.TLS_FAILED
                  || reason.kind() == Disconnect.Kind.AUTHENTICATION_FAILED);
      close(reason.message());
    }
  }
}
