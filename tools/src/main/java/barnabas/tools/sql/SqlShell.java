package barnabas.tools.sql;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Terminal;
import barnabas.tools.sql.SqlSplitter.Statement;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A SQL session: sends statements with the current SET and DEFINE values, and prints the
/// responses. Owned by the main thread, which waits for a virtual thread during each request; any
/// thread may [#cancel].
final class SqlShell {
  private static final Pattern QUERY = Pattern.compile("(?i)(SELECT|PRINT)\\b");
  private static final Pattern EXIT = Pattern.compile("(?i)exit|quit|\\\\q(uit)?\\s*;?");
  private static final Pattern ASKS_HELP = Pattern.compile("(?i)help|\\\\[?h]\\s*;?");
  private static final String CLEAR_SCREEN = "\033[H\033[2J";
  private static final Pattern RUN_SCRIPT = Pattern.compile("(?is)RUN\\s+SCRIPT\\b\\s*(.*)");
  private static final int SCRIPTS_DEEP_MAX = 16;
  private static final long HINT_SECONDS = 5;
  private static final Duration CANCEL_TIME_MAX = Duration.ofSeconds(1);
  private static final String HELP =
      """
      Statements end with ; and may have several lines. Ctrl-C ends a query, Ctrl-D or exit the shell.

        SHOW TOPICS;  SHOW STREAMS;  SHOW TABLES;  SHOW QUERIES;  SHOW FUNCTIONS;
        PRINT 'order-events' FROM BEGINNING LIMIT 5;
        CREATE STREAM orders (id VARCHAR, amount DOUBLE) WITH (KAFKA_TOPIC='order-events', VALUE_FORMAT='JSON');
        SELECT * FROM orders LIMIT 10;          existing rows
        SELECT * FROM orders EMIT CHANGES;      new rows
        SET 'auto.offset.reset'='earliest';     both, from now on
        DESCRIBE orders EXTENDED;  EXPLAIN query_id;  TERMINATE query_id;
        DEFINE name='value';  RUN SCRIPT 'file.sql';""";

  private final SqlRest rest;
  private final Terminal terminal;
  private final boolean json;
  private final boolean prompt;
  private final boolean allowsSkipped;
  private Map<String, String> properties = Map.of();
  private Map<String, String> variables;
  private boolean hinted;
  private boolean answered;
  private boolean afterTable;
  private boolean exited;
  private int depth;
  private volatile boolean cancelled;
  private volatile @Nullable Thread sender;
  private volatile @Nullable SqlRows rows;

  /// One request with its response.
  private interface Request {
    void send() throws IOException;
  }

  /// @param prompt whether a person types the statements
  /// @param allowsSkipped whether a query succeeds although records had problems
  SqlShell(
      SqlRest rest,
      Terminal terminal,
      Map<String, String> variables,
      boolean json,
      boolean prompt,
      boolean allowsSkipped) {
    this.allowsSkipped = allowsSkipped;
    this.rest = rest;
    this.terminal = terminal;
    this.variables = variables;
    this.json = json;
    this.prompt = prompt;
  }

  /// Runs its statements, until one fails or is cancelled.
  ///
  /// @throws ToolFailure that names the line
  void run(SqlScript script) {
    if (depth == 0) {
      cancelled = false;
      answered = false;
    }
    depth++;
    try {
      while (!exited && !cancelled) {
        Statement statement = script.next();
        if (statement == null || cancelled) {
          return;
        }
        try {
          run(statement.text());
        } catch (ToolFailure failure) {
          boolean typed = prompt && depth == 1;
          throw typed
              ? failure
              : new ToolFailure(script.placed(statement, String.valueOf(failure.getMessage())));
        }
        // Also flushes.
        exited |= terminal.out().closed();
      }
    } finally {
      depth--;
      terminal.out().flush();
    }
  }

  boolean hasExited() {
    return exited;
  }

  /// Cancels the running statement and its script. The query is closed on the server first, so that
  /// it reports how many records were skipped.
  void cancel() {
    cancelled = true;
    Thread thread = sender;
    SqlRows query = rows;
    if (thread == null) {
      return;
    }
    try {
      String id = query == null ? null : query.mute();
      if (id != null) {
        Thread.startVirtualThread(() -> closeQuery(id, thread));
        thread.join(CANCEL_TIME_MAX);
      }
      thread.interrupt();
      thread.join(CANCEL_TIME_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(String statement) {
    Matcher script = RUN_SCRIPT.matcher(statement);
    if (EXIT.matcher(statement).matches()) {
      exited = true;
    } else if (ASKS_HELP.matcher(statement).matches()) {
      HELP.lines().forEach(terminal::println);
    } else if (statement.equalsIgnoreCase("clear")) {
      terminal.out().print(prompt ? CLEAR_SCREEN : "");
    } else if (statement.startsWith("\\")) {
      throw new ToolFailure(
          "psql's commands don't work here; try SHOW STREAMS; SHOW TABLES; SHOW TOPICS; DESCRIBE name; or help");
    } else if (script.matches()) {
      runScript(script.group(1));
    } else if (QUERY.matcher(statement).lookingAt()) {
      await(() -> query(statement));
    } else {
      await(() -> execute(statement));
    }
  }

  private void runScript(String quoted) {
    if (quoted.length() < 2 || !quoted.startsWith("'") || !quoted.endsWith("'")) {
      throw new ToolFailure("RUN SCRIPT needs a file in single quotes");
    } else if (depth > SCRIPTS_DEEP_MAX) {
      throw new ToolFailure("scripts run each other more than " + SCRIPTS_DEEP_MAX + " deep");
    }
    String file = quoted.substring(1, quoted.length() - 1).replace("''", "'");
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      String name = "(?i)" + Pattern.quote("${" + variable.getKey() + "}");
      file = file.replaceAll(name, Matcher.quoteReplacement(variable.getValue()));
    }
    try (SqlScript script = SqlScript.open(file)) {
      run(script);
    }
  }

  private void query(String statement) throws IOException {
    var query = new SqlRows(terminal, json, prompt);
    rows = query;
    try (BufferedReader in = rest.post("/query-stream", body("sql", statement))) {
      setApart(true);
      query.print(in);
    }
    if (query.hadProblems() && !allowsSkipped) {
      throw new ToolFailure(
          "the result is incomplete, since records had problems; --allow-skipped accepts that");
    }
  }

  private void execute(String statement) throws IOException {
    try (BufferedReader in = rest.post("/ksql", body("ksql", statement))) {
      boolean silent = true;
      for (JsonValue entity : JsonValue.of(in.readAllAsString()).elements()) {
        if (entity.at("@type").text().equals("session")) {
          properties = entity.at("properties").texts();
          variables = entity.at("variables").texts();
        } else if (entity.at("@type").text().equals("warning_entity")) {
          warn(entity);
        } else {
          setApart(entity.at("commandStatus").value() == null);
          new SqlResponses(terminal.out()).print(entity, json);
          entity.at("warnings").elements().forEach(this::warn);
          silent = false;
        }
      }
      if (silent && prompt && depth == 1 && !json) {
        setApart(false);
        terminal.println(confirmation(statement));
      }
    }
  }

  private void warn(JsonValue warning) {
    terminal.message("warning: " + warning.at("message").text());
  }

  /// The message for a statement with an empty response.
  private static String confirmation(String statement) {
    return switch (statement.split("\\W", 2)[0].toUpperCase(Locale.ROOT)) {
      case "INSERT" -> "Inserted.";
      case "SET", "DEFINE" -> "Set for this session.";
      default -> "Done.";
    };
  }

  /// Puts an empty line between a table and the answer before it.
  private void setApart(boolean table) {
    if (answered && !json && (table || afterTable)) {
      terminal.out().println();
    }
    answered = true;
    afterTable = table;
  }

  private Map<String, ?> body(String field, String statement) {
    return Map.of(
        field, statement + ";", "streamsProperties", properties, "sessionVariables", variables);
  }

  private void closeQuery(String id, Thread reader) {
    try {
      rest.post("/close-query", Map.of("queryId", id)).close();
    } catch (IOException | ToolFailure _) {
      // Closing the connection also ends the query.
      reader.interrupt();
    }
  }

  /// Only a virtual thread can be interrupted while it reads a socket.
  private void await(Request request) {
    var task =
        new FutureTask<>(
            () -> {
              request.send();
              return true;
            });
    rows = null;
    sender = Thread.startVirtualThread(task);
    try {
      while (!ends(task)) {
        hint();
      }
    } catch (ExecutionException e) {
      fail(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      sender = null;
    }
  }

  private static boolean ends(FutureTask<Boolean> task)
      throws ExecutionException, InterruptedException {
    try {
      return task.get(HINT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException _) {
      return false;
    }
  }

  private void fail(@Nullable Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof ToolFailure)) {
      throw new IllegalStateException(cause);
    } else if (!cancelled) {
      throw cause instanceof IOException broken ? rest.failure(broken) : (ToolFailure) cause;
    } else if (rows == null) {
      terminal.message("The statement may still be executed.");
    }
  }

  private void hint() {
    boolean set = properties.keySet().stream().anyMatch(key -> key.endsWith("auto.offset.reset"));
    SqlRows query = rows;
    if (prompt && !hinted && !set && query != null && query.waitsForFirstRow()) {
      hinted = true;
      terminal.message(
          "No new record so far. For the old ones, too: Ctrl-C, then"
              + " SET 'auto.offset.reset'='earliest';");
    }
  }
}
