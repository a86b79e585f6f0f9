package barnabas.sockets;

import barnabas.wire.Payload;
import barnabas.world.FileSlice;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The payloads that a connection has yet to send. Owned by its loop.
///
/// Small buffers and file slices are gathered into the loop's scratch buffer, so that a response
/// takes one system call. Large buffers are written in place, and large file slices with
/// `sendfile`. A slice that is probably not in the page cache is first read in, piece by piece, by
/// its directory's threads, and the queue waits for that. Slices of in-memory files are copied like
/// buffers, as are all slices if the transport encrypts.
final class SendQueue {

  /// Direct buffers of at least this size are not copied.
  private static final int LARGE_MEMORY_BYTES = 4 << 10;

  /// File slices of at least this size use `sendfile`. For smaller ones, gathering saves more in
  /// system calls than the copy costs. Measured with 50 bytes on either side: 10 against 20 us of
  /// CPU at 16 KiB, 15 against 21 at 64 KiB, equal at about 200 KiB.
  private static final int SENDFILE_BYTES = 64 << 10;

  private static final int READ_IN_BYTES = 512 << 10;

  /// The bytes that one connection may send per turn, for fairness.
  private static final int SEND_BYTES_PER_TURN = 4 << 20;

  private static final int PARTS_MAX = 64;

  private final HostLoop loop;
  private final Transport transport;
  private final Reading reading;
  private final ArrayDeque<Payload> payloads = new ArrayDeque<>();
  private final @Nullable ByteBuffer[] parts = new @Nullable ByteBuffer[PARTS_MAX];
  private int partCount;
  private long bytes;
  private int sentOfFirst;
  private State state = State.EMPTY;

  /// The result of a flush.
  enum State {
    /// Everything was sent.
    EMPTY,
    /// The rest waits until the socket takes more.
    SOCKET_FULL,
    /// The rest waits until a part of a file was read in.
    READING
  }

  /// Receives, on the loop, the result of reading a slice into the page cache.
  interface Reading {
    /// The queue can be flushed again, unless the read has failed.
    void ended(@Nullable IOException failure);
  }

  SendQueue(HostLoop loop, Transport transport, Reading reading) {
    this.loop = loop;
    this.transport = transport;
    this.reading = reading;
  }

  void add(List<? extends Payload> more) {
    for (Payload payload : more) {
      int size = payload.size();
      if (size == 0) {
        payload.release();
      } else if (payload instanceof Payload.Memory || payload instanceof FileSlice) {
        payloads.add(payload);
        bytes += size;
        if (payload instanceof FileSlice slice && slice.file() instanceof SendableFile file) {
          file.readAheadOf(slice.position(), size);
        }
      } else {
        throw new IllegalArgumentException(
            "the payload is neither a buffer nor a file slice: " + payload);
      }
    }
  }

  long bytes() {
    return bytes + transport.unsentBytes();
  }

  boolean waitsForSocket() {
    return state == State.SOCKET_FULL;
  }

  /// Releases everything unsent.
  void drop() {
    payloads.forEach(Payload::release);
    payloads.clear();
    bytes = 0;
    sentOfFirst = 0;
    state = State.EMPTY;
  }

  /// Sends as much as the socket accepts.
  State flush() throws IOException {
    if (state == State.READING) {
      return state;
    }
    transport.flush();
    state = transport.unsentBytes() > 0 ? State.SOCKET_FULL : State.EMPTY;
    long budget = SEND_BYTES_PER_TURN;
    while (!payloads.isEmpty() && state == State.EMPTY) {
      budget -= sendSome();
      if (budget <= 0 && state == State.EMPTY && !payloads.isEmpty()) {
        state = State.SOCKET_FULL;
      }
    }
    return state;
  }

  private long sendSome() throws IOException {
    long offered = gather();
    if (partCount == 0) {
      return sendAlone((FileSlice) payloads.getFirst());
    }
    long sent = transport.write(parts, partCount);
    Arrays.fill(parts, 0, partCount, null);
    consume(sent);
    if (sent < offered || transport.unsentBytes() > 0) {
      state = State.SOCKET_FULL;
    }
    return sent;
  }

  /// Collects parts from the head of the queue, up to the first slice that has to be sent by
  /// itself; gives the number of bytes in them.
  private long gather() throws IOException {
    ByteBuffer scratch = Objects.requireNonNull(HostLoop.scratch()).clear();
    partCount = 0;
    long offered = 0;
    int runStart = 0;
    int skip = sentOfFirst;
    for (Payload payload : payloads) {
      int size = payload.size() - skip;
      int taken =
          switch (payload) {
            case Payload.Memory memory -> {
              if (memory.bytes().isDirect() && size >= LARGE_MEMORY_BYTES) {
                runStart = endRun(scratch, runStart);
                parts[partCount++] = memory.bytes().slice(memory.bytes().position() + skip, size);
                yield size;
              }
              yield copy(memory.bytes(), skip, scratch);
            }
            case FileSlice slice ->
                leavesAlone(slice, skip, scratch) ? 0 : copy(slice, skip, scratch);
            default -> throw new IllegalStateException("no such payload: " + payload);
          };
      offered += taken;
      skip = 0;
      if (taken < size || partCount >= PARTS_MAX - 2) {
        break;
      }
    }
    endRun(scratch, runStart);
    return offered;
  }

  private int endRun(ByteBuffer scratch, int start) {
    int end = scratch.position();
    if (end > start) {
      parts[partCount++] = scratch.slice(start, end - start);
    }
    return end;
  }

  private static int copy(ByteBuffer source, int skip, ByteBuffer scratch) {
    int count = Math.min(source.remaining() - skip, scratch.remaining());
    scratch.put(scratch.position(), source, source.position() + skip, count);
    scratch.position(scratch.position() + count);
    return count;
  }

  /// Whether a slice must be sent by itself instead of being gathered.
  private boolean leavesAlone(FileSlice slice, int skip, ByteBuffer scratch) {
    int size = slice.size() - skip;
    int fitting = Math.min(size, scratch.remaining());
    boolean bySendfile =
        transport.fileTarget() != null && (size >= SENDFILE_BYTES || size > fitting);
    return slice.file() instanceof SendableFile file
        && (bySendfile || fitting == 0 || !file.isWarm(slice.position() + skip, fitting));
  }

  private static int copy(FileSlice slice, int skip, ByteBuffer scratch) throws IOException {
    int wanted = Math.min(slice.size() - skip, scratch.remaining());
    scratch.limit(scratch.position() + wanted);
    int count = slice.file().read(slice.position() + skip, scratch);
    scratch.limit(scratch.capacity());
    if (count < wanted) {
      throw new IOException(slice + " goes past the end of the file");
    }
    return count;
  }

  private long sendAlone(FileSlice slice) throws IOException {
    SendableFile file = (SendableFile) slice.file();
    long position = slice.position() + sentOfFirst;
    int size = slice.size() - sentOfFirst;
    WritableByteChannel channel = transport.fileTarget();
    if (channel == null || !file.isWarm(position, size)) {
      size = Math.min(size, READ_IN_BYTES);
      if (channel == null || !file.isWarm(position, size)) {
        readIn(file, position, size);
        return 0;
      }
    }
    long sent = file.transferTo(position, size, channel);
    if (sent == 0 && position >= file.size()) {
      throw new IOException(slice + " goes past the end of the file");
    }
    consume(sent);
    if (sent < size) {
      state = State.SOCKET_FULL;
    }
    return sent;
  }

  private void readIn(SendableFile file, long position, int size) {
    state = State.READING;
    file.readIn(
        loop,
        position,
        size,
        new Outcome<>() {
          @Override
          public void done(Integer count) {
            state = State.EMPTY;
            reading.ended(null);
          }

          @Override
          public void failed(IOException cause) {
            state = State.EMPTY;
            reading.ended(cause);
          }
        });
  }

  private void consume(long sent) {
    bytes -= sent;
    long left = sent + sentOfFirst;
    for (Payload first = payloads.peek();
        first != null && left >= first.size();
        first = payloads.peek()) {
      left -= first.size();
      payloads.remove().release();
    }
    sentOfFirst = (int) left;
  }
}
