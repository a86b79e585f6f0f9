package barnabas.connect;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The Maven coordinates of one jar, in Gradle's notation: `group:artifact:version[:classifier]`.
/// No part can escape a directory when used in a path.
///
/// @param classifier empty if it has none
public record Coordinates(String group, String artifact, String version, String classifier) {
  private static final String PART = "(\\w[\\w.+-]{0,199})";
  private static final Pattern FORM =
      Pattern.compile(PART + ":" + PART + ":" + PART + "(?::" + PART + ")?");

  /// @throws IllegalArgumentException with what is wrong, for the user
  public static Coordinates parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not GROUP:ARTIFACT:VERSION");
    }
    String version = parts.group(3);
    if (version.endsWith("-SNAPSHOT") || version.matches("(?i)latest|release")) {
      throw new IllegalArgumentException(
          text + " is not a fixed version; give the version of a release");
    }
    String classifier = parts.group(4);
    return new Coordinates(
        parts.group(1), parts.group(2), version, classifier == null ? "" : classifier);
  }

  /// `group:artifact`.
  public String name() {
    return group + ":" + artifact;
  }

  /// Differs for all jars of one plugin.
  public String fileName() {
    return group + "." + artifact + "-" + version + behind("-") + ".jar";
  }

  @Override
  public String toString() {
    return name() + ":" + version + behind(":");
  }

  private String behind(String separator) {
    return classifier.isEmpty() ? "" : separator + classifier;
  }
}
