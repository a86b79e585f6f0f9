package barnabas.sockets;

import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// TCP. Shared by all loops; has no state of its own but the count of connections.
public final class HostNetwork implements Network {

  /// The send buffer that the system chooses.
  public static final int SYSTEM_BUFFER = -1;

  /// Where the system chooses, it lets megabytes of a fetch lie between the page cache and the
  /// client, and that costs twice the CPU: measured per GB sent in pieces of 1 MiB, 0.34 s; with
  /// 100 KiB 0.17, with 256 to 400 KiB 0.15 to 0.16, with 1 MiB as the system.
  public static final int SEND_BUFFER_BYTES = 256 << 10;

  /// Where `socket.send.buffer.bytes` does not say: [#SEND_BUFFER_BYTES], and less for each of many
  /// connections. What all sockets of a machine may hold is bounded (`tcp_mem`; a tenth of the
  /// memory or less), and at that bound all of them suffer: 5,000 clients that did not read held
  /// 1.9 GB of 24.
  public static final int SHARED_BUFFERS = 0;

  private static final long SHARED_BUFFERS_BYTES = 256L << 20;
  private static final int SEND_BUFFER_BYTES_MIN = 16 << 10;
  private static final int BACKLOG = 1024;
  private static final int IPV4_BYTES = 4;

  private final ConnectionCount count;
  private final ConnectionCount reserve;
  private final int sendBufferBytes;
  private final Meter meter;

  /// @param sendBufferBytes of each connection that is accepted, or [#SYSTEM_BUFFER], or
  ///   [#SHARED_BUFFERS]
  public HostNetwork(ConnectionLimits limits, int sendBufferBytes, Meter meter) {
    this.count = new ConnectionCount(limits);
    this.reserve = new ConnectionCount(limits.ofReserve());
    this.sendBufferBytes = sendBufferBytes;
    this.meter = meter;
  }

  /// Takes other limits from now on. Connections that are beyond them stay. Callable anywhere.
  public void limit(ConnectionLimits limits) {
    count.limit(limits);
  }

  @Override
  public void listen(
      Loop owner, Address address, List<Loop> loops, Acceptor acceptor, Outcome<Listener> outcome) {
    Opening plain = (socket, taker) -> socket.openPlain(taker.accepted(socket.loop()));
    listen(owner, address, loops, acceptor, plain, outcome);
  }

  /// Listens, and leaves it to `opening` to make connections of the sockets.
  public void listen(
      Loop owner,
      Address address,
      List<Loop> loops,
      Acceptor acceptor,
      Opening opening,
      Outcome<Listener> outcome) {
    HostListener listener;
    try {
      listener = bind(address, loops, acceptor, opening);
    } catch (IOException e) {
      owner.post(() -> outcome.failed(e));
      return;
    }
    listener.start(() -> owner.post(() -> outcome.done(listener)));
  }

  /// Says that an address can be listened at now, which a start wants to know before it touches
  /// anything. Listens at no time: a client that waits for the server would be let in and thrown
  /// out.
  ///
  /// @throws IOException in words for the user if not
  public static void checkFree(Address address) throws IOException {
    try (var channel = SocketChannel.open()) {
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.bind(socketAddress(address));
    } catch (IOException e) {
      throw cannotListen(address, e);
    }
  }

  private static void bind(ServerSocketChannel channel, Address address) throws IOException {
    channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    channel.bind(socketAddress(address), BACKLOG);
  }

  private static IOException cannotListen(Address address, IOException cause) {
    return new IOException("cannot listen at " + address + ": " + cause.getMessage(), cause);
  }

  private HostListener bind(Address address, List<Loop> loops, Acceptor acceptor, Opening opening)
      throws IOException {
    var channel = ServerSocketChannel.open();
    try {
      channel.configureBlocking(false);
      bind(channel, address);
      return new HostListener(
          channel,
          address.host(),
          hostLoops(loops),
          acceptor,
          opening,
          count,
          reserve,
          sendBufferBytes,
          meter);
    } catch (IOException e) {
      channel.close();
      throw cannotListen(address, e);
    }
  }

  private static List<HostLoop> hostLoops(List<Loop> loops) {
    return loops.stream().map(HostLoop.class::cast).toList();
  }

  @Override
  public void connect(Loop loop, Address address, ConnectionHandler handler) {
    connect(loop, address, socket -> socket.openPlain(handler), handler::closed);
  }

  /// Connects a socket. Either `connected` gets it or `failed` the reason, on `loop`.
  public void connect(
      Loop loop, Address address, Consumer<NewSocket> connected, Consumer<Disconnect> failed) {
    var hostLoop = (HostLoop) loop;
    InetAddress literal = literal(address.host());
    if (literal != null) {
      Connecting.begin(hostLoop, List.of(literal), address.port(), connected, failed);
      return;
    }
    // Looking up a name may block for seconds.
    Thread.ofVirtual()
        .name("lookup " + address.host())
        .start(
            () -> {
              InetAddress[] found;
              try {
                found = InetAddress.getAllByName(address.host());
              } catch (UnknownHostException _) {
                loop.post(() -> failed.accept(Disconnect.other("unknown host " + address.host())));
                return;
              }
              Connecting.begin(hostLoop, List.of(found), address.port(), connected, failed);
            });
  }

  /// Settings of every socket.
  static void prepare(SocketChannel channel) throws IOException {
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  /// The send buffer of the newest of so many connections.
  static int sendBufferBytes(int configured, int connections) {
    return configured != SHARED_BUFFERS
        ? configured
        : Math.clamp(
            SHARED_BUFFERS_BYTES / Math.max(1, connections),
            SEND_BUFFER_BYTES_MIN,
            SEND_BUFFER_BYTES);
  }

  /// Looks a host up if it is a name.
  public static InetSocketAddress socketAddress(Address address) throws IOException {
    if (address.host().isEmpty()) {
      return new InetSocketAddress(address.port());
    }
    InetAddress literal = literal(address.host());
    return new InetSocketAddress(
        literal != null ? literal : InetAddress.getByName(address.host()), address.port());
  }

  /// The address that a text says in numbers, or null for a name, which has to be looked up. What
  /// does this in the JDK, `InetAddress.ofLiteral`, came after the Java 21 that clients may have.
  public static @Nullable InetAddress literal(String host) {
    try {
      if (host.indexOf(':') >= 0) {
        // The JDK looks up no name with a colon.
        return InetAddress.getByName(host);
      }
      byte[] numbers = numbers(host.split("\\.", -1));
      return numbers == null ? null : InetAddress.getByAddress(numbers);
    } catch (UnknownHostException _) {
      return null;
    }
  }

  /// The bytes of an address of IPv4, or null if that is none.
  private static byte @Nullable [] numbers(String[] parts) {
    byte[] numbers = new byte[IPV4_BYTES];
    if (parts.length != numbers.length) {
      return null;
    }
    for (int i = 0; i < numbers.length; i++) {
      String part = parts[i];
      if (part.isEmpty()
          || part.length() > 3
          || !part.chars().allMatch(c -> c >= '0' && c <= '9')) {
        return null;
      }
      int number = Integer.parseInt(part);
      if (number > 255) {
        return null;
      }
      numbers[i] = (byte) number;
    }
    return numbers;
  }
}
