package barnabas.host.child;

import barnabas.metadata.image.ClusterImage;
import java.util.Map;

/// A service that the broker has started. Callable on any thread.
///
/// @param <S> its status in a DescribeNode response
public interface RunningService<S> {
  /// Applies the broker's current configs without blocking.
  ///
  /// @param wanted whether these configs ask for the service on this broker
  void configure(boolean wanted, Map<String, String> configs, ClusterImage image);

  /// Stops the process until the next [#configure], without blocking.
  void suspend(String reason);

  /// @param listener the listener of the requesting client, which determines advertised hosts
  S status(String listener);

  RestartPolicy.Health health();

  /// Waits until the service has stopped.
  void stop();
}
