package barnabas.process.text;

import java.util.regex.Pattern;

/// Recognizes secrets in the settings of servers, clients and connectors by their keys. Connectors
/// define their own keys, so this goes by patterns.
public final class SecretKeys {
  private static final String HIDDEN = "[hidden]";
  private static final String ENDINGS =
      "password|passwd|passphrase|secret([._-]?access)?([._-]?key)?|token|credentials?"
          + "|(private|api)[._-]?key|keystore[._]key|user\\.info";
  private static final String JAAS = "jaas[._]config";

  /// Finds the telling part of a secret's key in any text, such as a mistyped argument.
  public static final Pattern WORD = Pattern.compile("(?i)" + ENDINGS + "|" + JAAS);

  private static final Pattern WHOLLY_SECRET = Pattern.compile("(?i).*(" + ENDINGS + ")");
  private static final Pattern PARTLY_SECRET =
      Pattern.compile("(?i).*(" + JAAS + "|connect[._]repositories)");

  /// A secret inside a JAAS line, JVM options, a query or a URL.
  private static final Pattern SECRET_PART =
      Pattern.compile(
          "(?i)(?<name>(?:pwd|[?&](?:key|sig|signature)|"
              + ENDINGS
              + ")\\s*=\\s*+[\"']?+)(?!\\$\\{)(?:(?<=\")[^\"]+|[^\"'&;\\s]+)"
              + "|(?<user>//(?!\\$\\{)[^/:@\\s]+:)(?!\\$\\{)[^/\\s]+(?=@)");

  /// In SQL, only a quoted text can be a secret: `has_password = 1` compares a column.
  private static final Pattern SQL_VALUE =
      Pattern.compile("(?is)[\\s(]*(select|with|insert|update|delete)\\s.*");

  private static final Pattern SQL_KEY =
      Pattern.compile("(?i)(.*[._])?(query|query[._]suffix|where|condition)");

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}:]+:[^}]*}");

  private SecretKeys() {}

  /// Whether the value of this key is a secret, or usually contains one.
  public static boolean isSecret(String key) {
    return WHOLLY_SECRET.matcher(key).matches() || PARTLY_SECRET.matcher(key).matches();
  }

  /// Whether a value contains a secret itself, and not only a reference to one.
  public static boolean revealsSecret(String key, String value) {
    return !shown(key, value).equals(value);
  }

  /// The value with its secrets hidden. References stay.
  public static String shown(String key, String value) {
    if (value.contains("PRIVATE KEY-----")) {
      return HIDDEN;
    }
    if (WHOLLY_SECRET.matcher(key).matches() && !value.matches("|true|false")) {
      return REFERENCE.matcher(value).find() ? value : HIDDEN;
    }
    // A query without spaces is that of a URL.
    boolean sql =
        SQL_VALUE.matcher(value).matches()
            || (SQL_KEY.matcher(key).matches() && value.contains(" "));
    return SECRET_PART
        .matcher(value)
        .replaceAll(
            part -> {
              String name = part.group("name");
              boolean comparison =
                  sql
                      && name != null
                      && !name.matches("(?s).*[\"']")
                      && value.chars().limit(part.start()).filter(each -> each == '\'').count() % 2
                          == 0;
              return comparison ? "$0" : "${name}${user}" + HIDDEN;
            });
  }
}
