package barnabas.connect;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A Connect plugin, identified by its Maven coordinates. Its text form is an element of
/// `connect.plugins`: `group:artifact:version`, then `+group:artifact:version` for each added
/// library and `-group:artifact` for each excluded one, separated by spaces.
///
/// @param with libraries to add, or to replace another version of a dependency
/// @param without dependencies to exclude, as `group:artifact`; the artifact may be `*`
public record Plugin(Coordinates main, List<Coordinates> with, List<String> without) {
  private static final Pattern EXCLUSION = Pattern.compile("\\w[\\w.-]*:(\\w[\\w.-]*|\\*)");

  /// @throws IllegalArgumentException with what is wrong, for the user
  public Plugin {
    with = List.copyOf(with);
    without = without.stream().distinct().sorted().toList();
    for (String name : without) {
      if (!EXCLUSION.matcher(name).matches()) {
        throw new IllegalArgumentException("'" + name + "' is not GROUP:ARTIFACT");
      }
    }
  }

  /// @throws IllegalArgumentException with what is wrong, for the user
  public static Plugin parse(String text) {
    List<String> words = List.of(text.strip().split("\\s+", -1));
    List<Coordinates> with = new ArrayList<>();
    List<String> without = new ArrayList<>();
    for (String word : words.subList(1, words.size())) {
      switch (word.charAt(0)) {
        case '+' -> with.add(Coordinates.parse(word.substring(1)));
        case '-' -> without.add(word.substring(1));
        default -> throw new IllegalArgumentException("'" + word + "' needs a + or - in front");
      }
    }
    return new Plugin(Coordinates.parse(words.getFirst()), with, without);
  }

  @Override
  public String toString() {
    var text = new StringBuilder(main.toString());
    with.forEach(each -> text.append(" +").append(each));
    without.forEach(each -> text.append(" -").append(each));
    return text.toString();
  }
}
