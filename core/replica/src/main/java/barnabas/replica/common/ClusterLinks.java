package barnabas.replica.common;

import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.metadata.command.Command;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One loop's connections to the other brokers and the controller. Used on that loop.
public interface ClusterLinks {
  Links links();

  /// A broker's address for links; null if it is unknown.
  @Nullable Peer peer(int brokerId);

  /// Reports that the link to a leader has opened or closed.
  void linkChanged(int brokerId, boolean open);

  /// Sends a command to the controller. The response arrives later, on this loop.
  <A> void submit(Command<A> command, int timeoutMs, Consumer<A> answer);
}
