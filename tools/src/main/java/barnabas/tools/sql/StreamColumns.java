package barnabas.tools.sql;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/// Reads the value columns of a SQL stream or table with plain JSON.
public final class StreamColumns {
  private StreamColumns() {}

  /// In SQL's syntax. It starts no SQL server, since a cluster without one has no streams.
  public static String of(
      ConnectionOptions connecting, Terminal terminal, String name, String topic) {
    if (!name.matches("\\w+|`[^`]+`")) {
      throw ToolFailure.usage("--stream: a name with special characters needs backticks");
    }
    SqlRest rest = SqlServers.findStarted(connecting, terminal);
    try (BufferedReader in = rest.post("/ksql", Map.of("ksql", "DESCRIBE " + name + ";"))) {
      JsonValue source =
          JsonValue.of(in.readAllAsString()).elements().getFirst().at("sourceDescription");
      if (!source.at("topic").text().equals(topic)) {
        throw new ToolFailure(name + " is not a stream on the topic " + topic);
      } else if (!source.at("valueFormat").text().equals("JSON")) {
        throw new ToolFailure(
            name + " does not have plain JSON; values with a schema need no --stream");
      }
      return source.at("fields").elements().stream()
          .filter(field -> field.at("type").text().isEmpty())
          .map(
              field ->
                  "`%s` %s"
                      .formatted(
                          field.at("name").text().replace("`", "``"),
                          field.at("schema").at("sqlType").text()))
          .collect(Collectors.joining(", "));
    } catch (IOException e) {
      throw rest.failure(e);
    }
  }
}
