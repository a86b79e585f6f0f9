package barnabas.security.tls;

import java.nio.ByteBuffer;

/// A thread's memory for encrypting and decrypting, used within one call. A connection keeps only a
/// copy of what is left over, so an idle one has no buffer.
///
/// It is on the heap, because the JDK's AES-GCM copies direct memory in pieces of 512 bytes.
///
/// @param incoming records from the socket
/// @param outgoing records for the socket
/// @param decrypted one record that its reader has no room for
record Buffers(ByteBuffer incoming, ByteBuffer outgoing, ByteBuffer decrypted) {
  static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /// What one system call moves: the 128 KiB that a send queue gathers, and the room that an engine
  /// wants to see before it writes another record.
  private static final int BATCH_BYTES = (128 << 10) + 2 * TlsRecords.BYTES_MAX;

  private static final ThreadLocal<Buffers> OWN =
      ThreadLocal.withInitial(
          () ->
              new Buffers(
                  ByteBuffer.allocate(BATCH_BYTES),
                  ByteBuffer.allocate(BATCH_BYTES),
                  ByteBuffer.allocate(TlsRecords.BYTES_MAX)));

  static Buffers ofThread() {
    return OWN.get();
  }

  /// A copy of what remains of a buffer.
  static ByteBuffer keep(ByteBuffer rest) {
    return rest.hasRemaining() ? ByteBuffer.allocate(rest.remaining()).put(rest).flip() : NOTHING;
  }

  /// Moves as many bytes as fit.
  static void move(ByteBuffer from, ByteBuffer to) {
    int count = Math.min(from.remaining(), to.remaining());
    if (count > 0) {
      to.put(from.slice(from.position(), count));
      from.position(from.position() + count);
    }
  }
}
