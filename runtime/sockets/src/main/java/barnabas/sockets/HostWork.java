package barnabas.sockets;

import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The thread pool for CPU-intensive tasks. Shared by all loops; idle threads exit.
public final class HostWork implements Work {

  private static final int THREAD_IDLE_SECONDS = 10;

  private final ThreadPoolExecutor threads;

  public HostWork(int threadCount) {
    threads =
        new ThreadPoolExecutor(
            threadCount,
            threadCount,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("work ", 0).factory());
    threads.allowCoreThreadTimeOut(true);
  }

  @Override
  public <T> void run(Loop owner, Supplier<T> task, Consumer<T> done) {
    threads.execute(
        () -> {
          try {
            T value = task.get();
            owner.post(() -> done.accept(value));
          } catch (RuntimeException | Error e) {
            owner.post(
                () -> {
                  throw new IllegalStateException("a task threw", e);
                });
          }
        });
  }

  /// Rejects further tasks and drops the queued ones.
  public void close() {
    threads.shutdown();
    threads.getQueue().clear();
  }
}
