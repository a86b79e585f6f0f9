package barnabas.sim.ports;

import barnabas.wire.Payload;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.FileSlice;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One end of a simulated TCP connection between two loops. Data travels in pieces of random size.
/// At most one window is in flight, so a paused reader causes backpressure. Owned by its loop.
public final class SimConnection implements Connection {
  private final SimWorld world;
  private final SimNode.ProcessRun run;
  private final Network.Address local;
  private final Network.Address remote;
  private final ArrayDeque<Payload> outgoing = new ArrayDeque<>();
  private final ArrayDeque<ByteBuffer> incoming = new ArrayDeque<>();

  /// What the other end has sent and this end has yet to notice, oldest first.
  private final ArrayDeque<Runnable> underWay = new ArrayDeque<>();

  /// The events that have come while the connection belongs to no loop.
  private final List<Runnable> deferred = new ArrayList<>();

  private SimLoop loop;
  private ConnectionHandler handler;
  private boolean detached;
  private @Nullable ByteBuffer leaving;
  private @Nullable SimConnection peer;
  private @Nullable SimWire wire;
  private int listenerPort;
  private long queuedBytes;
  private long underWayBytes;
  private int takenBytes;
  private long lastArrivalNanos;
  private boolean waitsForDrain;
  private boolean paused;
  private boolean opened;
  private boolean closed;
  private boolean flushDue;
  private boolean resting;
  private @Nullable String endReason;

  SimConnection(
      SimWorld world,
      SimNode.ProcessRun processRun,
      SimLoop loop,
      Network.Address local,
      Network.Address remote,
      ConnectionHandler handler) {
    this.world = world;
    this.run = processRun;
    this.loop = loop;
    this.local = local;
    this.remote = remote;
    this.handler = handler;
  }

  @Override
  public Network.Address remote() {
    return remote;
  }

  @Override
  public Network.Address local() {
    return local;
  }

  @Override
  public void send(List<? extends Payload> payloads) {
    for (Payload payload : payloads) {
      if (closed) {
        payload.release();
      } else {
        if (!isInItsFiles(payload)) {
          throw new IllegalStateException("a slice extends past the end of its file");
        }
        outgoing.add(payload);
        queuedBytes += payload.size();
      }
    }
    if (!flushDue && !closed) {
      flushDue = true;
      loop.atTurnEnd(
          () -> {
            flushDue = false;
            flush();
            waitsForDrain = queuedBytes > 0;
          });
    }
  }

  @Override
  public long queuedBytes() {
    return queuedBytes;
  }

  @Override
  public void pauseReading() {
    paused = true;
  }

  @Override
  public void resumeReading() {
    if (paused) {
      paused = false;
      deliver(world.nanos(), this::takeIn);
    }
  }

  @Override
  public void close(String reason) {
    if (closed) {
      return;
    }
    SimConnection other = peer();
    if (other.run.alive()) {
      carry(other, () -> other.ends("end of stream"));
    }
    end(reason);
  }

  @Override
  public @Nullable Detached detach() {
    if (closed || queuedBytes > 0) {
      return null;
    }
    detached = true;
    return this::attach;
  }

  private void attach(Loop target, ConnectionHandler next) {
    target.requireCurrent();
    world.count("a connection moves to another loop");
    loop = (SimLoop) target;
    handler = next;
    detached = false;
    paused = false;
    deferred.forEach(event -> deliver(world.nanos(), event));
    deferred.clear();
    handler.opened(this);
    takeIn();
  }

  /// Runs an event at this end, on the loop that has the connection by then.
  private void deliver(long atNanos, Runnable event) {
    SimLoop addressed = loop;
    addressed.deliver(
        atNanos,
        () -> {
          if (detached) {
            deferred.add(event);
          } else if (loop != addressed) {
            deliver(world.nanos(), event);
          } else {
            event.run();
          }
        });
  }

  void join(SimConnection other, int port) {
    peer = other;
    listenerPort = port;
    wire = world.wires().wire(run.node().name(), other.run.node().name());
  }

  /// Reports when data that is sent now arrives at the other machine.
  void transit(LongConsumer arrival) {
    Objects.requireNonNull(wire).carry(listenerPort, arrival);
  }

  /// Nothing that it sends arrives for so long.
  void delay(long nanos) {
    lastArrivalNanos = Math.max(lastArrivalNanos, world.nanos() + nanos);
  }

  void open() {
    if (!closed) {
      opened = true;
      handler.opened(this);
      takeIn();
    }
  }

  /// Tells the other end that the process at this end is gone.
  void resetPeer() {
    SimConnection other = peer();
    carry(other, () -> other.end("reset by peer"));
  }

  /// Bytes have arrived.
  private void arrive(ByteBuffer piece) {
    if (closed) {
      world.count("data arrives on a half-open connection");
    } else {
      incoming.add(piece);
      takeIn();
    }
  }

  /// The other end has closed; what arrived before is still read.
  private void ends(String reason) {
    endReason = reason;
    takeIn();
  }

  private void takeIn() {
    SimNode.Reading pace = run.node().reading();
    int left = pace.bytes();
    while (opened && !closed && !detached && !paused && !resting) {
      ByteBuffer piece = incoming.peek();
      if (piece == null) {
        break;
      }
      if (left == 0) {
        rest(pace);
        break;
      }
      ByteBuffer target = handler.readBuffer();
      int count = Math.min(left, Math.min(piece.remaining(), target.remaining()));
      left -= count;
      if (count == 0) {
        throw new IllegalStateException("a handler returned a full buffer");
      }
      target.put(piece.slice(piece.position(), count));
      piece.position(piece.position() + count);
      if (!piece.hasRemaining()) {
        incoming.remove();
      }
      acknowledge(count);
      handler.received(count);
    }
    String reason = endReason;
    if (reason != null && opened && !closed && !detached && incoming.isEmpty()) {
      end(reason);
    }
  }

  /// Stops reading for a while.
  private void rest(SimNode.Reading pace) {
    resting = true;
    deliver(
        world.nanos() + pace.everyNanos(),
        () -> {
          resting = false;
          takeIn();
        });
  }

  /// Reopens the sender's window once half of it has been read.
  private void acknowledge(int count) {
    takenBytes += count;
    SimConnection sender = peer();
    if (2 * takenBytes >= world.tuning().windowBytes() && sender.run.alive()) {
      int taken = takenBytes;
      takenBytes = 0;
      transit(at -> sender.acknowledgedAt(at, taken));
    }
  }

  private void acknowledgedAt(long nanos, int count) {
    deliver(
        nanos,
        () -> {
          underWayBytes -= count;
          flush();
        });
  }

  private void flush() {
    while (!closed && opened && underWayBytes < world.tuning().windowBytes()) {
      ByteBuffer from = leaving();
      if (from == null) {
        break;
      }
      int bytesMax = 1 + world.random().nextInt(world.tuning().pieceBytesMax());
      if (bytesMax < from.remaining()) {
        world.count("a byte stream arrives in pieces");
      }
      byte[] piece = new byte[Math.min(from.remaining(), bytesMax)];
      from.get(piece);
      transmit(piece);
      queuedBytes -= piece.length;
      underWayBytes += piece.length;
      releaseLeft();
    }
    if (queuedBytes > 0 && !closed) {
      world.count("a sender waits for its window");
    }
    if (waitsForDrain && queuedBytes == 0 && !closed) {
      waitsForDrain = false;
      handler.drained();
    }
  }

  private void transmit(byte[] piece) {
    SimConnection receiver = peer();

    world.trace().mix(piece);
    carry(receiver, () -> receiver.arrive(ByteBuffer.wrap(piece)));
  }

  /// Runs an event at the other end, after everything that was sent before. A machine that no
  /// longer knows the connection resets it.
  private void carry(SimConnection receiver, Runnable happening) {
    transit(
        at -> {
          lastArrivalNanos = Math.max(lastArrivalNanos, at);
          if (receiver.run.alive()) {
            // Events that follow a moved connection may overtake each other, so each takes the
            // oldest.
            receiver.underWay.add(happening);
            receiver.deliver(lastArrivalNanos, () -> receiver.underWay.remove().run());
          } else if (run.alive() && !closed) {
            loop.deliver(lastArrivalNanos, receiver::resetPeer);
          }
        });
  }

  /// The bytes of the first payload that haven't left; null if nothing is queued. Empty payloads
  /// are passed over.
  private @Nullable ByteBuffer leaving() {
    while (leaving == null && !outgoing.isEmpty()) {
      if (!isInItsFiles(outgoing.element())) {
        // As on a real socket: a former leader may truncate records that it has queued.
        close("a file was cut while its slice was queued");
        return null;
      }
      leaving = bytesOf(outgoing.element());
      releaseLeft();
    }
    return leaving;
  }

  private void releaseLeft() {
    if (leaving != null && !leaving.hasRemaining()) {
      leaving = null;
      outgoing.remove().release();
    }
  }

  private static boolean isInItsFiles(Payload payload) {
    return switch (payload) {
      case Payload.Sequence sequence ->
          sequence.parts().stream().allMatch(SimConnection::isInItsFiles);
      case FileSlice slice when slice.size() > 0 && slice.file() instanceof SimFile file -> {
        ByteBuffer last = ByteBuffer.allocate(1);
        file.readCached(slice.position() + slice.size() - 1, last);
        yield !last.hasRemaining();
      }
      default -> true;
    };
  }

  /// What would be sent for a payload, which may be a slice of a simulated file.
  public static ByteBuffer bytesOf(Payload payload) {
    switch (payload) {
      case Payload.Memory memory -> {
        return memory.bytes().duplicate();
      }
      case Payload.Sequence sequence -> {
        ByteBuffer bytes = ByteBuffer.allocate(sequence.size());
        sequence.parts().forEach(part -> bytes.put(bytesOf(part)));
        return bytes.flip();
      }
      case FileSlice slice when slice.file() instanceof SimFile file -> {
        ByteBuffer bytes = ByteBuffer.allocate(slice.size());
        file.readCached(slice.position(), bytes);
        return bytes.flip();
      }
      default ->
          throw new IllegalArgumentException(
              "the payload is neither a buffer nor a simulated file slice: " + payload);
    }
  }

  /// Ends this end only.
  void end(String reason) {
    if (closed) {
      return;
    }
    closed = true;
    leaving = null;
    queuedBytes = 0;
    while (!outgoing.isEmpty()) {
      outgoing.remove().release();
    }
    incoming.clear();
    run.network().forget(this);
    deliver(world.nanos(), () -> handler.closed(reason));
  }

  private SimConnection peer() {
    SimConnection other = peer;
    if (other == null) {
      throw new IllegalStateException("not joined");
    }
    return other;
  }
}
