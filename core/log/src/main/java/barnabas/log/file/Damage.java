package barnabas.log.file;

/// Committed records that can't be read any more. They are never cut away: reads of them are
/// refused, the rest stays readable.
///
/// @param fromOffset the first record
/// @param toOffset the offset behind the last one
/// @param words what is wrong there
public record Damage(long fromOffset, long toOffset, String words) {

  /// Whether all offsets of another one are among these.
  public boolean covers(Damage other) {
    return fromOffset <= other.fromOffset && toOffset >= other.toOffset;
  }

  @Override
  public String toString() {
    return "offsets %d to %d are damaged: %s".formatted(fromOffset, toOffset - 1, words);
  }
}
