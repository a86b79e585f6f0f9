package barnabas.chaos.soak;

import barnabas.sim.check.Violation;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The value of a record of the [Source].
record Numbered(int lane, int n) {
  private static final String PADDING = "x".repeat(200);

  /// SQL writes the names in upper case.
  private static final Pattern FORM =
      Pattern.compile("(?i)\\{\"lane\":(\\d),\"n\":(\\d+),\"pad\":\"x{200}\"}");

  static Numbered parse(String json) {
    Matcher fields = FORM.matcher(String.valueOf(json));
    if (!fields.matches()) {
      throw new Violation("only committed records are read", "found " + json);
    }
    return new Numbered(Integer.parseInt(fields.group(1)), Integer.parseInt(fields.group(2)));
  }

  String json() {
    return "{\"lane\":" + lane + ",\"n\":" + n + ",\"pad\":\"" + PADDING + "\"}";
  }
}
