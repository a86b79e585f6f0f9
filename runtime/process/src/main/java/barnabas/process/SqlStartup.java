package barnabas.process;

import java.util.Map;
import java.util.TreeMap;

/// The field names used in the broker's startup messages to the SQL server, in addition to those in
/// [Parent].
public final class SqlStartup {
  /// Option: the release that runs.
  public static final String RELEASE = "release";

  /// Option: whether clients must authenticate.
  public static final String LOGINS = "logins";

  /// Option: whether ACLs are enforced.
  public static final String ACLS = "acls";

  /// Option: the broker's id.
  public static final String NODE = "node";

  /// Option: whether `sql.node` names the broker.
  public static final String PREFERRED = "preferred";

  /// Option: the replication factor of new internal topics. With 1, there is no other SQL server.
  public static final String REPLICAS = "replicas";

  /// The metric that is 1 while the server runs the persistent queries, and else 0.
  public static final String LEADER = "sql_server_leader";

  /// Where to listen for the REST API; also the key of that setting.
  public static final String REST = "sql.listener";

  /// Where to listen for PostgreSQL's protocol, if at all; also the key of that setting.
  public static final String POSTGRES = "sql.postgres.listener";

  /// The prefix of a setting for the server's own Kafka clients.
  public static final String CLIENT = "client:";

  /// The further prefix of a setting among those, which is for the schema registry's client.
  public static final String REGISTRY = "registry:";

  /// The prefix of Kafka's `ssl.` keys for the listeners. Without any, TLS is off.
  public static final String TLS = "tls:";

  /// The prefix of a Flink setting.
  public static final String FLINK = "flink:";

  /// Among Flink's settings: the replication factor of new checkpoint topics, or 0 for none.
  public static final String CHECKPOINT_REPLICAS = "barnabas.checkpoint.replicas";

  /// The system property of both SQL processes that names the folder of user-defined functions.
  public static final String EXTENSIONS = "barnabas.sql.extension.dir";

  private SqlStartup() {}

  /// The client settings without those of the schema registry.
  public static Map<String, String> ofCluster(Map<String, String> client) {
    Map<String, String> settings = new TreeMap<>(client);
    settings.keySet().removeIf(key -> key.startsWith(REGISTRY));
    return settings;
  }

  /// The schema registry's part of the client settings, without the prefix.
  public static Map<String, String> ofRegistry(Map<String, String> client) {
    Map<String, String> settings = new TreeMap<>();
    client.forEach(
        (key, value) -> {
          if (key.startsWith(REGISTRY)) {
            settings.put(key.substring(REGISTRY.length()), value);
          }
        });
    return settings;
  }
}
