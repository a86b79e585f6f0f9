package barnabas.host.logging;

import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/// A bounded queue of log output that a dedicated thread writes in order, so an unread pipe blocks
/// only that thread. Shared by all threads, and guarded by this object.
///
/// Once the queue is full, lines are dropped until half of it is free, so a slow reader sees a few
/// long gaps. Each gap is replaced by a line with the number of dropped lines.
final class LogQueue implements Runnable {
  private final PrintStream log;
  private final int bytesMax;
  private final LongFunction<String> gapLine;

  /// The first stays until it is written.
  private final Queue<Text> texts = new ArrayDeque<>();

  private long queuedBytes;
  private long droppedCount;

  private LogQueue(PrintStream log, int bytesMax, LongFunction<String> gapLine) {
    this.log = log;
    this.bytesMax = bytesMax;
    this.gapLine = gapLine;
  }

  /// @param gapLine the line for a number of dropped ones
  static LogQueue start(PrintStream log, int bytesMax, LongFunction<String> gapLine) {
    var queue = new LogQueue(log, bytesMax, gapLine);
    Thread.ofPlatform().name("log").daemon().start(queue);
    return queue;
  }

  /// Queues a line of the log, or drops it.
  void offer(String line) {
    var text = new Text(log, line);
    synchronized (this) {
      if (droppedCount > 0 || queuedBytes + text.bytes.length > bytesMax) {
        droppedCount++;
        notifyAll();
      } else {
        add(text);
      }
    }
  }

  /// Queues text regardless of the bound, for the few startup and shutdown messages.
  void put(PrintStream stream, String message) {
    add(new Text(stream, message));
  }

  /// Waits until all is written, or the time is over.
  synchronized void drain(long waitMsMax) {
    long leftNanos = TimeUnit.MILLISECONDS.toNanos(waitMsMax);
    long endNanos = System.nanoTime() + leftNanos;
    try {
      while ((!texts.isEmpty() || droppedCount > 0) && leftNanos > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        leftNanos = endNanos - System.nanoTime();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void run() {
    while (true) {
      try {
        Text text = next();
        text.stream.write(text.bytes, 0, text.bytes.length);
        text.stream.flush();
        written();
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private synchronized void add(Text text) {
    texts.add(text);
    queuedBytes += text.bytes.length;
    notifyAll();
  }

  private synchronized Text next() throws InterruptedException {
    while (texts.isEmpty() && droppedCount == 0) {
      wait();
    }
    if (droppedCount > 0 && queuedBytes <= bytesMax / 2) {
      put(log, gapLine.apply(droppedCount));
      droppedCount = 0;
    }
    return texts.element();
  }

  private synchronized void written() {
    queuedBytes -= texts.remove().bytes.length;
    if (texts.isEmpty()) {
      notifyAll();
    }
  }

  private static final class Text {
    private final PrintStream stream;
    private final byte[] bytes;

    Text(PrintStream stream, String message) {
      this.stream = stream;
      this.bytes = message.getBytes(stream.charset());
    }
  }
}
