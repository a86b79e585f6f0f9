package barnabas.sockets;

import barnabas.world.Loop;
import barnabas.world.Meter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An event loop on a platform thread, with a mailbox, timers and, unless it is a blocking loop,
/// sockets.
///
/// One iteration, called a turn, waits and then handles ready sockets, messages, due timers and
/// end-of-turn tasks. Messages to other loops are also sent at the turn's end, before socket
/// writes. The loop sleeps only when it has nothing to do, and only a message, a timer or a socket
/// wakes it. A burst of messages is spread over several turns, so that sockets are served in
/// between; timers wait for its end.
///
/// Short blocking work, such as a journal write, can run between two turns on the loop's own
/// thread: see [#betweenTurns].
public final class HostLoop implements Loop {

  private static final long DELAY_MS_MAX = 365L * 24 * 3600 * 1000;
  private static final long NANOS_PER_MS = 1_000_000;
  private static final long MESSAGES_NANOS_PER_TURN = 3 * NANOS_PER_MS;
  private static final int STANDBY_SECONDS = 60;
  private static final int SCRATCH_BYTES = 128 << 10;

  private final String name;
  private final boolean daemon;
  private final WaitStrategy waiting;
  private final Mailbox mailbox = new Mailbox();
  private final TimerHeap timers = new TimerHeap();
  private final ArrayDeque<Runnable> turnEnd = new ArrayDeque<>();
  private final Outbox outbox = new Outbox();
  private final TurnTimer watch;
  private final Clock clock;
  private final Failure failure;
  private final BlockingWork blockingWork;
  private final CountDownLatch ended = new CountDownLatch(1);

  /// Hands the loop to a thread that was held up before.
  private final SynchronousQueue<HostLoop> standby = new SynchronousQueue<>();

  /// The sockets of [#handOver] whose tasks have not run.
  private final Set<SelectableChannel> arriving = ConcurrentHashMap.newKeySet();

  private volatile boolean socketsClosed;
  private boolean running = true;

  /// The first message that was taken from the mailbox and has not run yet.
  private Mailbox.@Nullable Entry backlog;

  /// When the mailbox was last read.
  private long takenNanos;

  /// The thread that runs the loop; null while it does blocking work between two turns.
  private volatile @Nullable Thread thread;

  /// Handles an uncaught exception, which is a bug that may have left state inconsistent. The loop
  /// runs nothing after it.
  public interface Failure {
    /// Called once, on the loop's thread.
    void escaped(Loop loop, Throwable cause);
  }

  /// A loop's thread, which identifies the sending loop of a message.
  private static final class LoopThread extends Thread {
    private final HostLoop loop;
    private @Nullable ByteBuffer scratch;

    LoopThread(HostLoop loop) {
      super(loop.name);
      this.loop = loop;
      setDaemon(loop.daemon);
    }

    @Override
    public void run() {
      while (!loop.run(this) && loop.standBy()) {
        loop.thread = this;
      }
    }
  }

  /// The offset of a test loop's time from the system's, so that a test can advance time.
  public interface Clock {
    /// The offset in nanoseconds, which never decreases. Called on any thread; a waiting loop
    /// rereads it when a message wakes it.
    long aheadNanos();
  }

  private HostLoop(
      String name, boolean blocking, Meter meter, @Nullable Clock testClock, Failure failure) {
    this.name = name;
    this.daemon = testClock != null;
    var first = new LoopThread(this);
    this.thread = first;
    this.waiting = blocking ? new WaitStrategy.Parked(first) : new WaitStrategy.OnSelector();
    this.blockingWork = new BlockingWork(name, this::goOnElsewhere, this::bugMet);
    this.watch = new TurnTimer(name, blocking || testClock != null, meter);
    this.clock = testClock == null ? () -> 0 : testClock;
    this.failure = failure;
  }

  /// Starts a loop with a selector. It must never block.
  public static HostLoop selecting(String name, Meter meter, Failure failure) {
    return started(new HostLoop(name, false, meter, null, failure));
  }

  /// The same for a test: with its own clock, no slow-turn warnings, and a daemon thread.
  public static HostLoop selecting(String name, Meter meter, Clock clock, Failure failure) {
    return started(new HostLoop(name, false, meter, clock, failure));
  }

  /// A loop without sockets that may block, started: for a directory's journal and the quorum.
  public static HostLoop blocking(String name, Meter meter, Failure failure) {
    return started(new HostLoop(name, true, meter, null, failure));
  }

  /// The same for a test.
  public static HostLoop blocking(String name, Meter meter, Clock clock, Failure failure) {
    return started(new HostLoop(name, true, meter, clock, failure));
  }

  private static HostLoop started(HostLoop loop) {
    Objects.requireNonNull(loop.thread).start();
    return loop;
  }

  /// Ends the loop once the messages that came before this call have run, closes its sockets, and
  /// waits for that unless called on the loop itself.
  public void stop() {
    if (Thread.currentThread() instanceof LoopThread sender && sender.loop.current()) {
      sender.loop.outbox.send();
    }
    var letter = new Mailbox.Entry(() -> running = false, null);
    deliver(letter, letter);
    if (current()) {
      return;
    }
    try {
      ended.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public long wallMs() {
    return System.currentTimeMillis() + clock.aheadNanos() / NANOS_PER_MS;
  }

  @Override
  public long nanos() {
    return System.nanoTime() + clock.aheadNanos();
  }

  @Override
  public void post(Runnable message) {
    if (Thread.currentThread() instanceof LoopThread sender
        && sender.loop != this
        && sender.loop.current()) {
      sender.loop.outbox.add(this, message);
    } else {
      var letter = new Mailbox.Entry(message, null);
      deliver(letter, letter);
    }
  }

  /// Puts letters into the mailbox that are linked from the last to the first.
  void deliver(Mailbox.Entry first, Mailbox.Entry last) {
    if (mailbox.add(first, last)) {
      waiting.wake();
    }
  }

  @Override
  public Timer after(long delayMs, Runnable task) {
    requireCurrent();
    if (delayMs < 0) {
      throw new IllegalArgumentException("negative delay of " + delayMs + " ms");
    }
    return timers.add(nanos() + Math.min(delayMs, DELAY_MS_MAX) * NANOS_PER_MS, task);
  }

  @Override
  public void atTurnEnd(Runnable task) {
    requireCurrent();
    turnEnd.add(task);
  }

  @Override
  public boolean current() {
    return Thread.currentThread() == thread;
  }

  @Override
  public void requireCurrent() {
    if (Thread.currentThread() != thread) {
      throw new IllegalStateException(name + " was used on " + Thread.currentThread().getName());
    }
  }

  @Override
  public long busyNanos() {
    return watch.busyNanos();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String toString() {
    return name;
  }

  /// Whether this loop may block.
  public boolean blocking() {
    return waiting instanceof WaitStrategy.Parked;
  }

  /// Runs a task on this loop that takes over a socket, or closes the socket if the loop ends
  /// first. Callable on any thread.
  void handOver(SelectableChannel channel, Runnable task) {
    arriving.add(channel);
    if (socketsClosed) {
      HostConnection.release(channel);
      arriving.remove(channel);
      return;
    }
    runOrPost(
        () -> {
          arriving.remove(channel);
          task.run();
        });
  }

  /// Watches a socket. Only on this loop, which must not be a blocking one.
  SelectionKey register(SelectableChannel channel, int operations, WaitStrategy.Ready handler)
      throws IOException {
    requireCurrent();
    if (!(waiting instanceof WaitStrategy.OnSelector selector)) {
      throw new IllegalStateException(name + " has no sockets");
    }
    return selector.register(channel, operations, handler);
  }

  /// Runs blocking work on this loop's thread right after the current turn. It does not run as part
  /// of the loop, so it must post its results. If it blocks for long, another thread takes over the
  /// loop. Only on this loop, which must not be a blocking one.
  public void betweenTurns(Runnable work) {
    requireCurrent();
    blockingWork.add(work);
  }

  /// A direct buffer for use within one call; null on a thread that runs no loop.
  public static @Nullable ByteBuffer scratch() {
    if (!(Thread.currentThread() instanceof LoopThread own)) {
      return null;
    }
    ByteBuffer memory = own.scratch;
    if (memory == null) {
      memory = ByteBuffer.allocateDirect(SCRATCH_BYTES);
      own.scratch = memory;
    }
    return memory;
  }

  /// @return whether the loop has ended; if not, another thread has it
  private boolean run(LoopThread own) {
    try {
      while (running || blockingWork.isDue()) {
        if (running) {
          turn();
        }
        if (blockingWork.isDue()) {
          thread = null;
          if (!blockingWork.run()) {
            return false;
          }
          thread = own;
        }
      }
    } catch (Throwable escaped) {
      failure.escaped(this, escaped);
    }
    blockingWork.stop();
    socketsClosed = true;
    arriving.forEach(HostConnection::release);
    waiting.close();
    ended.countDown();

    return true;
  }

  /// Waits to take the loop over again. A new thread would need its own direct memory, which only a
  /// collection frees.
  ///
  /// @return whether the calling thread has the loop
  private boolean standBy() {
    try {
      for (int i = 0; i < STANDBY_SECONDS && ended.getCount() > 0; i++) {
        if (standby.poll(1, TimeUnit.SECONDS) != null) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private void bugMet(Throwable bug) {
    post(
        () -> {
          throw new IllegalStateException("a blocking task threw an exception", bug);
        });
  }

  private void goOnElsewhere() {
    if (standby.offer(this)) {
      return;
    }
    var other = new LoopThread(this);
    thread = other;
    other.start();
  }

  private void turn() throws IOException {
    waiting.await(backlog == null ? nanosToWait() : 0);
    boolean takes = backlog == null;
    backlog = takes ? mailbox.takeAll() : backlog;
    watch.begin();
    takenNanos = takes ? watch.lastLapNanos() : takenNanos;
    for (SelectionKey key : waiting.ready()) {
      var handler = (WaitStrategy.Ready) key.attachment();
      handler.ready(key);
      watch.lap(handler);
    }
    runMessages();
    for (var due = dueTimer(); due != null; due = dueTimer()) {
      due.task.run();
      watch.lap(due.task);
    }
    for (Runnable task = turnEnd.poll(); task != null; task = turnEnd.poll()) {
      if (task instanceof HostConnection) {
        outbox.send();
      }
      task.run();
      watch.lap(task);
    }
    outbox.send();
    watch.end();
  }

  private void runMessages() {
    long beganNanos = watch.lastLapNanos();
    while (backlog != null && watch.lastLapNanos() - beganNanos < MESSAGES_NANOS_PER_TURN) {
      Runnable message = backlog.message;
      backlog = backlog.next;
      message.run();
      watch.lap(message);
    }
  }

  /// A timer runs after all messages that had arrived when it fell due, so that a timeout does not
  /// overtake the message that would cancel it.
  private TimerHeap.@Nullable Entry dueTimer() {
    return timers.isEmpty() || backlog != null
        ? null
        : timers.takeDue(takenNanos + clock.aheadNanos());
  }

  private long nanosToWait() {
    long nanos = Long.MAX_VALUE;
    if (!timers.isEmpty()) {
      nanos = timers.firstDeadlineNanos() - nanos();
    }
    return nanos > 0 && !blockingWork.isDue() && mailbox.fallAsleep() ? nanos : 0;
  }
}
