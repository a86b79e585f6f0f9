package barnabas.host.child;

import barnabas.connect.Message;
import java.io.IOException;

/// A process that the broker has started. Callable on any thread.
public interface Child {
  long pid();

  /// Does not wait. A process that has long stopped reading loses it.
  void tell(Message message);

  /// Asks it to end.
  void stop();

  void kill();

  /// Hears a child, on its supervisor's loop: its messages in order, and then its end.
  interface Listener {
    void said(Message message);

    void ended(int exitCode);
  }

  /// Starts one, or throws a line for the user.
  interface Starter {
    Child start(Listener listener) throws IOException;
  }
}
