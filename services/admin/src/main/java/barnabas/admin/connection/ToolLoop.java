package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.application.ClientThread;
import barnabas.client.Connector;
import barnabas.world.Loop;
import barnabas.world.Randomness;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The event loop of a command's clients, with a way for the main thread to wait for their results.
public final class ToolLoop implements AutoCloseable {

  private final Loop loop;
  private final Randomness randomness;
  private final Tasks tasks;
  private final Connector connector;
  private final Runnable onClose;

  /// Runs tasks on the loop, as [ClientThread#ask] does.
  public interface Tasks {
    <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> task);
  }

  /// On a thread of its own.
  ///
  /// @throws IllegalArgumentException that names the setting and what is wrong
  public ToolLoop(Map<String, String> settings) {
    var thread = new ClientThread();
    Connector made;
    try {
      made = thread.connector(settings);
    } catch (IllegalArgumentException wrong) {
      thread.close();
      throw wrong;
    }
    this(thread.loop(), thread.randomness(), thread::ask, made, thread::close);
  }

  /// On a thread that outlives it.
  public ToolLoop(ClientThread thread, Connector connector) {
    this(thread.loop(), thread.randomness(), thread::ask, connector, () -> {});
  }

  /// On any loop, such as a simulated one.
  public ToolLoop(
      Loop loop, Randomness randomness, Tasks tasks, Connector connector, Runnable onClose) {
    this.loop = loop;
    this.randomness = randomness;
    this.tasks = tasks;
    this.connector = connector;
    this.onClose = onClose;
  }

  public Loop loop() {
    return loop;
  }

  public Connector connector() {
    return connector;
  }

  public Randomness randomness() {
    return randomness;
  }

  /// Runs `task` on the loop and waits until it has completed the promise that it is given.
  ///
  /// @throws ToolFailure if the promise failed with one
  public <T> T await(Consumer<CompletableFuture<T>> task) {
    return resultOf(tasks.ask(task));
  }

  /// The same, but the wait is left to the result.
  public <T> Supplier<T> begin(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> promise = tasks.ask(task);
    return () -> resultOf(promise);
  }

  private static <T> T resultOf(CompletableFuture<T> promise) {
    try {
      return promise.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ToolFailure failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ToolFailure("interrupted");
    }
  }

  @Override
  public void close() {
    onClose.run();
  }
}
