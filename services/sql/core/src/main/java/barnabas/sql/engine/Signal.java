package barnabas.sql.engine;

import barnabas.sql.type.Packed;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A one-line message between the SQL server and its Flink process, sent over that process's
/// standard input and output. Settings are passed this way too, so that no secret appears in a
/// process list.
///
/// @param ticket the request id of one `START`, `STOP` or `REMOVE`; 0 if the message concerns none
/// @param fields values that [Packed] can encode
public record Signal(Kind kind, long ticket, List<?> fields) {
  /// Distinguishes a signal from output of the JVM or a native library.
  public static final String MARK = "barnabas:";

  /// The message types, each with its fields.
  public enum Kind {
    /// To the process, first of all: directory, settings of the client, settings of Flink.
    BEGIN,
    /// To the process: the four parts of a [Job].
    START,
    /// To the process: the job's listener can take the next `RESULTS`.
    MORE,
    /// To the process: a job's id.
    STOP,
    /// To the process: a job's id.
    REMOVE,
    /// From the process.
    RUNNING,
    /// From the process: reason.
    FAILED,
    /// From the process: a [ResultBatch].
    RESULTS,
    /// From the process: a `STOP` or `REMOVE` is done.
    ENDED,
    /// From the process, each second.
    HEARTBEAT
  }

  public static Signal of(Kind kind, long ticket, Object... fields) {
    return new Signal(kind, ticket, List.of(fields));
  }

  public static Signal start(long ticket, Job job) {
    return of(
        Kind.START,
        ticket,
        job.id(),
        job.statements(),
        job.persistent(),
        job.starts(),
        Wait.encode(job.upstream()),
        job.serial());
  }

  /// Reads a line without its end.
  ///
  /// @return null if it is no signal, or a part of one
  public static @Nullable Signal parse(String line) {
    if (!line.startsWith(MARK) || !line.endsWith(".")) {
      return null;
    }
    String packed = line.substring(MARK.length(), line.length() - 1);
    @Nullable Object[] all;
    try {
      all = Packed.values(Base64.getDecoder().decode(packed));
    } catch (IllegalArgumentException _) {
      return null;
    }
    return new Signal(
        Kind.valueOf(Packed.at(all, 0, String.class)),
        Packed.at(all, 1, Long.class),
        Packed.at(all, 2, List.class));
  }

  /// In ASCII, with its end.
  public String line() {
    return MARK
        + Base64.getEncoder().encodeToString(Packed.of(kind.name(), ticket, fields))
        + ".\n";
  }

  /// The job of a `START` signal.
  public Job job() {
    return new Job(
        text(0),
        texts(1),
        (Boolean) fields.get(2),
        texts(3),
        Wait.decode(texts(4)),
        (Boolean) fields.get(5));
  }

  public String text(int index) {
    return (String) fields.get(index);
  }

  public byte[] bytes(int index) {
    return Values.bytes((ByteBuffer) fields.get(index));
  }

  public Map<String, String> settings(int index) {
    Map<String, String> settings = new TreeMap<>();
    ((Map<?, ?>) fields.get(index))
        .forEach((key, value) -> settings.put((String) key, (String) value));
    return settings;
  }

  /// Without the fields, which may be secrets.
  @Override
  public String toString() {
    return kind + " " + ticket;
  }

  private List<String> texts(int index) {
    return ((List<?>) fields.get(index)).stream().map(String.class::cast).toList();
  }
}
