package barnabas.host.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.DiskFile;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The contract of a connection whose peer does not read, closes, or reads in small pieces, tested
/// against the real and the simulated Network.
abstract class StreamContract extends PortContract {

  /// More than what any kernel keeps of a stream that nobody reads.
  private static final int MUCH = 64 << 20;

  private Network.Listener listener;

  @BeforeEach
  void open() {
    listener = listen();
  }

  private Peer connect() {
    int before = accepted.size();
    var client = new Peer();
    rig.network().connect(loop, listener.address(), client);
    rig.until(
        loop,
        () ->
            !client.events.isEmpty()
                && accepted.size() > before
                && !accepted.getLast().events.isEmpty());
    return client;
  }

  private DiskFile file(int bytes) {
    return done(
        folder -> {
          DiskFile file = folder.open("sent");
          file.resize(bytes);
          return file;
        });
  }

  @Test
  void smallBuffersGetTheBytesInPieces() {
    Peer client = connect();
    Peer server = accepted.getFirst();
    rig.on(loop, () -> server.pieceBytes = 3);

    rig.on(loop, () -> client.connection.send(List.of(memory("one two three four"))));

    rig.until(loop, () -> server.heard.size() == 18);
    assertThat(server.heard.toString(UTF_8)).isEqualTo("one two three four");
  }

  @Test
  void whatComesInMayBeAnsweredAtOnce() {
    Peer client = connect();
    Peer server = accepted.getFirst();
    rig.on(
        loop,
        () ->
            server.onReceived =
                end -> {
                  String text = end.heard.toString(UTF_8);
                  end.heard.reset();
                  end.connection.send(List.of(memory(text)));
                });

    rig.on(loop, () -> client.connection.send(List.of(memory("echo"))));

    rig.until(loop, () -> client.heard.size() == 4);
    assertThat(client.heard.toString(UTF_8)).isEqualTo("echo");
  }

  @Test
  void whoPausesInTheMidstOfItHearsNothingUntilItResumes() {
    Peer client = connect();
    Peer server = accepted.getFirst();
    rig.on(
        loop,
        () -> {
          server.pieceBytes = 4;
          server.onReceived = end -> end.connection.pauseReading();
        });
    rig.on(loop, () -> client.connection.send(List.of(memory("12345678"))));
    rig.until(loop, () -> server.heard.size() > 0);
    int heard = server.heard.size();

    var later = new Rig.Flag();
    loop.post(() -> loop.after(50, later::raise));
    rig.await(later);

    assertThat(server.heard.size()).isEqualTo(heard).isLessThanOrEqualTo(4);
    rig.on(
        loop,
        () -> {
          server.onReceived = _ -> {};
          server.connection.resumeReading();
        });
    rig.until(loop, () -> server.heard.size() == 8);
  }

  @Test
  void slicesThatNobodyReadsWaitAndAreGivenBackWhenTheOtherEndCloses() {
    DiskFile file = file(MUCH);
    Peer client = connect();
    Peer server = accepted.getFirst();
    rig.on(loop, () -> server.connection.pauseReading());
    rig.on(loop, () -> client.connection.send(List.of(file.slice(0, MUCH), file.slice(0, 100))));
    rig.until(loop, () -> client.connection.queuedBytes() > 0);
    var queued = new long[1];
    rig.on(loop, () -> queued[0] = client.connection.queuedBytes());
    assertThat(queued[0]).isPositive();

    rig.on(loop, () -> server.connection.close("no more"));
    rig.until(loop, client::isClosed);

    rig.on(loop, file::close);
    assertThat(client.events).doesNotContain("drained");
    assertThatTheFileIsGone(file);
  }

  @Test
  void closingInTheMidstOfSendingDropsTheRestAndGivesItBack() {
    DiskFile file = file(MUCH);
    Peer client = connect();
    Peer server = accepted.getFirst();
    rig.on(loop, () -> server.connection.pauseReading());

    rig.on(
        loop,
        () -> {
          client.connection.send(List.of(file.slice(0, MUCH)));
          client.connection.close("enough");
          file.close();
        });
    rig.on(loop, () -> server.connection.resumeReading());

    rig.until(loop, server::isClosed);
    assertThat(client.events).containsExactly("opened", "closed: enough");
    assertThat(server.heard.size()).isLessThan(MUCH);
    assertThatTheFileIsGone(file);
  }

  /// With the last lease of a closed file the file is gone: soon, since a thread that was sending
  /// from it gives its own back when it is done.
  private void assertThatTheFileIsGone(DiskFile file) {
    rig.until(loop, () -> isGone(file));
  }

  private static boolean isGone(DiskFile file) {
    try {
      file.slice(0, 1).release();
      return false;
    } catch (IllegalStateException expected) {
      return true;
    }
  }

  @Test
  void bothEndsMayCloseAtOnce() {
    Peer client = connect();
    Peer server = accepted.getFirst();

    rig.on(
        loop,
        () -> {
          client.connection.close("mine");
          server.connection.close("yours");
        });

    rig.until(loop, () -> client.isClosed() && server.isClosed());
    assertThat(client.events).containsExactly("opened", "closed: mine");
    assertThat(server.events).containsExactly("opened", "closed: yours");
  }

  @Test
  void whoIsClosedFromInsideOfReceivingHearsNothingMore() {
    Peer client = connect();
    Peer server = accepted.getFirst();
    rig.on(
        loop,
        () -> {
          server.pieceBytes = 2;
          server.onReceived = end -> end.connection.close("heard enough");
        });

    rig.on(loop, () -> client.connection.send(List.of(memory("123456"))));

    rig.until(loop, () -> server.isClosed() && client.isClosed());
    assertThat(server.heard.size()).isBetween(1, 2);
    assertThat(server.events).containsExactly("opened", "closed: heard enough");
  }

  @Test
  void manyConnectionsKeepTheirBytesApart() {
    var clients = new ArrayList<Peer>();
    for (int i = 0; i < 20; i++) {
      clients.add(connect());
    }

    rig.on(
        loop,
        () -> {
          for (int i = 0; i < 20; i++) {
            clients.get(i).connection.send(List.of(memory("client " + i)));
          }
        });

    rig.until(loop, () -> accepted.stream().allMatch(end -> end.heard.size() >= 8));
    rig.until(loop, () -> accepted.stream().mapToInt(end -> end.heard.size()).sum() == 170);
    assertThat(accepted.stream().map(end -> end.heard.toString(UTF_8)))
        .hasSize(20)
        .doesNotHaveDuplicates();
  }

  @Test
  void connectionsOutliveTheirListener() {
    Peer client = connect();
    Peer server = accepted.getFirst();

    rig.on(loop, listener::close);
    rig.on(loop, () -> client.connection.send(List.of(memory("still here"))));

    rig.until(loop, () -> server.heard.size() == 10);
  }
}
