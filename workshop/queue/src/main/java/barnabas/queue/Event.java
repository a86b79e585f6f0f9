package barnabas.queue;

import org.jspecify.annotations.Nullable;

/// A [Worker]'s report, which travels as one line of its output.
///
/// @param test `CLASS` or `CLASS#METHOD`
record Event(Kind kind, String test, String detail) {
  /// The prefix that distinguishes an event from the tests' own output. It is also found in the
  /// middle of a line, in case a test has printed text without a line break.
  private static final String MARK = "\u0001event\t";

  private static final int DETAIL_CHARACTERS_MAX = 400;

  enum Kind {
    /// The detail is the exception.
    FAILED,
    /// The detail is the reason.
    SKIPPED,
    /// The detail has the seconds, the CPU seconds and the number of tests.
    CLASS_ENDED,
    JOB_ENDED
  }

  String line() {
    String oneLine = detail.replaceAll("\\s+", " ");
    String shown = oneLine.substring(0, Math.min(oneLine.length(), DETAIL_CHARACTERS_MAX));
    return MARK + kind + "\t" + test.replaceAll("\\s", " ") + "\t" + shown;
  }

  /// Parses a line of a worker's output; null if the line is a test's own output.
  static @Nullable Event parse(String line) {
    int mark = line.indexOf(MARK);
    if (mark < 0) {
      return null;
    }
    String[] fields = line.substring(mark + MARK.length()).split("\t", 3);
    return new Event(Kind.valueOf(fields[0]), fields[1], fields[2]);
  }
}
