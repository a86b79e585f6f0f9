package barnabas.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Kafka's `ssl.principal.mapping.rules` (KIP-371): turns a certificate's subject into a principal.
///
/// Rules are separated by commas, and the first that matches decides. `DEFAULT` takes the subject
/// as it is. `RULE:pattern/replacement/` must match the whole subject, and may end in `L` or `U`
/// for lower or upper case.
public final class PrincipalRules {
  public static final PrincipalRules DEFAULT = new PrincipalRules(List.of(), true);

  private static final String PART = "((?:\\\\.|[^\\\\/])*+)";
  private static final String RULE =
      "\\s*(?:DEFAULT|RULE:" + PART + "/" + PART + "/([LU]?))\\s*(?:,\\s*|$)";

  private final List<Rule> rules;
  private final boolean endsInDefault;

  private PrincipalRules(List<Rule> rules, boolean endsInDefault) {
    this.rules = rules;
    this.endsInDefault = endsInDefault;
  }

  /// @throws IllegalArgumentException with what is wrong, in words
  public static PrincipalRules parse(String text) {
    if (text.isBlank()) {
      return DEFAULT;
    }
    List<Rule> rules = new ArrayList<>();
    boolean endsInDefault = false;
    Matcher next = Pattern.compile(RULE).matcher(text);
    for (int at = 0; at < text.length(); at = next.end()) {
      if (!next.region(at, text.length()).lookingAt()) {
        throw new IllegalArgumentException(
            "expected DEFAULT or RULE:pattern/replacement/[L|U] at '" + text.substring(at) + "'");
      }
      endsInDefault |= next.group(1) == null;
      if (!endsInDefault) {
        rules.add(Rule.of(next.group(1), next.group(2), next.group(3)));
      }
    }
    return new PrincipalRules(List.copyOf(rules), endsInDefault);
  }

  /// @param subject in the form of RFC 2253: `CN=alice,O=Example`
  /// @return null if no rule gives it a name; such a peer is to be refused
  public @Nullable Principal principal(String subject) {
    for (Rule rule : rules) {
      Matcher match = rule.pattern.matcher(subject);
      if (match.matches()) {
        return named(rule.name(match));
      }
    }
    return endsInDefault ? named(subject) : null;
  }

  /// Why a peer is refused whose subject has no [#principal].
  public static String refusal(String subject) {
    return subject.isEmpty()
        ? "the certificate has no subject, and its alternative names give no principal"
        : "none of ssl.principal.mapping.rules gives a name to " + subject;
  }

  private static @Nullable Principal named(String name) {
    return name.isEmpty() ? null : Principal.user(name);
  }

  private record Rule(Pattern pattern, String replacement, String letterCase) {
    static Rule of(String pattern, String replacement, String letterCase) {
      try {
        // The empty alternative always matches, so the replacement is tried now, not at a login.
        Matcher trial = Pattern.compile("|" + pattern).matcher("");
        if (trial.matches()) {
          trial.appendReplacement(new StringBuilder(), replacement);
        }
        return new Rule(Pattern.compile(pattern), replacement, letterCase);
      } catch (IllegalArgumentException | IndexOutOfBoundsException wrong) {
        String why =
            wrong instanceof PatternSyntaxException syntax
                ? syntax.getDescription()
                : wrong.getMessage();
        throw new IllegalArgumentException(
            "RULE:" + pattern + "/" + replacement + "/: " + why, wrong);
      }
    }

    String name(Matcher match) {
      String name = match.replaceAll(replacement);
      return switch (letterCase) {
        case "L" -> name.toLowerCase(Locale.ROOT);
        case "U" -> name.toUpperCase(Locale.ROOT);
        default -> name;
      };
    }
  }
}
