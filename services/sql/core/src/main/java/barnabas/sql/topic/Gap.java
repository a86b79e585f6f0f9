package barnabas.sql.topic;

/// An offset range without records; `end` is exclusive.
public record Gap(long start, long end) {
  Gap wider(Gap other) {
    return end - start >= other.end - other.start ? this : other;
  }
}
