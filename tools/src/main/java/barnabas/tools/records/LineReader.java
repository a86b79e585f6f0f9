package barnabas.tools.records;

import barnabas.client.ProducerRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts lines of input to records.
interface LineReader {

  /// The record that a line holds, or null if it is empty where an empty line is no record.
  ///
  /// @param usual defaults for the parts that the line does not specify
  /// @param line without its end; the record may keep it
  /// @throws ToolFailure if the line is invalid
  @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs);

  /// Records of earlier lines that had to wait for the format to be known. They precede the result
  /// of the last [#record].
  ///
  /// @param ended whether the input is at its end
  default List<ProducerRecord> released(ProducerRecord usual, boolean ended) {
    return List.of();
  }

  /// The number of quotes or brackets still open after a line. A record continues until it is 0.
  ///
  /// @param before how many were open before the line
  default int open(byte[] line, int before) {
    return 0;
  }

  /// Whether [JsonObjects] splits the input, instead of [#open].
  default boolean readsJsonObjects() {
    return false;
  }

  /// Checks input that contains no newline.
  ///
  /// @return a warning, or null
  /// @throws ToolFailure if it seems to hold several lines anyway
  default @Nullable String checkOnly(byte[] line) {
    return null;
  }

  /// Whether the last error shows that earlier lines were misread, and must not be written.
  default boolean invalidatesEarlierLines() {
    return false;
  }

  /// The guesses that were made about the input, a line each for the user.
  default List<String> notes() {
    return List.of();
  }
}
