package barnabas.tools.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.jline.reader.Reference;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.TerminalBuilder;

/// The interactive prompt of `barnabas sql`. Only this class uses JLine, so nothing else loads it.
final class SqlPrompt {
  private static final String HISTORY = ".barnabas_sql_history";
  private static final int HISTORY_LINES_MAX = 2_000;

  private SqlPrompt() {}

  /// Runs until the user exits.
  static void run(SqlRest rest, SqlShell shell, Terminal terminal) throws IOException {
    greet(rest, terminal);
    try (var screen =
        TerminalBuilder.builder().system(true).provider("ffm").encoding(UTF_8).dumb(true).build()) {
      LineReader reader = reader(screen);
      // While it reads a line, the reader replaces this handler with its own.
      screen.handle(Signal.INT, _ -> Thread.startVirtualThread(shell::cancel));
      while (!shell.hasExited()) {
        try {
          byte[] typed = reader.readLine("sql> ").getBytes(UTF_8);
          shell.run(new SqlScript("", new ByteArrayInputStream(typed)));
        } catch (UserInterruptException _) {
          // What was typed is dropped.
        } catch (ToolFailure failure) {
          String.valueOf(failure.getMessage()).lines().forEach(terminal::message);
        } catch (EndOfFileException _) {
          return;
        }
      }
    }
  }

  private static void greet(SqlRest rest, Terminal terminal) {
    JsonValue info = rest.info();
    String postgres = rest.postgres().isEmpty() ? "" : ", PostgreSQL at " + rest.postgres();
    String release = info.at("barnabasRelease").text();
    terminal.message("Barnabas %s: REST at %s%s".formatted(release, rest.url(), postgres));
    terminal.message("Statements end with ;  'help' has examples. Ctrl-D ends.");
    if (!info.at("barnabasTrouble").text().isEmpty()) {
      terminal.message(info.at("barnabasTrouble").text());
    }
  }

  private static LineReader reader(org.jline.terminal.Terminal screen) {
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(screen)
            .appName("barnabas")
            .parser(SqlPrompt::parse)
            // `!` and `\` are SQL's.
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.HISTORY_REDUCE_BLANKS, false)
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%M> ")
            .variable(LineReader.HISTORY_SIZE, HISTORY_LINES_MAX)
            .variable(LineReader.HISTORY_FILE_SIZE, HISTORY_LINES_MAX);
    String home = System.getenv("HOME");
    Path history = Path.of(home == null ? System.getProperty("user.home") : home, HISTORY);
    if (isUsable(history)) {
      builder.variable(LineReader.HISTORY_FILE, history);
    }
    LineReader reader = builder.build();
    // Statements that are pasted have tabs.
    reader.getKeyMaps().values().forEach(keys -> keys.bind(new Reference("self-insert"), "\t"));
    return reader;
  }

  /// Statements may contain personal data, so only the owner may read the history.
  private static boolean isUsable(Path history) {
    try {
      if (!Files.exists(history)) {
        Files.createFile(
            history,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      return Files.isWritable(history);
    } catch (IOException _) {
      return false;
    }
  }

  /// Enter begins another line as long as a statement is open. That line's prompt shows an open
  /// quote.
  private static ParsedLine parse(String text, int cursor, Parser.ParseContext context) {
    var splitter = new SqlSplitter();
    text.lines().forEach(splitter::add);
    boolean atLineEnd =
        context == Parser.ParseContext.ACCEPT_LINE
            || context == Parser.ParseContext.SECONDARY_PROMPT;
    if (atLineEnd && !splitter.isBetween()) {
      String missing = splitter.closer().isEmpty() ? "..." : "%3s".formatted(splitter.closer());
      throw new EOFError(-1, cursor, "the statement has no ; yet", missing);
    }
    return new DefaultParser().parse(text, cursor, Parser.ParseContext.COMPLETE);
  }
}
