package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendBuffersTest {
  @AutoClose private SocketChannel client;
  @AutoClose private SocketChannel accepted;

  @BeforeEach
  void connect() throws IOException {
    try (var listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      client = SocketChannel.open().setOption(StandardSocketOptions.SO_RCVBUF, 16 << 10);
      client.connect(listener.getLocalAddress());
      accepted = listener.accept();
      accepted.configureBlocking(false);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theKernelKeepsSizingTheBufferByDefault() throws IOException {
    int before = accepted.getOption(StandardSocketOptions.SO_SNDBUF);

    SendBuffers.size(accepted, HostNetwork.SHARED_BUFFERS, 10_000);

    assertThat(accepted.getOption(StandardSocketOptions.SO_SNDBUF)).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({"1, 600000", "10000, 150000"})
  void aClientThatDoesNotReadHoldsFewBytes(int connections, long bytesMax) throws IOException {
    SendBuffers.size(accepted, HostNetwork.SHARED_BUFFERS, connections);

    long taken = 0;
    for (int count = 1; count > 0; taken += count) {
      count = accepted.write(ByteBuffer.allocate(8 << 10));
    }

    assertThat(taken).isBetween(16_000L, bytesMax);
  }

  @Test
  void aConfiguredSizeIsFixed() throws IOException {
    SendBuffers.size(accepted, 40_000, 1);

    assertThat(accepted.getOption(StandardSocketOptions.SO_SNDBUF)).isBetween(40_000, 80_000);
  }
}
