package barnabas.tools.sql;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs SQL statements from a prompt, an argument, a file or standard input.
@Command(
    name = "sql",
    description = {
      "Runs SQL on topics, in ksqlDB's language.",
      "Without statements it shows a prompt, or reads standard input. A script stops at its first"
          + " error. If no broker runs the SQL server, it is started on one (sql.node)."
    },
    footer = {
      "  ./barnabas sql",
      "  ./barnabas sql 'SELECT * FROM orders LIMIT 10'",
      "  ./barnabas sql --json -e 'SELECT * FROM orders EMIT CHANGES'",
      "  ./barnabas sql -f pipeline.sql --define env=prod",
      "  ./barnabas sql --status"
    })
public final class SqlCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(arity = "0..1", paramLabel = "STATEMENTS", description = "The same as -e.")
  @Nullable String argument;

  @Option(
      names = {"-e", "--execute"},
      paramLabel = "STATEMENTS",
      description = "Runs these statements, separated by ;, and exits.")
  @Nullable String statements;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Runs the statements of a file, and exits.")
  @Nullable String file;

  @Option(
      names = {"-d", "--define"},
      paramLabel = "NAME=VALUE",
      description = "What $${NAME} stands for in statements. May be repeated.")
  Map<String, String> variables = new LinkedHashMap<>();

  @Option(names = "--json", description = "One JSON object per row.")
  boolean json;

  @Option(
      names = "--allow-skipped",
      description =
          "In a script, go on after a query that has skipped records or had failed expressions.")
  boolean allowsSkipped;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "The SQL server's URL, such as http://127.0.0.1:8088. Skips the broker.")
  @Nullable String url;

  @Option(
      names = "--status",
      description = "Shows where the SQL server runs, and starts none. Exit code 1 if none runs.")
  boolean status;

  public SqlCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (Stream.of(argument, statements, file, status ? "" : null).filter(Objects::nonNull).count()
        > 1) {
      throw ToolFailure.usage("give one of STATEMENTS, -e, -f and --status");
    }
    refuseMisplaced();
    if (status) {
      return SqlServers.status(connecting, terminal, url, json) ? 0 : ToolFailure.REFUSED;
    }
    String text = argument != null ? argument : statements;
    if (text != null) {
      run(new SqlScript("", new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8))));
    } else if (file != null && !file.equals("-")) {
      try (SqlScript script = SqlScript.open(file)) {
        run(script);
      }
    } else if (file == null && terminal.screens().in() && terminal.screens().out()) {
      SqlRest rest = SqlServers.find(connecting, terminal, url);
      SqlPrompt.run(rest, new SqlShell(rest, terminal, variables, json, true, true), terminal);
    } else {
      run(new SqlScript("", terminal.in()));
    }
    return 0;
  }

  /// Rejects a misplaced URL, file name or setting before a server is started.
  private void refuseMisplaced() {
    String word = Objects.requireNonNullElse(argument != null ? argument : statements, "").strip();
    if (word.matches("(?i)https?://\\S*|[\\w.-]+:\\d+")) {
      throw ToolFailure.usage(
          "%s is not a statement; --url names the SQL server, and -b a broker".formatted(word));
    } else if (word.matches("(?i)[^\\s;'`]*\\.k?sql|\\.{0,2}/[^\\s;*]+")) {
      throw ToolFailure.usage("to run the statements of a file, give -f " + word);
    }
    connecting.properties.forEach(
        (key, value) -> {
          if (key.equals("auto.offset.reset") || key.startsWith("ksql.")) {
            throw ToolFailure.usage(
                "-X is for the connection; for queries, begin with SET '%s'='%s';"
                    .formatted(key, key.equals("auto.offset.reset") ? value : "..."));
          }
        });
  }

  private void run(SqlScript script) {
    SqlRest rest = SqlServers.find(connecting, terminal, url);
    var shell = new SqlShell(rest, terminal, variables, json, false, allowsSkipped);
    try (var _ = new ShutdownHook(shell::cancel)) {
      shell.run(script);
    }
  }
}
