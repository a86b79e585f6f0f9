package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.NodeSnapshot;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Admin clients for querying individual nodes. A controller-only node has only controller
/// listeners, whose TLS and SASL settings may differ from the brokers'. Owned by one command.
final class NodeAccess implements AutoCloseable {

  private static final String CONFIG = "--controller-config";

  private final BlockingAdmin admin;
  private final @Nullable BlockingAdmin forControllers;

  NodeAccess(Options options) {
    admin = options.connecting.admin();
    try {
      forControllers =
          options.config == null
              ? null
              : options.connecting.withOnly(options.config).adminForSingleNodes();
    } catch (ToolFailure wrong) {
      admin.close();
      throw wrong;
    }
  }

  /// The client for the brokers.
  BlockingAdmin admin() {
    return admin;
  }

  /// A controller is tried with both clients: a restart may move it to another listener.
  ///
  /// @throws ToolFailure if the node does not answer
  NodeSnapshot facts(ClusterSnapshot cluster, int id) {
    String advice = "";
    if (!cluster.brokers().containsKey(id)) {
      if (forControllers != null) {
        try {
          return NodeSnapshot.of(forControllers, cluster, id);
        } catch (ToolFailure e) {
          advice = "; with " + CONFIG + ": " + e.getMessage();
        }
      } else if (cluster.state(id) == ClusterSnapshot.State.UP) {
        advice = "; if its controller listener needs other properties, give " + CONFIG + " FILE";
      }
    }
    try {
      return NodeSnapshot.of(admin, cluster, id);
    } catch (ToolFailure e) {
      String reason = "node " + id + " can't be asked: " + e.getMessage();
      // Other properties do not help while the port is closed, as in each restart.
      throw new ToolFailure(e.isConnectionRefused() ? reason : reason + advice);
    }
  }

  @Override
  public void close() {
    admin.close();
    if (forControllers != null) {
      forControllers.close();
    }
  }

  /// Connection options for brokers and controllers.
  static final class Options {
    @Mixin ConnectionOptions connecting = new ConnectionOptions();

    @Option(
        names = CONFIG,
        paramLabel = "FILE",
        description =
            "Client properties for nodes that are only controllers, if their listener needs others.")
    @Nullable String config;
  }
}
