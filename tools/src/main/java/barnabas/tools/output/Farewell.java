package barnabas.tools.output;

import java.util.concurrent.locks.LockSupport;

/// What a command still does when Ctrl-C or SIGTERM ends it before its time.
public final class Farewell implements AutoCloseable {

  private final Thread hook;

  /// @param task runs on a thread of its own; the process ends once it returns
  public Farewell(Runnable task) {
    hook = new Thread(task);
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /// The command is done by itself. Does not return if Ctrl-C was faster, as it is where the
  /// input's writer ends by it, too: the task needs what the command would close, and has the last
  /// word.
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      while (true) {
        LockSupport.park(hook);
      }
    }
  }
}
