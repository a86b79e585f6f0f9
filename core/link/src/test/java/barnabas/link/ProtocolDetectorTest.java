package barnabas.link;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.ports.StubHandler;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests what the handler behind a [ProtocolDetector] receives.
class ProtocolDetectorTest {
  private static final Network.Address ADDRESS = new Network.Address("server", 9092);

  private final SimWorld world = new SimWorld(1);
  private final SimNode server = world.node("server");
  private final Loop loop = server.loop("loop");

  @Test
  void theKindOfADisconnectReachesTheHandler() {
    var handler = new Silent();
    var detector = new ArrayList<ConnectionHandler>();
    Network.Acceptor acceptor =
        _ -> {
          detector.add(new ProtocolDetector(loop, Silent::new, () -> handler));
          return detector.getLast();
        };
    loop.post(
        () ->
            server
                .network()
                .listen(
                    loop,
                    ADDRESS,
                    List.of(loop),
                    acceptor,
                    Outcome.of(
                        _ -> server.network().connect(loop, ADDRESS, new Silent()), _ -> {})));
    world.runFor(10_000);

    loop.post(() -> detector.getFirst().closed(Disconnect.tlsFailed("bad record")));
    world.runFor(1);

    assertThat(handler.disconnects).containsExactly(Disconnect.tlsFailed("bad record"));
  }

  private static final class Silent extends StubHandler {
    final List<Disconnect> disconnects = new ArrayList<>();

    @Override
    public void closed(String reason) {
      closed(Disconnect.other(reason));
    }

    @Override
    public void closed(Disconnect reason) {
      disconnects.add(reason);
    }
  }
}
