package barnabas.tools.records;

import barnabas.client.ProducerRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a line of input becomes a record.
interface LineReader {

  /// The record that a line holds, or null if it is empty where an empty line is no record.
  ///
  /// @param usual what it has where the line says nothing
  /// @param line without its end; the record may keep it
  /// @throws ToolFailure that says why it holds none
  @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs);

  /// Records of earlier lines that had to wait for the format to be known. They precede the result
  /// of the last [#record].
  ///
  /// @param ended whether the input is at its end
  default List<ProducerRecord> released(ProducerRecord usual, boolean ended) {
    return List.of();
  }

  /// How many quotes or brackets are open behind a line. A record goes on until none is.
  ///
  /// @param before how many were open before the line
  default int open(byte[] line, int before) {
    return 0;
  }

  /// Looks at input that has no newline at all.
  ///
  /// @return what to warn of, or null
  /// @throws ToolFailure if it is more than one line nevertheless
  default @Nullable String checkOnly(byte[] line) {
    return null;
  }

  /// Whether the last refusal shows that the lines before it were misread, and must not be written.
  default boolean invalidatesEarlierLines() {
    return false;
  }

  /// The guesses that were made about the input, a line each for the user.
  default List<String> notes() {
    return List.of();
  }
}
