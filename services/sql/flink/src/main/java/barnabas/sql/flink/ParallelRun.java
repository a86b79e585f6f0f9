package barnabas.sql.flink;

import barnabas.sql.engine.JobThreads;
import barnabas.sql.engine.Packet;
import barnabas.sql.type.Cancellation;
import barnabas.sql.type.Evaluation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import org.jspecify.annotations.Nullable;

/// Runs independent parts of some work on a thread each, and emits their packets on the owner's
/// thread in the order of their positions. The owner must close it.
///
/// A part buffers its packets. At [#BUFFER_BYTES_MAX] it pauses until they have been emitted.
final class ParallelRun implements AutoCloseable {
  static final int BUFFER_BYTES_MAX = 2 << 20;

  /// Unbounded, since a paused part keeps its thread.
  private static final Executor THREADS =
      JobThreads.pool("shard", 0, Integer.MAX_VALUE, new SynchronousQueue<>());

  private final List<Buffer> buffers = new ArrayList<>();

  /// One part of the work.
  interface Part {
    void run(Output out);
  }

  /// The output of a part.
  interface Output extends Packet.Output {
    /// Sets the position of the following packets. At equal positions, the earlier part goes first.
    void moveTo(long position);
  }

  private ParallelRun() {}

  static ParallelRun start(List<Part> parts) {
    var run = new ParallelRun();
    try {
      for (Part part : parts) {
        var buffer = new Buffer();
        THREADS.execute(() -> buffer.fill(part));
        run.buffers.add(buffer);
      }
      return run;
    } catch (RuntimeException | Error e) {
      run.close();
      throw e;
    }
  }

  /// Returns or throws only when all parts have ended. A single part runs on this thread.
  static void run(List<Part> parts, Packet.Output target) {
    if (parts.size() == 1) {
      parts.getFirst().run(new Unbuffered(target));
      return;
    }
    try (ParallelRun run = start(parts)) {
      run.emit(target);
    }
  }

  /// Waits until each part has ended or paused.
  ///
  /// @return whether all have ended without a failure
  /// @throws CancellationException if the thread is interrupted
  boolean await() {
    buffers.forEach(Buffer::awaitPause);
    return buffers.stream().allMatch(each -> each.ended && each.failure == null);
  }

  /// Emits packets until all parts have ended, or throws a part's failure at its position.
  ///
  /// @throws CancellationException if the thread is interrupted
  void emit(Packet.Output target) {
    buffers.forEach(Buffer::awaitPause);
    for (Buffer next = earliest(); next != null; next = earliest()) {
      if (!next.entries.isEmpty()) {
        target.accept(next.entries.take());
      } else if (next.failure instanceof RuntimeException e) {
        throw e;
      } else if (next.failure instanceof Error e) {
        throw e;
      } else {
        next.running = true;
        next.resumed.release();
        next.awaitPause();
      }
    }
  }

  /// Cancels the parts that have not ended, and waits for them.
  @Override
  public void close() {
    buffers.forEach(Buffer::cancel);
  }

  private @Nullable Buffer earliest() {
    Buffer earliest = null;
    for (Buffer each : buffers) {
      boolean complete = each.ended && each.failure == null && each.entries.isEmpty();
      if (!complete && (earliest == null || each.nextPosition() < earliest.nextPosition())) {
        earliest = each;
      }
    }
    return earliest;
  }

  private record Unbuffered(Packet.Output target) implements Output {
    @Override
    public void accept(Packet packet) {
      target.accept(packet);
    }

    @Override
    public void moveTo(long position) {}
  }

  /// A queue of packets with their positions.
  private static final class Packets {
    private long[] positions = new long[64];
    private Packet[] packets = new Packet[64];
    private int size;
    private int taken;

    void add(long position, Packet packet) {
      if (taken == size) {
        Arrays.fill(packets, 0, size, null);
        taken = 0;
        size = 0;
      } else if (size == packets.length) {
        positions = Arrays.copyOf(positions, 2 * size);
        packets = Arrays.copyOf(packets, 2 * size);
      }
      positions[size] = position;
      packets[size++] = packet;
    }

    boolean isEmpty() {
      return taken == size;
    }

    long firstPosition() {
      return positions[taken];
    }

    /// Loads the packets from another core's cache, in a loop whose waits overlap.
    long prefetch() {
      long sum = 0;
      for (int at = taken; at < size; at++) {
        sum += packets[at].content().prefetch();
      }
      return sum;
    }

    Packet take() {
      return packets[taken++];
    }
  }

  /// The packets of one part. Owned by the part's thread while it is `running`, and else by the
  /// owner's; the semaphores hand it over.
  private static final class Buffer implements Output {
    private final Packets entries = new Packets();
    private final Semaphore paused = new Semaphore(0);
    private final Semaphore resumed = new Semaphore(0);
    private long position = Long.MIN_VALUE;
    private long bytes;
    private boolean ended;
    private @Nullable Throwable failure;

    /// Used only by the owner's thread.
    private boolean running = true;

    /// Only keeps the compiler from eliding the reads of [Packets#prefetch].
    @SuppressWarnings("UnusedVariable")
    private long prefetched;

    private final Cancellation cancellation = new Cancellation();

    @Override
    public void moveTo(long next) {
      position = next;
    }

    @Override
    public void accept(Packet packet) {
      entries.add(position, packet);
      bytes += packet.heapBytes();
      // The owner might wait for a large row's permit before it resumes this part.
      if (bytes > BUFFER_BYTES_MAX && !Evaluation.current().isLarge()) {
        bytes = 0;
        paused.release();
        acquire(resumed);
      }
    }

    long nextPosition() {
      return entries.isEmpty() ? position : entries.firstPosition();
    }

    void fill(Part part) {
      cancellation.attach();
      try {
        part.run(this);
      } catch (RuntimeException | Error e) {
        failure = e;
      }
      ended = true;
      cancellation.detach();
      paused.release();
    }

    void awaitPause() {
      if (running) {
        acquire(paused);
        running = false;
        prefetched = entries.prefetch();
      }
    }

    /// Waits for the part's end, because the owner may close the state that the part uses.
    void cancel() {
      if (!cancellation.cancel()) {
        return;
      }
      // A user-defined function may ignore the interrupt.
      resumed.release(Integer.MAX_VALUE - 1);
      while (running || cancellation.isAttached()) {
        paused.acquireUninterruptibly();
        running = false;
      }
    }

    private static void acquire(Semaphore semaphore) {
      try {
        semaphore.acquire();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CancellationException("The query was cancelled.");
      }
    }
  }
}
