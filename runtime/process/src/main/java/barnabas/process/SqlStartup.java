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

  /// Among Flink's settings: the path of the client properties on a Flink cluster's task managers.
  public static final String CLIENT_FILE = "barnabas.client.config";

  /// The system property of both SQL processes that names the folder of user-defined functions.
  public static final String EXTENSIONS = "barnabas.sql.extension.dir";

  /// The system property with further host names of the REST API, separated by commas.
  public static final String ALLOWED_HOSTS = "barnabas.sql.allowed.hosts";

  private SqlStartup() {}

  /// The key in the file `sql.client.config` from which the broker takes one of the client
  /// settings.
  ///
  /// The broker's own registry gets the file's `ssl.` keys with the prefix `schema.registry.`.
  /// Another registry gets all keys unchanged, so only its settings have plain `ssl.` keys.
  public static String keyInFile(Map<String, String> client, String setting) {
    if (!setting.startsWith(REGISTRY)) {
      return setting;
    }
    String key = setting.substring(REGISTRY.length());
    String plain = key.replaceFirst("^schema\\.registry\\.(?=ssl\\.)", "");
    return client.containsKey(plain) && !client.containsKey(REGISTRY + plain) ? plain : key;
  }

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
