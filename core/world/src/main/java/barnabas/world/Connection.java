package barnabas.world;

import barnabas.wire.Payload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One end of a byte stream. Owned by its loop; every method is called there.
public interface Connection {

  /// The other end, for logs.
  Network.Address remote();

  /// This end.
  Network.Address local();

  /// The certificate with which the other end has authenticated. Null without TLS, or if it has
  /// sent none.
  default @Nullable Certificate peerCertificate() {
    return null;
  }

  /// The subject of [#peerCertificate] as RFC 2253 writes it, or null.
  default @Nullable String peerSubject() {
    Certificate certificate = peerCertificate();
    return certificate == null ? null : certificate.subject();
  }

  /// Queues payloads for sending. Everything queued during a loop iteration is written at its end,
  /// in as few system calls as possible. Each payload is released when its last byte is sent or the
  /// connection closes.
  void send(List<? extends Payload> payloads);

  /// Bytes queued and not yet handed to the operating system.
  long queuedBytes();

  /// Stops reading, which applies backpressure to the peer.
  void pauseReading();

  /// Resumes reading.
  void resumeReading();

  /// Closes immediately and discards queued data. The handler gets `closed` once, now or later.
  void close(String reason);
}
