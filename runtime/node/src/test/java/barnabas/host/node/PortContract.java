package barnabas.host.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.Payload;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;

/// The set-up of the ports' contract tests. Each implementation has a subclass that gives its rig.
abstract class PortContract {

  @AutoClose Rig rig;
  Loop loop;

  /// The ends that [#listen] has accepted.
  final List<Peer> accepted = new ArrayList<>();

  abstract Rig rig();

  @BeforeEach
  void openRig() {
    rig = rig();
    loop = rig.loop("loop-0");
  }

  /// Runs a task and gives what it gave.
  <T> T done(Disk.Task<T> task) {
    var values = new ArrayList<T>();
    var failures = new ArrayList<IOException>();
    loop.post(() -> rig.disk().run(loop, 1, task, Outcome.of(values::add, failures::add)));
    rig.until(loop, () -> values.size() + failures.size() == 1);
    assertThat(failures).isEmpty();
    return values.getFirst();
  }

  Network.Listener listen() {
    var listeners = new ArrayList<Network.Listener>();
    rig.network()
        .listen(
            loop,
            new Network.Address(rig.host(), 0),
            List.of(loop),
            _ -> {
              var peer = new Peer();
              accepted.add(peer);
              return peer;
            },
            Outcome.of(listeners::add, cause -> {}));
    rig.until(loop, () -> listeners.size() == 1);
    return listeners.getFirst();
  }

  static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  static Payload memory(String text) {
    return Payload.of(bytes(text));
  }

  /// One end of a connection, which keeps what it hears.
  static final class Peer implements ConnectionHandler {
    final ByteArrayOutputStream heard = new ByteArrayOutputStream();
    final List<String> events = new ArrayList<>();
    int pieceBytes = 16 << 10;
    Consumer<Peer> onReceived = _ -> {};
    ByteBuffer buffer;
    Connection connection;

    @Override
    public void opened(Connection opened) {
      connection = opened;
      events.add("opened");
    }

    @Override
    public ByteBuffer readBuffer() {
      buffer = ByteBuffer.allocateDirect(pieceBytes);
      return buffer;
    }

    @Override
    public void received(int count) {
      byte[] bytes = new byte[count];
      buffer.get(buffer.position() - count, bytes);
      heard.writeBytes(bytes);
      onReceived.accept(this);
    }

    @Override
    public void drained() {
      events.add("drained");
    }

    @Override
    public void closed(String reason) {
      events.add("closed: " + reason);
    }

    boolean isClosed() {
      return events.getLast().startsWith("closed: ");
    }

    String text() {
      return heard.toString(UTF_8);
    }
  }
}
