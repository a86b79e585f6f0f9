package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sim.ports.StubHandler;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Meter;
import barnabas.world.Network;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Dialling on the real network.
class ConnectAttemptTest {
  private static final String FIRST = "127.0.0.2";
  private static final String SECOND = "127.0.0.3";

  private final CompletableFuture<String> heard = new CompletableFuture<>();
  private final AtomicLong aheadNanos = new AtomicLong();
  private final HostLoop loop =
      HostLoop.selecting(
          "loop", Meter.NONE, aheadNanos::get, (_, bug) -> heard.completeExceptionally(bug));
  private final List<Closeable> sockets = new ArrayList<>();
  private int port;

  @AfterEach
  void close() throws IOException {
    loop.stop();
    for (Closeable socket : sockets) {
      socket.close();
    }
  }

  @Test
  void theNextAddressIsTriedIfOneRefuses() throws IOException {
    listen(SECOND);

    dial(FIRST, SECOND);

    assertThat(outcome()).isEqualTo(SECOND);
  }

  @Test
  void theNextAddressIsTriedIfOneIsSilent() throws IOException {
    silence(FIRST);
    listen(SECOND);

    dial(FIRST, SECOND);

    assertThat(outcome()).isEqualTo(SECOND);
  }

  @Test
  void aHostRefusesIfAllItsAddressesDo() throws IOException {
    listen("127.0.0.1");

    dial(FIRST, SECOND);

    assertThat(outcome()).isEqualTo(ConnectionHandler.REFUSED);
  }

  @Test
  void aSilentHostIsGivenUp() throws IOException {
    silence(FIRST);

    dial(FIRST);
    loop.post(() -> aheadNanos.set(TimeUnit.MILLISECONDS.toNanos(ConnectAttempt.TIMEOUT_MS)));

    assertThat(outcome()).isEqualTo("no answer in time");
  }

  @Test
  void aRefusalIsKnownWhateverItsText() {
    assertThat(Stream.of("Verbindungsaufbau abgelehnt", "Connection refused: /127.0.0.1:9092"))
        .map(text -> ConnectAttempt.classify(new ConnectException(text)))
        .containsOnly(Disconnect.REFUSED);
    assertThat(ConnectAttempt.classify(new NoRouteToHostException("No route")))
        .isEqualTo(Disconnect.other("No route"));
  }

  @Test
  void aSocketThatReachesItselfIsRefusedAndLeavesThePortFree() throws IOException {
    try (var channel = SocketChannel.open().bind(new InetSocketAddress(FIRST, 0))) {
      port = channel.socket().getLocalPort();
      channel.connect(channel.getLocalAddress());

      assertThatThrownBy(() -> ConnectAttempt.refuseItself(channel))
          .isInstanceOf(ConnectException.class);
    }

    assertThatCode(() -> HostNetwork.checkFree(new Network.Address(FIRST, port)))
        .doesNotThrowAnyException();
  }

  private void listen(String host) throws IOException {
    var server = new ServerSocket(port, 1, HostNetwork.literal(host));
    sockets.add(server);
    port = server.getLocalPort();
  }

  /// Linux answers nobody while a listener's backlog is exceeded.
  private void silence(String host) throws IOException {
    listen(host);
    sockets.add(new Socket(host, port));
    sockets.add(new Socket(host, port));
  }

  private void dial(String... hosts) {
    var hearer = new Hearer();
    ConnectAttempt.begin(
        loop,
        Stream.of(hosts).map(HostNetwork::literal).toList(),
        port,
        socket -> socket.openPlain(hearer),
        hearer::closed);
  }

  /// The address that was reached, or why none was.
  private String outcome() {
    return heard.orTimeout(30, TimeUnit.SECONDS).join();
  }

  private final class Hearer extends StubHandler {
    @Override
    public void opened(Connection connection) {
      heard.complete(connection.remote().host());
    }

    @Override
    public void closed(String reason) {
      heard.complete(reason);
    }
  }
}
