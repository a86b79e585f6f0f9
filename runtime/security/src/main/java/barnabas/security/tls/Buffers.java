package barnabas.security.tls;

import java.nio.ByteBuffer;

/// Per-thread buffers for encryption and decryption, used within one call. A connection keeps only
/// a copy of the leftover bytes, so an idle one has no buffer.
///
/// They are on the heap, because the JDK's AES-GCM copies direct memory in pieces of 512 bytes.
///
/// @param incoming TLS records from the socket
/// @param outgoing TLS records for the socket
/// @param decrypted one record that does not fit the reader's buffer
record Buffers(ByteBuffer incoming, ByteBuffer outgoing, ByteBuffer decrypted) {
  static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /// The bytes per system call: the 128 KiB that a send queue gathers, plus the free space that an
  /// engine requires before it writes another record.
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
