package barnabas.broker;

import static java.util.Objects.requireNonNull;

import barnabas.auth.Bytes;
import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.broker.peer.ActFor;
import barnabas.broker.peer.ActForMember;
import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.session.ImpersonatedUser;
import barnabas.broker.session.ListenerContext;
import barnabas.broker.session.Session;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.Writer;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the first frame of a connection, which names a [ImpersonatedUser], and then continues as
/// that user's [Session]. Owned by the connection's loop.
final class ImpersonatedSession implements ConnectionHandler {
  private static final int FRAME_BYTES_MAX = 16 << 10;
  private static final long WAIT_MS_MAX = 5_000;

  private final ListenerContext context;
  private final byte[] secret;
  private final Loop.Timer deadline;

  /// Exactly as large as what is awaited, so that no byte of a request is read.
  private ByteBuffer input = ByteBuffer.allocate(Integer.BYTES);

  private boolean hasLength;
  private @Nullable Connection connection;
  private @Nullable Session session;

  /// @param secret empty if the peer has authenticated as a node
  ImpersonatedSession(ListenerContext context, byte[] secret) {
    this.context = context;
    this.secret = secret;
    deadline = context.loop().after(WAIT_MS_MAX, () -> close("it has named no user"));
  }

  static List<Payload> firstFrame(byte[] secret, ImpersonatedUser user) {
    var out = new Writer();
    int start = out.beginFrame();
    Principal principal = user.identity().principal();
    List<String> groups = user.identity().groups();
    Network.Address from = user.address();
    var bytes = ByteBuffer.wrap(secret);
    if (groups.isEmpty()) {
      new ActFor(bytes, principal.type(), principal.name(), from.host(), from.port()).write(out);
    } else {
      new ActForMember(bytes, principal.name(), groups, from.host(), from.port()).write(out);
    }
    out.endFrame(start);
    return out.payloads();
  }

  @Override
  public void opened(Connection opened) {
    connection = opened;
  }

  @Override
  public ByteBuffer readBuffer() {
    return session == null ? input : session.readBuffer();
  }

  @Override
  public void received(int count) {
    if (session != null) {
      session.received(count);
    } else if (!input.hasRemaining()) {
      try {
        take(input.flip());
      } catch (MalformedMessageException e) {
        close(String.valueOf(e.getMessage()));
      }
    }
  }

  @Override
  public void drained() {
    if (session != null) {
      session.drained();
    }
  }

  @Override
  public void closed(String reason) {
    deadline.cancel();
    if (session != null) {
      session.closed(reason);
    }
  }

  private void take(ByteBuffer bytes) {
    if (!hasLength) {
      int length = bytes.getInt();
      if (length < 1 || length > FRAME_BYTES_MAX) {
        throw new MalformedMessageException("a first frame of " + length + " bytes");
      }
      hasLength = true;
      input = ByteBuffer.allocate(length);
    } else if (named(BrokerMessage.read(new Reader(bytes))) instanceof ImpersonatedUser user) {
      deadline.cancel();
      session = Session.onBehalfOf(user, context);
      session.opened(requireNonNull(connection));
    } else {
      close("it is not this node's console");
    }
  }

  /// Null for another message, or a wrong secret.
  private @Nullable ImpersonatedUser named(BrokerMessage first) {
    if (first instanceof ActFor user && isSecret(user.secret())) {
      return new ImpersonatedUser(
          UserIdentity.withoutGroups(new Principal(user.principalType(), user.principalName())),
          new Network.Address(user.host(), user.port()));
    }
    if (first instanceof ActForMember member && isSecret(member.secret())) {
      return new ImpersonatedUser(
          new UserIdentity(Principal.user(member.user()), member.groups()),
          new Network.Address(member.host(), member.port()));
    }
    return null;
  }

  private boolean isSecret(ByteBuffer given) {
    return MessageDigest.isEqual(secret, Bytes.copy(given));
  }

  private void close(String reason) {
    if (connection != null) {
      connection.close(reason);
    }
  }
}
