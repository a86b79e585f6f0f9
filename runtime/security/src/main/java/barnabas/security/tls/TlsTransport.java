package barnabas.security.tls;

import barnabas.sockets.DisconnectException;
import barnabas.sockets.NewSocket;
import barnabas.sockets.Transport;
import barnabas.world.Certificate;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The [Transport] of a TLS connection after its handshake. Owned by the connection's loop.
final class TlsTransport implements Transport, TlsBufferLimit.Holder {
  private static final ThrottledWarnings EVICTIONS = new ThrottledWarnings();
  private static final String EVICTED =
      "stalled in the middle of a TLS record while TLS buffer memory was exhausted; a"
          + " larger heap raises the limit";

  /// The longest delay with which progress and freed bytes are reported to the [TlsBufferLimit],
  /// whose lock all loops share. Growth is reported at once.
  private static final long REPORT_DELAY_MS = 20;

  private final TlsReader reader;
  private final TlsWriter writer;
  private final @Nullable Certificate peerCertificate;

  /// Also read by [#evict], on any thread.
  private volatile NewSocket socket;

  private int excessBytes;
  private int reportedBytes;
  private Loop.@Nullable Timer nextReport;
  private boolean dataHeard;
  private @Nullable ClientTrust trust;

  /// @param excessBytes the memory that an oversized handshake may have left in the engine
  TlsTransport(
      NewSocket socket,
      TlsReader reader,
      TlsWriter writer,
      @Nullable Certificate peerCertificate,
      int excessBytes) {
    this.socket = socket;
    this.reader = reader;
    this.writer = writer;
    this.peerCertificate = peerCertificate;
    this.excessBytes = excessBytes;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    try {
      if (trust != null) {
        trust.check();
      }
      int count = reader.read(target);
      dataHeard |= count > 0;
      noteLeftovers();
      return count;
    } catch (SSLException e) {
      // Before any data, this is the server's verdict on the handshake of TLS 1.3.
      throw new DisconnectException(
          dataHeard
              ? Disconnect.other("TLS: " + TlsErrors.of(e))
              : Disconnect.tlsFailed(TlsErrors.of(e)),
          e);
    }
  }

  @Override
  public boolean hasUnread() {
    return reader.hasUnread();
  }

  @Override
  public long write(ByteBuffer[] parts, int count) throws IOException {
    long taken = writer.write(parts, count, TlsBufferLimit.OF_PROCESS.areScarce());
    noteLeftovers();
    return taken;
  }

  @Override
  public int unsentBytes() {
    return writer.unsentBytes();
  }

  @Override
  public void flush() throws IOException {
    writer.flush();
    noteLeftovers();
  }

  @Override
  public @Nullable WritableByteChannel fileTarget() {
    return null;
  }

  @Override
  public @Nullable Certificate peerCertificate() {
    return peerCertificate;
  }

  @Override
  public void end() {
    reader.end();
    writer.end();
    excessBytes = 0;
    report();
  }

  @Override
  public void evict() {
    NewSocket current = socket;
    current.loop().post(() -> closeEvicted(current));
  }

  @Override
  public void leavesLoop() {
    cancelReport();
  }

  /// An eviction during the move has closed nothing, so the leftovers are counted again.
  @Override
  public void movedTo(NewSocket moved) {
    socket = moved;
    report();
  }

  /// Makes each read check that the client is still trusted.
  void require(ClientTrust given) {
    trust = given;
  }

  /// Hands the connection to its handler.
  void open(ConnectionHandler handler) {
    noteLeftovers();
    socket.open(this, handler);
  }

  private static void closeEvicted(NewSocket socket) {
    EVICTIONS.report(socket.remote() + " is closed: " + EVICTED);
    socket.close(EVICTED);
  }

  private void noteLeftovers() {
    if (heldBytes() > reportedBytes) {
      report();
    } else if (reportedBytes > 0 && nextReport == null) {
      nextReport = socket.loop().after(REPORT_DELAY_MS, this::report);
    }
  }

  private void report() {
    cancelReport();
    int bytes = heldBytes();
    if (reportedBytes > 0 || bytes > 0) {
      reportedBytes = bytes;
      TlsBufferLimit.OF_PROCESS.note(this, bytes);
    }
  }

  private void cancelReport() {
    if (nextReport != null) {
      nextReport.cancel();
      nextReport = null;
    }
  }

  private int heldBytes() {
    return reader.heldBytes() + writer.heldBytes() + excessBytes;
  }
}
