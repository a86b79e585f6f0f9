package barnabas.sql.plan;

/// Matches LIKE's patterns in linear time, and remembers the last one. Owned by one thread.
final class Like {
  private final String escape;
  private String pattern = "";
  private com.google.re2j.Pattern compiled = com.google.re2j.Pattern.compile("");

  /// @param escape one character, or none
  Like(String escape) {
    this.escape = escape;
  }

  boolean matches(String text, String wanted) {
    if (!wanted.equals(pattern)) {
      compiled = com.google.re2j.Pattern.compile(regex(wanted), com.google.re2j.Pattern.DOTALL);
      pattern = wanted;
    }
    return compiled.matches(text);
  }

  private String regex(String like) {
    var regex = new StringBuilder();
    boolean escaped = false;
    for (int point : like.codePoints().toArray()) {
      String letter = Character.toString(point);
      if (!escaped && letter.equals(escape)) {
        escaped = true;
      } else {
        regex.append(
            !escaped && point == '%'
                ? ".*"
                : !escaped && point == '_' ? "." : com.google.re2j.Pattern.quote(letter));
        escaped = false;
      }
    }
    return regex.toString();
  }
}
