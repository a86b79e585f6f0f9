package barnabas.copy.cluster;

import java.util.Collection;
import java.util.stream.Collectors;

/// Formats names for messages.
public final class Names {
  private static final int SHOWN_MAX = 5;

  private Names() {}

  /// The first names, and how many more there are.
  public static String list(Collection<?> names) {
    String first =
        names.stream().limit(SHOWN_MAX).map(String::valueOf).collect(Collectors.joining(", "));
    return names.size() > SHOWN_MAX
        ? first + " and " + (names.size() - SHOWN_MAX) + " more"
        : first;
  }
}
