package barnabas.console.http;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// An operation of the API. Its input is bound from the query of a GET or DELETE, and from the JSON
/// body otherwise.
///
/// @param path relative to the API's root, with variables such as `{topic}`
/// @param output a record, or [Download]
public record Route<I, O>(
    String method,
    String path,
    Kind kind,
    String summary,
    Class<I> input,
    Class<O> output,
    Action<I, O> action) {

  /// The access level of a route.
  public enum Kind {
    /// Anybody, also in a read-only console.
    OPEN,
    READS,
    CHANGES
  }

  /// The code of a route. It may block.
  public interface Action<I, O> {
    O run(Call call, I input) throws IOException, InterruptedException;
  }

  /// No input, or no output.
  public record None() {}

  /// The input of a destructive route.
  ///
  /// @param confirm the name of what is destroyed
  public record Confirmation(@Nullable String confirm) {}

  /// A response that is written as it is produced.
  ///
  /// @param fileName null unless a browser should save it
  public record Download(String contentType, @Nullable String fileName, Body body) {}

  /// The content of a [Download]. If it throws, the connection is aborted.
  public interface Body {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  boolean hasBody() {
    return !method.equals("GET") && !method.equals("DELETE");
  }
}
