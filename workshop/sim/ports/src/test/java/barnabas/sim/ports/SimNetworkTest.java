package barnabas.sim.ports;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.Payload;
import barnabas.world.ConnectionHandler;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the features that only the simulated network has: cuts, kills and power cuts as the peer
/// sees them. The contract tests in `host` cover the behaviour of both networks.
final class SimNetworkTest {
  private static final Network.Address ADDRESS = new Network.Address("server", 9092);

  private final SimWorld world = new SimWorld(9, SimTuning.ROUGH);
  private final SimNode server = world.node("server");
  private final SimNode client = world.node("client");
  private final List<Ear> accepted = new ArrayList<>();
  private final Ear ear = new Ear();

  @Test
  void bytesArriveInOrderHoweverTheyAreCut() {
    connect();
    byte[] sent = new byte[100_000];
    for (int i = 0; i < sent.length; i++) {
      sent[i] = (byte) (i * 31);
    }

    send(ear, sent);
    world.run(1_000_000);

    assertThat(accepted.getFirst().bytes()).isEqualTo(sent);
    assertThat(accepted.getFirst().pieces).isGreaterThan(100);
  }

  @Test
  void whatACutWireHoldsArrivesWhenItIsHealed() {
    connect();

    world.wires().cut("client", "server");
    send(ear, new byte[] {1, 2, 3});
    world.runFor(60_000);
    int whileCut = accepted.getFirst().received.size();
    world.wires().heal("client", "server");
    world.runFor(100);

    assertThat(whileCut).isZero();
    assertThat(accepted.getFirst().bytes()).containsExactly(1, 2, 3);
  }

  @Test
  void connectingAcrossACutWireTimesOut() {
    listen();
    world.wires().cut("client", "server");

    client.network().connect(client.loop("l"), ADDRESS, ear);
    world.runFor(20_000);

    assertThat(ear.closed).isEqualTo("connection timed out");
  }

  @Test
  void theOtherEndHearsOfAKilledProcess() {
    connect();

    server.kill();
    world.runFor(100);

    assertThat(ear.closed).isEqualTo("reset by peer");
  }

  @Test
  void aMachineWithoutPowerIsSilentUntilItIsBack() {
    connect();
    Ear second = new Ear();

    server.cutPower();
    send(ear, new byte[] {1});
    client.network().connect(client.loop("l"), ADDRESS, second);
    world.runFor(5_000);
    List<String> withoutPower = Arrays.asList(ear.closed, second.closed);
    server.powerOn();
    world.runFor(5_000);

    assertThat(withoutPower).containsOnlyNulls();
    assertThat(ear.closed).isEqualTo("reset by peer");
    assertThat(second.closed).isEqualTo(ConnectionHandler.REFUSED);
  }

  @Test
  void aDeadProcessBehindACutNeitherResetsNorRefuses() {
    connect();
    Ear second = new Ear();

    world.wires().cutDirection("server", "client", ADDRESS.port());
    server.kill();
    send(ear, new byte[] {1});
    client.network().connect(client.loop("l"), ADDRESS, second);
    world.runFor(20_000);

    assertThat(ear.closed).isNull();
    assertThat(second.closed).isEqualTo("connection timed out");
  }

  @Test
  void aCutOfOnePortLeavesTheOthers() {
    world.wires().cutDirection("client", "server", ADDRESS.port() + 1);
    connect();

    send(ear, new byte[] {1});
    world.runFor(100);

    assertThat(accepted.getFirst().bytes()).containsExactly(1);
  }

  @Test
  void nobodyListensAfterACrashUntilSomebodyDoesAgain() {
    connect();
    server.kill();
    Ear second = new Ear();

    client.network().connect(client.loop("l"), ADDRESS, second);
    world.runFor(100);
    listen();
    Ear third = new Ear();
    client.network().connect(client.loop("l"), ADDRESS, third);
    world.runFor(100);

    assertThat(second.closed).isEqualTo("connection refused");
    assertThat(third.connection).isNotNull();
  }

  private void listen() {
    server
        .network()
        .listen(
            server.loop("l"),
            ADDRESS,
            List.of(server.loop("l")),
            loop -> {
              Ear made = new Ear();
              accepted.add(made);
              return made;
            },
            Outcome.of(listener -> {}, cause -> {}));
    world.runFor(10);
  }

  private void connect() {
    listen();
    client.network().connect(client.loop("l"), ADDRESS, ear);
    world.runFor(100);
    assertThat(ear.connection).isNotNull();
  }

  private void send(Ear from, byte[] bytes) {
    client.loop("l").post(() -> from.connection.send(List.of(Payload.of(ByteBuffer.wrap(bytes)))));
  }

  private static final class Ear extends StubHandler {

    final List<Byte> received = new ArrayList<>();
    int pieces;

    byte[] bytes() {
      byte[] bytes = new byte[received.size()];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = received.get(i);
      }
      return bytes;
    }

    @Override
    public void received(int count) {
      pieces++;
      for (int i = 0; i < count; i++) {
        received.add(buffer.get(i));
      }
    }
  }
}
