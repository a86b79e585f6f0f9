package barnabas.tools.records;

import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.process.text.Utf8Input;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a file or standard input, and converts its lines to records.
final class InputLines implements AutoCloseable {

  private static final int CHUNK_LINES = 1000;

  private final ByteLines lines;
  private final JsonObjects objects;
  private final @Nullable FileChannel file;
  private long lineCount;
  private boolean endsWithinLine;
  private @Nullable String warning;
  private @Nullable ToolFailure failure;

  private InputLines(InputStream in, boolean text, long lineBytesMax, @Nullable FileChannel file) {
    this.lines = new ByteLines(new Utf8Input(in, text), lineBytesMax);
    this.objects = new JsonObjects(lines);
    this.file = file;
  }

  /// @param path null for standard input
  /// @param text whether values are text and not any bytes
  /// @param lineBytesMax how long a line may be
  static InputLines of(Terminal terminal, @Nullable Path path, boolean text, long lineBytesMax) {
    if (path == null) {
      return new InputLines(terminal.in(), text, lineBytesMax, null);
    }
    if (Files.isDirectory(path)) {
      throw new ToolFailure("--file: " + path + " is a folder");
    }
    try {
      if (Files.exists(path) && !Files.isRegularFile(path)) {
        // A pipe, such as a shell's <(zcat …), has neither a position nor a size.
        return new InputLines(new FileInputStream(path.toFile()), text, lineBytesMax, null);
      }
      FileChannel file = FileChannel.open(path);
      return new InputLines(Channels.newInputStream(file), text, lineBytesMax, file);
    } catch (NoSuchFileException e) {
      throw new ToolFailure("--file: there is no " + path);
    } catch (IOException e) {
      throw new ToolFailure("--file: " + path + " can't be read: " + e.getMessage());
    }
  }

  /// Whether the input is a regular file, which a dying writer cannot end early.
  static boolean isFile(Terminal terminal, @Nullable Path path) {
    return path == null
        ? terminal.in().equals(System.in) && Files.isRegularFile(Path.of("/dev/stdin"))
        : Files.isRegularFile(path) || !Files.exists(path);
  }

  /// Whether the last line had no line end, so that it may be cut short. A JSON object shows its
  /// own end.
  boolean endsWithinLine() {
    return endsWithinLine;
  }

  /// The number of lines or JSON objects that were read.
  long lineCount() {
    return lineCount;
  }

  /// A warning about input that was sent unchanged but looks suspect; null if there is none.
  @Nullable String warning() {
    return warning;
  }

  /// The fraction of the input read, from 0 to 1; negative if unknown.
  double fractionRead() throws IOException {
    return file == null ? -1 : (double) file.position() / Math.max(1, file.size());
  }

  /// The next records, none at the end.
  ///
  /// @param usual defaults for the parts that a line does not specify
  /// @throws ToolFailure that names the bad line, after all earlier records were returned
  List<ProducerRecord> next(LineReader reader, ProducerRecord usual) {
    var records = new ArrayList<ProducerRecord>();
    long number = lineCount;
    try {
      // Do not wait for a full chunk: a typed line should be sent at once.
      while (failure == null
          && records.size() < CHUNK_LINES
          && (records.isEmpty() || lines.ready(reader.readsJsonObjects() ? '}' : '\n'))) {
        number = lineCount + 1;
        byte[] line = reader.readsJsonObjects() ? nextObject() : next(reader);
        if (line == null) {
          records.addAll(reader.released(usual, true));
          break;
        }
        endsWithinLine = lines.open();
        if (lineCount == 1 && lines.open()) {
          warning = reader.checkOnly(line);
        }
        ProducerRecord record = reader.record(usual, line, System.currentTimeMillis());
        records.addAll(reader.released(usual, false));
        if (record != null) {
          records.add(record);
        }
        if (warning == null && Utf8.isOtherText(line)) {
          warning =
              "line %d is not in UTF-8; it was written as it is (iconv changes encodings)"
                  .formatted(lineOf(reader, number));
        }
      }
    } catch (ToolFailure wrong) {
      failure =
          new ToolFailure("line %d: %s".formatted(lineOf(reader, number), wrong.getMessage()));
      if (reader.invalidatesEarlierLines()) {
        records.clear();
      }
    } catch (IOException e) {
      failure =
          new ToolFailure(
              "the input can't be read after line %d: %s".formatted(lineCount, e.getMessage()));
    }
    if (records.isEmpty() && failure != null) {
      throw failure;
    }
    return records;
  }

  private long lineOf(LineReader reader, long number) {
    return reader.readsJsonObjects() ? objects.startLine() : number;
  }

  private byte @Nullable [] nextObject() throws IOException {
    byte[] object = objects.next();
    lineCount += object == null ? 0 : 1;
    return object;
  }

  /// The next line, joined with any following lines of the same record.
  private byte @Nullable [] next(LineReader reader) throws IOException {
    byte[] line = lines.next();
    if (line == null) {
      return null;
    }
    lineCount++;
    int open = reader.open(line, 0);
    if (open <= 0) {
      return line;
    }
    var record = new ByteArrayOutputStream();
    record.writeBytes(line);
    while (open > 0 && (line = lines.next()) != null) {
      lineCount++;
      record.write('\n');
      record.writeBytes(line);
      open = reader.open(line, open);
      lines.check(record.size());
    }
    return record.toByteArray();
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
