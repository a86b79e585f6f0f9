package barnabas.host.child;

import barnabas.process.Message;
import java.io.IOException;

/// A child process of the broker. Callable on any thread.
public interface Child {
  long pid();

  /// Sends without blocking. The message is dropped if the process stopped reading long ago.
  void send(Message message);

  /// Asks the process to exit.
  void stop();

  void kill();

  /// Receives a child's messages in order, and then its exit, on the supervisor's loop.
  interface Listener {
    void onMessage(Message message);

    void onExit(int exitCode);
  }

  /// Starts a child, or throws with a message for the user.
  interface Starter {
    Child start(Listener listener) throws IOException;
  }
}
