package barnabas.connect;

import java.util.Locale;

/// What a broker says of its worker.
public enum WorkerState {
  /// This broker runs none.
  DISABLED,
  /// There is no plugin, so none is needed.
  IDLE,
  /// Plugins are being fetched. A worker may run meanwhile, without them.
  INSTALLING,
  STARTING,
  /// It has joined its group, with all plugins that could be installed.
  RUNNING,
  /// It could not be started, and will be tried again.
  FAILED;

  /// As DescribeNode has it.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
