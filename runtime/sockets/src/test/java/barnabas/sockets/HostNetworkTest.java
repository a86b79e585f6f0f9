package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sim.ports.StubHandler;
import barnabas.wire.Payload;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the real network beyond its contract, against plain sockets.
class HostNetworkTest {

  private static final int PER_ADDRESS_MAX = 3;

  private final HostNetwork network =
      new HostNetwork(
          new ConnectionLimits(PER_ADDRESS_MAX, 100), HostNetwork.SYSTEM_BUFFER, Meter.NONE);
  private final HostLoop loop = loop("loop-0");
  private final HostLoop second = loop("loop-1");
  private int port;
  private final List<Echo> accepted = new ArrayList<>();

  /// Sends back what it hears.
  private static final class Echo extends StubHandler {
    private Loop loop;
    private String closedFor = "";

    Echo() {
      super(ByteBuffer.allocateDirect(1024));
    }

    @Override
    public void received(int count) {
      byte[] bytes = new byte[count];
      buffer.get(0, bytes);
      connection.send(List.of(Payload.of(ByteBuffer.wrap(bytes))));
    }

    @Override
    public void closed(String reason) {
      closedFor = reason;
    }
  }

  @BeforeEach
  void open() {
    var ports = new ArrayList<Integer>();
    network.listen(
        loop,
        new Network.Address("127.0.0.1", 0),
        List.of(loop, second),
        on -> {
          var echo = new Echo();
          echo.loop = on;
          loop.post(() -> accepted.add(echo));
          return echo;
        },
        Outcome.of(listener -> ports.add(listener.address().port()), _ -> {}));
    until(() -> !ports.isEmpty());
    port = ports.getFirst();
  }

  @AfterEach
  void close() {
    loop.stop();
    second.stop();
  }

  private static HostLoop loop(String name) {
    return HostLoop.selecting(name, Meter.NONE, (_, cause) -> cause.printStackTrace());
  }

  /// Waits until `condition`, looked at on the loop, holds.
  private void until(BooleanSupplier condition) {
    var held = new CompletableFuture<Boolean>();
    loop.post(
        new Runnable() {
          @Override
          public void run() {
            if (condition.getAsBoolean()) {
              held.complete(true);
            } else {
              loop.after(1, this);
            }
          }
        });
    assertThat(held).succeedsWithin(Duration.ofSeconds(60));
  }

  private static int echoed(Socket socket, int value) throws IOException {
    socket.getOutputStream().write(value);
    return socket.getInputStream().read();
  }

  @Test
  void aSocketForAStoppedLoopIsClosed() throws IOException {
    second.stop();

    try (var served = new Socket("127.0.0.1", port);
        var orphaned = new Socket("127.0.0.1", port)) {
      orphaned.setSoTimeout(60_000);

      assertThat(echoed(served, 1)).isEqualTo(1);
      assertThat(orphaned.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void aListenerOfAStoppedLoopReleasesItsPort() {
    var address = new Network.Address("127.0.0.1", port);
    loop.stop();

    network.listen(second, address, List.of(loop), _ -> new Echo(), Outcome.of(_ -> {}, _ -> {}));

    assertThatCode(() -> HostNetwork.checkFree(address)).doesNotThrowAnyException();
  }

  @Test
  void aCheckedPortTakesNoConnections() throws Exception {
    int free;
    try (var socket = new ServerSocket(0)) {
      free = socket.getLocalPort();
    }
    var checks =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 2_000; i++) {
                assertThatCode(() -> HostNetwork.checkFree(new Network.Address("127.0.0.1", free)))
                    .doesNotThrowAnyException();
              }
            });

    int taken = 0;
    while (!checks.isDone()) {
      taken += connects(free) ? 1 : 0;
    }

    checks.join();
    assertThat(taken).isZero();
  }

  @Test
  void aPortAtWhichSomebodyListensIsNotFree() {
    assertThatThrownBy(() -> HostNetwork.checkFree(new Network.Address("127.0.0.1", port)))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("cannot listen at 127.0.0.1:" + port);
  }

  private static boolean connects(int port) {
    try (var socket = new Socket()) {
      // From an address of its own, since a socket may come to connect to itself.
      socket.bind(new InetSocketAddress("127.0.0.2", 0));
      socket.connect(new InetSocketAddress("127.0.0.1", port));
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void connectionsAreSpreadOverTheLoops() throws IOException {
    try (var one = new Socket("127.0.0.1", port);
        var two = new Socket("127.0.0.1", port)) {
      assertThat(echoed(one, 1)).isEqualTo(1);
      assertThat(echoed(two, 2)).isEqualTo(2);

      until(() -> accepted.size() == 2);
      assertThat(accepted.stream().map(echo -> echo.loop.name()).sorted().toList())
          .containsExactly("loop-0", "loop-1");
    }
  }

  @Test
  void connectionsBeyondTheLimitOfAnAddressAreClosedAndOthersServed() throws IOException {
    var sockets = new ArrayList<Socket>();
    for (int i = 0; i < PER_ADDRESS_MAX; i++) {
      sockets.add(new Socket("127.0.0.1", port));
      assertThat(echoed(sockets.getLast(), i)).isEqualTo(i);
    }

    try (var tooMany = new Socket("127.0.0.1", port)) {
      assertThat(closedByOther(tooMany)).isTrue();
      assertThat(echoed(sockets.getFirst(), 7)).isEqualTo(7);
    }
    for (Socket socket : sockets) {
      socket.close();
    }
    until(() -> accepted.stream().noneMatch(echo -> echo.closedFor.isEmpty()));
    try (var again = new Socket("127.0.0.1", port)) {
      assertThat(echoed(again, 9)).isEqualTo(9);
    }
  }

  @Test
  void aReserveBeyondTheLimitsIsForNodesAndHasItsOwnLimit() throws IOException {
    var full =
        new HostNetwork(
            new ConnectionLimits(0, Map.of(), 0, 2, Map.of()),
            HostNetwork.SYSTEM_BUFFER,
            Meter.NONE);
    var onlyNodes =
        new Network.Acceptor() {
          @Override
          public ConnectionHandler accepted(Loop on) {
            throw new AssertionError("there is no room for clients");
          }

          @Override
          public Network.Acceptor beyondLimits() {
            return _ -> new Echo();
          }
        };
    var listening = new CompletableFuture<Network.Listener>();
    full.listen(
        loop,
        new Network.Address("127.0.0.1", 0),
        List.of(loop),
        onlyNodes,
        Outcome.of(listening::complete, listening::completeExceptionally));

    try (var node = new Socket("127.0.0.1", listening.join().address().port());
        var tooMany = new Socket("127.0.0.1", node.getPort())) {
      assertThat(echoed(node, 7)).isEqualTo(7);
      assertThat(closedByOther(tooMany)).isTrue();
    }
  }

  private static boolean closedByOther(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (IOException _) {
      return true;
    }
  }

  @Test
  void aClientThatClosesItsHalfIsHeardOutAndClosed() throws IOException {
    try (var socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write(new byte[] {1, 2, 3});
      socket.shutdownOutput();

      byte[] back = socket.getInputStream().readAllBytes();

      assertThat(back).containsExactly(1, 2, 3);
    }
    until(() -> accepted.getFirst().closedFor.equals("end of stream"));
  }

  @Test
  void aNameThatNobodyHasIsAReason() {
    var handler = new StubHandler();

    network.connect(loop, new Network.Address("no.such.name.invalid", 1), handler);
    until(() -> handler.closed != null);

    assertThat(handler.closed).isEqualTo("unknown host no.such.name.invalid");
  }
}
