package barnabas.security.kerberos;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A Kerberos principal: `alice@EXAMPLE.COM`, or `kafka/host@EXAMPLE.COM`.
record KerberosName(List<String> components, String realm) {
  private static final String PART = "[^/@\\\\]++";
  private static final Pattern NAME =
      Pattern.compile("(" + PART + "(?:/" + PART + ")?)@(" + PART + ")");

  /// Null for a name of any other form. One with escapes could be mistaken for another user's.
  static @Nullable KerberosName parse(String text) {
    Matcher name = NAME.matcher(text);
    return name.matches()
        ? new KerberosName(List.of(name.group(1).split("/", -1)), name.group(2))
        : null;
  }

  /// The realm for 0, else that component.
  String part(int number) {
    return number == 0 ? realm : components.get(number - 1);
  }
}
