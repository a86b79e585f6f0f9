package barnabas.host.sql;

import barnabas.host.config.ListenerSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The resolved settings for one start of the SQL server.
///
/// @param directory an existing directory
/// @param rest its advertised port is ignored; its security applies to both protocols
/// @param postgres like `rest`; null if disabled
/// @param tls Kafka's `ssl.` keys; empty without TLS
/// @param hasAcls whether ACLs are enforced
/// @param client properties of the server's own Kafka clients
public record SqlPlan(
    Path directory,
    ListenerSetting rest,
    @Nullable ListenerSetting postgres,
    Map<String, String> tls,
    boolean hasAcls,
    Map<String, String> client,
    List<String> jvmOptions,
    List<String> flinkJvmOptions,
    Map<String, String> flink) {

  /// Without the secrets.
  @Override
  public String toString() {
    return "SQL at " + rest.bind();
  }

  /// Reads the settings. It may block, and throws with a message for the user.
  public interface Source {
    SqlPlan read() throws IOException;

    /// The current content of `sql.client.config`; empty if unknown.
    Map<String, String> login();
  }
}
