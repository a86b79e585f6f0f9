package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.node.HostRig;
import barnabas.security.pki.Authority;
import barnabas.security.tls.TlsContext;
import barnabas.security.tls.TlsNetwork;
import barnabas.sim.ports.StubHandler;
import barnabas.sockets.HostNetwork;
import barnabas.world.Connection;
import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests sending file ranges to a socket when no process has written or read them recently.
class HostSliceTest {

  @TempDir Path folder;
  @AutoClose private HostRig rig;
  private Loop loop;

  /// Sends slices to whoever connects.
  private static final class Sender extends StubHandler {
    private final List<FileSlice> slices;
    private String closedFor = "";

    Sender(List<FileSlice> slices) {
      this.slices = slices;
    }

    @Override
    public void opened(Connection opened) {
      opened.send(List.copyOf(slices));
    }

    @Override
    public void closed(String reason) {
      closedFor = reason;
    }
  }

  @BeforeEach
  void open() {
    rig = new HostRig(folder.resolve("data"));
    loop = rig.loop("loop-0");
  }

  private DiskFile file(byte[] content) throws IOException {
    Files.write(folder.resolve("data/old"), content);
    var files = new ArrayList<DiskFile>();
    rig.disk().run(loop, 1, f -> f.open("old"), Outcome.of(files::add, _ -> {}));
    rig.until(loop, () -> !files.isEmpty());
    return files.getFirst();
  }

  private Socket connected(Sender sender) throws IOException {
    return new Socket("127.0.0.1", listen(rig.network(), sender));
  }

  private Socket connectedByTls(Sender sender) throws IOException {
    String pem = Authority.create("CN=both").identity().write(folder.resolve("tls.pem")).toString();
    var tls =
        TlsContext.forServer(
            "SSL", Map.of("ssl.keystore.location", pem, "ssl.truststore.location", pem));
    int port = listen(new TlsNetwork((HostNetwork) rig.network(), tls, rig.meter()), sender);
    return tls.sslContext().getSocketFactory().createSocket("127.0.0.1", port);
  }

  private int listen(Network network, Sender sender) {
    var ports = new ArrayList<Integer>();
    network.listen(
        loop,
        new Network.Address("127.0.0.1", 0),
        List.of(loop),
        _ -> sender,
        Outcome.of(listener -> ports.add(listener.address().port()), _ -> {}));
    rig.until(loop, () -> !ports.isEmpty());
    return ports.getFirst();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theyAreReadInAndSent(boolean tls) throws IOException {
    byte[] content = new byte[2_000_000];
    new Random(4).nextBytes(content);
    DiskFile file = file(content);
    var sender = new Sender(List.of(file.slice(3, 500), file.slice(90_000, 1_800_000)));

    byte[] heard;
    try (var socket = tls ? connectedByTls(sender) : connected(sender)) {
      heard = socket.getInputStream().readNBytes(1_800_500);
    }

    assertThat(Arrays.copyOf(heard, 500)).isEqualTo(Arrays.copyOfRange(content, 3, 503));
    assertThat(Arrays.copyOfRange(heard, 500, heard.length))
        .isEqualTo(Arrays.copyOfRange(content, 90_000, 1_890_000));
  }

  @Test
  void oneThatGoesPastTheEndOfItsFileClosesTheConnection() throws IOException {
    DiskFile file = file(new byte[1000]);
    for (int size : List.of(2_000, 2_000_000)) {
      var sender = new Sender(List.of(file.slice(0, size)));
      try (var socket = connected(sender)) {
        rig.until(loop, () -> sender.closedFor.contains("ends before"));

        assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThanOrEqualTo(1000);
      }
    }
  }
}
