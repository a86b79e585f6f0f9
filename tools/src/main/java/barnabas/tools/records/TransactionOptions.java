package barnabas.tools.records;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `produce` for a transaction, which commits only input that is known to be whole.
final class TransactionOptions {

  /// Ctrl-C also ends the writer of a pipe, and the JVM sees the end of input before the signal. A
  /// commit waits this long, so that it does not commit truncated input.
  private static final long SIGNAL_DELAY_MS = 500;

  @Option(
      names = "--transactional-id",
      paramLabel = "TRANSACTIONAL_ID",
      description =
          "Write all lines in one transaction, or none. Fences other producers of this id.")
  @Nullable String id;

  @Option(
      names = "--expect-records",
      paramLabel = "N",
      description = "Commit the transaction only if the input has exactly N records.")
  @Nullable Long expected;

  @Option(
      names = "--commit-at-eof",
      description = "Commit the transaction when a pipe ends, even if its writer has failed.")
  boolean commitsAtEof;

  /// A pipe ends in the same way whether its writer has finished or failed.
  ///
  /// @param isPipe whether the input is neither a regular file nor typed
  void check(boolean isTransactional, boolean isPipe) {
    boolean hasEnd = expected != null || commitsAtEof;
    if (hasEnd && !isTransactional) {
      throw ToolFailure.usage("--expect-records and --commit-at-eof need --transactional-id");
    } else if (isTransactional && isPipe && !hasEnd) {
      throw ToolFailure.usage(
          "--transactional-id: a pipe does not tell whether its writer has failed; give --file with a finished file, --expect-records N, or --commit-at-eof");
    }
  }

  /// Why input that has ended must not be committed; null if it is whole.
  @Nullable String whyIncomplete(InputLines lines, long records) {
    if (lines.endsWithinLine()) {
      return "the last line has no line end, so the input may have broken off; add one if the line is whole";
    }
    return expected == null || expected == records
        ? null
        : "the input has %s, but --expect-records is %d"
            .formatted(Counts.of(records, "record"), expected);
  }

  long commitDelayMs() {
    return commitsAtEof ? SIGNAL_DELAY_MS : 0;
  }
}
