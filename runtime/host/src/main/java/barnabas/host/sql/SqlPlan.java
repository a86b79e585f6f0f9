package barnabas.host.sql;

import barnabas.host.config.ListenerSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the operator has set for one start of the SQL server.
///
/// @param directory exists
/// @param rest of its advertised address only the host counts; its security holds for both
///   protocols
/// @param postgres as `rest`; null if it is off
/// @param tls Kafka's `ssl.` keys; empty without TLS
/// @param hasAcls whether rights are checked
/// @param client properties of the server's own clients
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

  /// Reads the settings. It may block, and throws a line for the user.
  public interface Source {
    SqlPlan read() throws IOException;

    /// What `sql.client.config` has now; empty if that is not known.
    Map<String, String> login();
  }
}
