package barnabas.host.sql;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part that a broker's SQL server has in its cluster. A change restarts the server.
///
/// @param node the broker's id
/// @param preferred whether `sql.node` names the broker
/// @param replicas the replication factor of new SQL topics; 1 if no other broker runs a server
/// @param checkpointReplicas the same for checkpoints; 0 if they are not replicated
public record SqlRole(int node, boolean preferred, int replicas, int checkpointReplicas) {
  private static final int REPLICAS_MAX = 3;

  /// Null if the broker runs no SQL server.
  public static @Nullable SqlRole of(int node, Map<String, String> configs, ClusterImage image) {
    int level = image.features().getOrDefault(Features.BARNABAS_VERSION, (short) 0);
    return of(node, configs, image.brokers().size(), level);
  }

  /// @param brokers the registered ones, whether live or not
  /// @param level of the feature `barnabas.version`
  static @Nullable SqlRole of(int node, Map<String, String> configs, int brokers, int level) {
    String chosen = configs.getOrDefault("sql.node", "").strip();
    boolean preferred = chosen.equals(Integer.toString(node));
    int replicas = level < Features.SQL_FAILOVER_LEVEL ? 1 : Math.clamp(brokers, 1, REPLICAS_MAX);
    boolean standby = !chosen.isEmpty() && replicas > 1 && isOn(configs, "sql.standby.enable");
    // A backup finds checkpoints only in topics, so a single broker writes them there too.
    boolean replicated =
        (replicas > 1 || level >= Features.SQL_LEVEL)
            && isOn(configs, "sql.checkpoint.replication.enable");
    return preferred || standby
        ? new SqlRole(node, preferred, replicas, replicated ? replicas : 0)
        : null;
  }

  /// Why a server with this role must restart for `next`; empty if it need not.
  String whyOutdated(SqlRole next) {
    if (preferred != next.preferred) {
      return "sql.node has changed";
    } else if (replicas == 1 && next.replicas > 1) {
      return "fail-over begins, since the upgrade was finalized or a broker was added";
    } else if (checkpointReplicas == 0 && next.checkpointReplicas > 0) {
      return "the replication of checkpoints begins";
    }
    return equals(next) ? "" : "the number of brokers has changed";
  }

  private static boolean isOn(Map<String, String> configs, String key) {
    return !configs.getOrDefault(key, "").strip().equalsIgnoreCase("false");
  }
}
