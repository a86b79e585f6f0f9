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

/// The event loop of a command's clients, with a way for the main thread to wait for their results.
public final class ToolLoop implements AutoCloseable {

  private final ClientThread thread;
  private final boolean ownsThread;
  private final Connector connector;

  /// @throws IllegalArgumentException that names the setting and what is wrong
  public ToolLoop(Map<String, String> settings) {
    thread = new ClientThread();
    ownsThread = true;
    try {
      connector = thread.connector(settings);
    } catch (IllegalArgumentException wrong) {
      thread.close();
      throw wrong;
    }
  }

  /// On a thread that outlives it.
  public ToolLoop(ClientThread thread, Connector connector) {
    this.thread = thread;
    this.ownsThread = false;
    this.connector = connector;
  }

  public Loop loop() {
    return thread.loop();
  }

  public Connector connector() {
    return connector;
  }

  public Randomness randomness() {
    return thread.randomness();
  }

  /// Runs `task` on the loop and waits until it has completed the promise that it is given.
  ///
  /// @throws ToolFailure if the promise failed with one
  public <T> T await(Consumer<CompletableFuture<T>> task) {
    try {
      return thread.ask(task).get();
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
    if (ownsThread) {
      thread.close();
    }
  }
}
