package barnabas.sockets;

import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sizes the send buffers of accepted connections.
///
/// A send buffer holds two kinds of bytes. Those *in flight* must fill the path: 4 MB for 50 MB/s
/// and a round trip of 80 ms. Those that are still *unsent* only cost: a megabyte of them doubles
/// the CPU time of a fetch, and 5,000 clients that did not read held 1.9 GB. No fixed size suits
/// both kinds. So Linux sizes the buffer by the connection's congestion window, and
/// `TCP_NOTSENT_LOWAT` limits the unsent bytes alone.
///
/// Java has no such option, so it is set through the JDK's own classes, which the launcher opens.
/// Without them, as in the testkit or on macOS, the whole buffer gets the limit.
final class SendBuffers {
  private static final Logger LOG = LoggerFactory.getLogger(SendBuffers.class);

  /// Enough to keep a fast network busy while the loop serves other connections.
  private static final int UNSENT_BYTES_MAX = 256 << 10;

  private static final int UNSENT_BYTES_MIN = 16 << 10;

  /// For all connections together. At the machine's limit (`tcp_mem`), all of its sockets suffer.
  private static final long UNSENT_BYTES_OF_ALL = 256L << 20;

  private static final int IPPROTO_TCP = 6;
  private static final int TCP_NOTSENT_LOWAT = 25;
  private static final @Nullable RawOptions RAW_OPTIONS = RawOptions.find();

  private SendBuffers() {}

  /// @param configured a fixed size, [HostNetwork#SYSTEM_BUFFER] or [HostNetwork#SHARED_BUFFERS]
  /// @param connections the number of open ones
  static void size(SocketChannel socket, int configured, int connections) throws IOException {
    if (configured == HostNetwork.SHARED_BUFFERS) {
      int bytes =
          Math.clamp(
              UNSENT_BYTES_OF_ALL / Math.max(1, connections), UNSENT_BYTES_MIN, UNSENT_BYTES_MAX);
      if (RAW_OPTIONS == null || !RAW_OPTIONS.set(socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, bytes)) {
        socket.setOption(StandardSocketOptions.SO_SNDBUF, bytes);
      }
    } else if (configured != HostNetwork.SYSTEM_BUFFER) {
      socket.setOption(StandardSocketOptions.SO_SNDBUF, configured);
    }
  }

  /// The JDK's `setsockopt`. A call through the foreign function API would need the descriptor from
  /// the same classes, and would block the loop while it is linked.
  private record RawOptions(Method descriptorOf, Method setOption) {
    /// Null if this is not Linux, or the JDK's classes are closed or have changed.
    static @Nullable RawOptions find() {
      if (!"Linux".equals(System.getProperty("os.name"))) {
        return null;
      }
      try {
        Method descriptorOf = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFD");
        Method setOption =
            Class.forName("sun.nio.ch.Net")
                .getDeclaredMethod(
                    "setIntOption0",
                    descriptorOf.getReturnType(),
                    boolean.class,
                    int.class,
                    int.class,
                    int.class,
                    boolean.class);
        descriptorOf.setAccessible(true);
        setOption.setAccessible(true);
        return new RawOptions(descriptorOf, setOption);
      } catch (ReflectiveOperationException | InaccessibleObjectException e) {
        LOG.debug("send buffers have a fixed size: {}", e.toString());
        return null;
      }
    }

    /// Returns false if the kernel refuses the option, as a sandbox's may.
    boolean set(SocketChannel socket, int level, int option, int value) {
      try {
        setOption.invoke(null, descriptorOf.invoke(socket), false, level, option, value, false);
        return true;
      } catch (IllegalAccessException | InvocationTargetException e) {
        LOG.debug("a send buffer has a fixed size", e);
        return false;
      }
    }
  }
}
