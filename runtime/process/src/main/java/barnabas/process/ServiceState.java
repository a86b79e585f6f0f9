package barnabas.process;

import java.util.Locale;

/// The state that a broker reports for its Connect worker or SQL server.
public enum ServiceState {
  /// This broker runs none.
  DISABLED,
  /// None is needed: there is no plugin, `sql.node` is not set, or it names another broker and this
  /// one is no standby.
  IDLE,
  /// Plugins are being fetched. A worker may run meanwhile, without them.
  INSTALLING,
  STARTING,
  /// It serves. A worker has joined its group, with all plugins that could be installed.
  RUNNING,
  /// A SQL server that answers statements, while another one runs the persistent queries.
  STANDBY,
  /// It could not be started, and will be tried again.
  FAILED;

  /// As DescribeNode has it.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
