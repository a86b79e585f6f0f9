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

  /// Takes the connection off its loop, so that it can continue on another one. The handler gets no
  /// further events and must not use this object again. The peer notices nothing.
  ///
  /// @return null, and nothing has changed, if the connection is closed, has [#queuedBytes] or
  ///   cannot move
  default @Nullable Detached detach() {
    return null;
  }

  /// An open connection that belongs to no loop. Its receiver must attach it, once.
  interface Detached {
    /// Continues the connection with the first byte that the former handler has not received.
    /// Called on `loop`, a loop of the same process.
    ///
    /// @param handler gets `opened`, with reading not paused
    void attach(Loop loop, ConnectionHandler handler);
  }
}
