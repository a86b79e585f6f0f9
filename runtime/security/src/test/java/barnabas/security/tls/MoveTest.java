package barnabas.security.tls;

import static barnabas.security.tls.Certificates.BROKER;
import static barnabas.security.tls.Certificates.ROOT;
import static barnabas.security.tls.Certificates.being;
import static barnabas.security.tls.Certificates.trusting;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sockets.ConnectionLimits;
import barnabas.sockets.HostLoop;
import barnabas.sockets.HostNetwork;
import barnabas.wire.Payload;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that real connections, with and without TLS, move between two loops.
@Timeout(60)
class MoveTest {
  private final Queue<Throwable> escaped = new ConcurrentLinkedQueue<>();
  private final HostLoop first = loop("first");
  private final HostLoop second = loop("second");
  private final BlockingQueue<String> closed = new LinkedBlockingQueue<>();
  private final AtomicInteger moves = new AtomicInteger();

  /// The second half of each move; run at once unless a test replaces this.
  private volatile Executor arrivals = Runnable::run;

  private int port;

  @AfterEach
  void stop() {
    first.stop();
    second.stop();
    assertThat(escaped).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bytesPassUnchangedThroughMovesInTheMiddleOfRecords(boolean tls) throws Exception {
    listen(tls);
    byte[] sent = new byte[50_000];
    new Random(1).nextBytes(sent);

    try (Socket socket = connect()) {
      Socket client = tls ? secured(socket) : socket;
      client.getOutputStream().write(sent);

      assertThat(client.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
      assertThat(moves).hasValueGreaterThan(10);
      assertThat(closed).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCloseBetweenTwoLoopsIsNoticedOnceAndFreesTheConnectionsSlot(boolean tls) throws Exception {
    listen(tls);
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    arrivals = held::add;
    Runnable arrival;
    try (Socket socket = connect()) {
      Socket client = tls ? secured(socket) : socket;
      Rig.assertEchoes(client);
      arrival = held.take();
    }

    arrival.run();

    assertThat(closed.take()).isIn("end of stream", "reset by peer");
    try (Socket next = connect()) {
      Rig.assertEchoes(tls ? secured(next) : next);
      assertThat(closed).isEmpty();
      held.take().run();
    }
  }

  private HostLoop loop(String name) {
    return HostLoop.selecting(name, Meter.NONE, () -> 0, (_, bug) -> escaped.add(bug));
  }

  /// With space for one connection.
  private void listen(boolean tls) throws Exception {
    var tcp = new HostNetwork(new ConnectionLimits(1, 1), HostNetwork.SYSTEM_BUFFER, Meter.NONE);
    Network network =
        tls ? new TlsNetwork(tcp, TlsContext.forServer("SSL", being(BROKER)), Meter.NONE) : tcp;
    var bound = new CompletableFuture<Network.Listener>();
    network.listen(
        first,
        new Network.Address(Rig.HOST, 0),
        List.of(first),
        MovingEcho::new,
        Outcome.of(bound::complete, bound::completeExceptionally));
    port = bound.get().address().port();
  }

  private Socket connect() throws IOException {
    var socket = new Socket(Rig.HOST, port);
    socket.setSoTimeout(30_000);
    return socket;
  }

  private Socket secured(Socket plain) throws IOException {
    TlsContext client = TlsContext.forClient("client", trusting(ROOT));
    return client.sslContext().getSocketFactory().createSocket(plain, Rig.HOST, port, true);
  }

  /// Echoes one read, and then moves the connection to the other loop.
  private final class MovingEcho implements ConnectionHandler {
    private final Loop loop;
    private final ByteBuffer buffer = ByteBuffer.allocate(777);
    private Connection connection;

    MovingEcho(Loop loop) {
      this.loop = loop;
    }

    @Override
    public void opened(Connection opened) {
      connection = opened;
    }

    @Override
    public ByteBuffer readBuffer() {
      loop.requireCurrent();
      return buffer;
    }

    @Override
    public void received(int count) {
      connection.pauseReading();
      connection.send(List.of(Payload.of(buffer.flip())));
      assertThat(connection.detach()).as("a connection with unsent bytes").isNull();
      loop.post(this::move);
    }

    private void move() {
      Connection.Detached detached = connection.detach();
      if (detached == null) {
        loop.post(this::move);
        return;
      }
      moves.incrementAndGet();
      Loop other = loop == first ? second : first;
      arrivals.execute(() -> other.post(() -> detached.attach(other, new MovingEcho(other))));
    }

    @Override
    public void drained() {}

    @Override
    public void closed(String reason) {
      closed.add(reason);
    }
  }
}
