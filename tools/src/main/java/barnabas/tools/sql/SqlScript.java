package barnabas.tools.sql;

import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.process.text.Utf8Input;
import barnabas.tools.sql.SqlSplitter.Statement;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads statements from a file, an argument or a pipe, and returns each as soon as it is complete.
/// Owned by the reading thread.
final class SqlScript implements AutoCloseable {
  /// The same limit as for a request to the server.
  private static final int STATEMENT_BYTES_MAX = 1 << 20;

  /// The position at the start of a syntax error. As in ksqlDB, the response has no field for it.
  private static final Pattern PLACE = Pattern.compile("line (\\d{1,7}):\\d+: ");

  private final String name;
  private final InputStream in;
  private final SqlSplitter splitter = new SqlSplitter();
  private final Queue<Statement> ready = new ArrayDeque<>();
  private int lineCount;
  private boolean afterReturn;
  private boolean ended;

  /// @param name of its file; empty if it has none
  SqlScript(String name, InputStream in) {
    this.name = name;
    this.in = new BufferedInputStream(new Utf8Input(in, true));
  }

  /// @throws ToolFailure if it can't be read
  static SqlScript open(String file) {
    try {
      if (Files.isDirectory(Path.of(file))) {
        throw new ToolFailure(file + " is a folder, not a file");
      }
      return new SqlScript(file, Files.newInputStream(Path.of(file)));
    } catch (NoSuchFileException | InvalidPathException _) {
      throw new ToolFailure("there is no file " + file);
    } catch (IOException e) {
      throw new ToolFailure("%s can't be read (%s)".formatted(file, e.getClass().getSimpleName()));
    }
  }

  /// Null at the end.
  @Nullable Statement next() {
    try {
      while (ready.isEmpty() && !ended) {
        String line = line();
        if (line != null) {
          ready.addAll(splitter.add(line));
        } else {
          ended = true;
          return splitter.end();
        }
      }
      return ready.poll();
    } catch (IOException | ToolFailure e) {
      throw new ToolFailure(origin() + e.getMessage());
    }
  }

  /// Adds the script's line number to a message. The server counts lines from the statement.
  String placed(Statement statement, String message) {
    Matcher within = PLACE.matcher(message);
    boolean exact = within.lookingAt();
    int line = statement.line() + (exact ? Integer.parseInt(within.group(1)) - 1 : 0);
    return origin() + "line " + line + ": " + message.substring(exact ? within.end() : 0);
  }

  @Override
  public void close() {
    try {
      in.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String origin() {
    return name.isEmpty() ? "" : name + ", ";
  }

  /// Lines end in LF, CRLF or CR. A line that is not UTF-8 is decoded as Windows-1252.
  private @Nullable String line() throws IOException {
    lineCount++;
    var bytes = new ByteArrayOutputStream();
    int next = in.read();
    if (afterReturn && next == '\n') {
      next = in.read();
    }
    for (; next >= 0 && next != '\n' && next != '\r'; next = in.read()) {
      bytes.write(next);
      if (bytes.size() + splitter.bufferedChars() > STATEMENT_BYTES_MAX) {
        throw new ToolFailure(
            "line %d: a statement or line has at most %d bytes"
                .formatted(
                    splitter.bufferedChars() > 0 ? splitter.firstLine() : lineCount,
                    STATEMENT_BYTES_MAX));
      }
    }
    afterReturn = next == '\r';
    if (next < 0 && bytes.size() == 0) {
      return null;
    }
    String text = Utf8.text(ByteBuffer.wrap(bytes.toByteArray()));
    return text != null ? text : bytes.toString(Charset.forName("windows-1252"));
  }
}
