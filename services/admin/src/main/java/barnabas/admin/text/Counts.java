package barnabas.admin.text;

/// Formats a count with its noun, such as `1 partition` or `3 partitions`.
public final class Counts {
  /// @param noun in the singular; its plural must end in `s`
  public static String of(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  public static String partitions(long count) {
    return of(count, "partition");
  }

  private Counts() {}
}
