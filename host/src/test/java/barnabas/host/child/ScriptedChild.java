package barnabas.host.child;

import barnabas.process.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// A child process whose messages and exit the test decides.
public class ScriptedChild implements Child {

  public final List<Message> heard = new ArrayList<>();
  public boolean stopped;
  public boolean killed;
  private final Listener listener;
  private final Executor loop;

  /// @param loop runs a task on the supervisor's loop, to its end
  public ScriptedChild(Listener listener, Executor loop) {
    this.listener = listener;
    this.loop = loop;
  }

  public void say(Message.Kind kind, String... fields) {
    loop.execute(() -> listener.onMessage(Message.of(kind, fields)));
  }

  public void end(int exitCode) {
    loop.execute(() -> listener.onExit(exitCode));
  }

  @Override
  public long pid() {
    return 1;
  }

  @Override
  public void send(Message message) {
    heard.add(message);
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public void kill() {
    killed = true;
  }
}
