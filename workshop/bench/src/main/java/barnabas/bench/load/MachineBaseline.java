package barnabas.bench.load;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;

/// Measures the machine's baseline without a broker: synced writes like the journal's (direct I/O
/// into a preallocated file), the loopback device, and sendfile.
public final class MachineBaseline {
  /// The figure that a single record's latency is compared with.
  public static final String SYNCED_4_KIB = "synced write of 4 KiB, p50 µs";

  private static final int SECTOR_BYTES = 4 << 10;
  private static final int FILE_BYTES = 64 << 20;
  private static final int PIECE_BYTES = 1 << 20;
  private static final int MESSAGE_BYTES = 100;
  private static final long NANOS_EACH = 200_000_000;

  private final Path file;
  private final Map<String, Double> figures = new LinkedHashMap<>();

  private MachineBaseline(Path folder) {
    this.file = folder.resolve("machine");
  }

  public static Map<String, Double> measure(Path folder) throws IOException {
    var machine = new MachineBaseline(folder);
    machine.syncedWrites();
    machine.syncedAppends();
    machine.loopback();
    machine.sendfile();
    return machine.figures;
  }

  private void syncedWrites() throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DSYNC,
            ExtendedOpenOption.DIRECT)) {
      ByteBuffer zeros = aligned(PIECE_BYTES);
      for (long at = 0; at < FILE_BYTES; at += PIECE_BYTES) {
        channel.write(zeros.rewind(), at);
      }
      for (int kib : new int[] {4, 64}) {
        Latencies each = writes(channel, aligned(kib << 10));
        figures.put("synced write of " + kib + " KiB, p50 µs", each.micros(0.5));
        figures.put("synced write of " + kib + " KiB, p99 µs", each.micros(0.99));
      }
    }
  }

  /// As a partition's file is written: through the page cache, at its end.
  private void syncedAppends() throws IOException {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    try (FileChannel channel =
        FileChannel.open(
            file.resolveSibling("appended"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DSYNC,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      figures.put(
          "synced appends of 1 MiB, MB/s",
          megabytesPerSecond(at -> channel.write(piece.clear(), at)));
    }
  }

  private static ByteBuffer aligned(int bytes) {
    return ByteBuffer.allocateDirect(bytes + SECTOR_BYTES).alignedSlice(SECTOR_BYTES).limit(bytes);
  }

  private Latencies writes(FileChannel channel, ByteBuffer piece) throws IOException {
    var each = new Latencies();
    long at = 0;
    for (long now = System.nanoTime(), end = now + NANOS_EACH; now < end; ) {
      channel.write(piece.rewind(), at);
      at = (at + piece.limit()) % FILE_BYTES;
      long written = System.nanoTime();
      each.add(written - now);
      now = written;
    }
    return each;
  }

  private void loopback() throws IOException {
    ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_BYTES);
    try (SocketChannel channel = peer(true)) {
      var each = new Latencies();
      for (long now = System.nanoTime(), end = now + NANOS_EACH; now < end; ) {
        channel.write(message.clear());
        message.clear();
        while (message.hasRemaining()) {
          channel.read(message);
        }
        long back = System.nanoTime();
        each.add(back - now);
        now = back;
      }
      figures.put("loopback round trip, p50 µs", each.micros(0.5));
    }
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    try (SocketChannel channel = peer(false)) {
      figures.put("loopback, MB/s", megabytesPerSecond(at -> channel.write(piece.clear())));
    }
  }

  private void sendfile() throws IOException {
    try (SocketChannel channel = peer(false);
        FileChannel source = FileChannel.open(file)) {
      figures.put(
          "sendfile from the page cache, MB/s",
          megabytesPerSecond(at -> source.transferTo(at % FILE_BYTES, PIECE_BYTES, channel)));
    }
  }

  private double megabytesPerSecond(Transfer transfer) throws IOException {
    long began = System.nanoTime();
    long now = began;
    long bytes = 0;
    while (now < began + NANOS_EACH) {
      bytes += transfer.from(bytes);
      now = System.nanoTime();
    }
    return bytes / 1e6 / ((now - began) / 1e9);
  }

  /// Connects to a thread that reads until this end is closed, and sends all back if it is to.
  private static SocketChannel peer(boolean echoes) throws IOException {
    try (var server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      SocketChannel near = SocketChannel.open(server.getLocalAddress());
      near.setOption(StandardSocketOptions.TCP_NODELAY, true);
      SocketChannel far = server.accept();
      far.setOption(StandardSocketOptions.TCP_NODELAY, true);
      Thread.ofPlatform().daemon().start(() -> serve(far, echoes));
      return near;
    }
  }

  private static void serve(SocketChannel far, boolean echoes) {
    ByteBuffer buffer = ByteBuffer.allocateDirect(PIECE_BYTES / 4);
    try (far) {
      while (far.read(buffer.clear()) >= 0) {
        if (echoes) {
          far.write(buffer.flip());
        }
      }
    } catch (IOException failed) {
      System.err.println("bench: " + failed);
    }
  }

  /// One transfer of bytes to measure.
  private interface Transfer {
    /// @param moved bytes so far
    /// @return bytes moved now
    long from(long moved) throws IOException;
  }
}
