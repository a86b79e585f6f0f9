package barnabas.host.child;

import barnabas.process.Message;
import barnabas.process.PipedProcess;
import barnabas.world.Loop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;

/// A [Child] that is a real process. It passes the process's [Message]s to a listener on the
/// supervisor's loop. Callable on any thread.
public final class ChildProcess implements Child {
  private static final int LINE_BYTES_MAX = 32 << 10;

  /// Lines queued for the loop. A process that prints more is blocked.
  private static final int WAITING_MAX = 64;

  /// Messages that wait for the process to read them.
  private static final int UNSENT_MAX = 4_096;

  private final PipedProcess process;
  private final Loop loop;
  private final Listener listener;
  private final Semaphore permits = new Semaphore(WAITING_MAX);

  /// Owned by the loop.
  private boolean exited;

  private ChildProcess(PipedProcess process, Loop loop, Listener listener) {
    this.process = process;
    this.loop = loop;
    this.listener = listener;
  }

  /// @param orders the messages that the process needs before it begins
  public static ChildProcess start(
      List<String> command, List<Message> orders, Loop loop, Listener listener) throws IOException {
    var process =
        new PipedProcess(new ProcessBuilder(command).redirectErrorStream(true), UNSENT_MAX);
    var child = new ChildProcess(process, loop, listener);
    var text = new StringBuilder();
    orders.forEach(order -> text.append(order.line()));
    process.send(text.append(Message.of(Message.Kind.BEGIN).line()).toString());
    var _ =
        process
            .read(LINE_BYTES_MAX, child::deliver, child::deliver)
            .thenAccept(exitCode -> loop.post(() -> child.end(exitCode)));
    return child;
  }

  @Override
  public long pid() {
    return process.handle().pid();
  }

  @Override
  public void send(Message message) {
    process.send(message.line());
  }

  /// Standard input stays open: its end would signal that the broker has exited.
  @Override
  public void stop() {
    process.handle().destroy();
  }

  @Override
  public void kill() {
    process.kill();
  }

  private void deliver(String line) {
    Message message = Message.parse(line);
    permits.acquireUninterruptibly();
    loop.post(
        () -> {
          permits.release();
          if (!exited) {
            listener.onMessage(message);
          }
        });
  }

  private void end(int exitCode) {
    exited = true;
    listener.onExit(exitCode);
  }
}
