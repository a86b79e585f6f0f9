package barnabas.connect.worker;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.connect.runtime.AbstractHerder;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.Worker;

/// A connection to a connector's database, by the driver of the connector's plugin. Owned by the
/// thread that opens it.
record PluginDatabase(Connection connection) implements AutoCloseable {
  /// Well below the 90 s that Connect gives a REST request.
  private static final String TIMEOUT_S = "20";

  interface Row<T> {
    T read(ResultSet row) throws SQLException;
  }

  /// The settings as a task gets them, from all config providers.
  static Map<String, String> resolve(Herder herder, Map<String, String> settings) {
    try {
      // Connect has no public way to its providers.
      var field = AbstractHerder.class.getDeclaredField("worker");
      field.setAccessible(true);
      return ((Worker) field.get(herder)).configTransformer().transform(settings);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Connect has another herder", e);
    }
  }

  static PluginDatabase open(
      Herder herder, Map<String, String> settings, String url, Map<String, String> options)
      throws SQLException {
    var properties = new Properties();
    properties.putAll(Map.of("loginTimeout", TIMEOUT_S, "socketTimeout", TIMEOUT_S));
    properties.putAll(options);
    ClassLoader loader = loader(herder, new DebeziumSettings(settings));
    try (var _ = herder.plugins().withClassLoader(loader)) {
      String name =
          url.startsWith("jdbc:mariadb:") ? "org.mariadb.jdbc.Driver" : "org.postgresql.Driver";
      var driver = loader.loadClass(name).asSubclass(Driver.class);
      if (driver.getConstructor().newInstance().connect(url, properties)
          instanceof Connection opened) {
        return new PluginDatabase(opened);
      }
      throw new SQLException("the database's address is invalid");
    } catch (ReflectiveOperationException e) {
      throw new SQLException("the plugin's driver can't be loaded", e);
    }
  }

  /// That of the connector's version, or else of the newest.
  private static ClassLoader loader(Herder herder, DebeziumSettings settings) throws SQLException {
    String name = ".*\\b" + Pattern.quote(settings.text("connector.class", "")) + "(Connector)?";
    String version = settings.text("connector.plugin.version", "");
    return herder.plugins().connectors().stream()
        .filter(each -> each.className().matches(name))
        .sorted()
        .reduce((older, newer) -> older.version().equals(version) ? older : newer)
        .orElseThrow(() -> new SQLException("the connector's plugin is not installed"))
        .loader();
  }

  <T> List<T> query(String sql, Row<T> reader, String... arguments) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < arguments.length; i++) {
        statement.setString(i + 1, arguments[i]);
      }
      List<T> all = new ArrayList<>();
      for (ResultSet rows = statement.executeQuery(); rows.next(); ) {
        all.add(reader.read(rows));
      }
      return all;
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
