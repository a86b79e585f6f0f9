package barnabas.process;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Passes the JDK's passwords for key stores and proxies through the environment, since every user
/// can read a command line. The broker and the commands take them from `KAFKA_OPTS`, and a child
/// process from variables that are named like the system properties.
public final class PasswordOptions {
  /// The property that each password belongs to.
  private static final Map<String, String> SUBJECTS =
      Map.of(
          "javax.net.ssl.trustStorePassword", "javax.net.ssl.trustStore",
          "javax.net.ssl.keyStorePassword", "javax.net.ssl.keyStore",
          "http.proxyPassword", "http.proxyHost",
          "https.proxyPassword", "https.proxyHost");

  private static final Pattern OPTION =
      Pattern.compile("(?<!\\S)([\"']?)-D([\\w.]+)=(?:([\"'])(.*?)\\3|(\\S*?))\\1(?!\\S)");

  private PasswordOptions() {}

  /// Call this before the first use of TLS.
  public static void apply() {
    apply(System.getenv(), System.getProperties());
  }

  /// A child whose own options name another store does not get the password of the broker's store.
  static void apply(Map<String, String> variables, Properties properties) {
    Map<String, String> options = properties(variables.getOrDefault("KAFKA_OPTS", ""));
    for (Map.Entry<String, String> each : SUBJECTS.entrySet()) {
      Map<String, String> given = variables.containsKey(each.getKey()) ? variables : options;
      String subject = properties.getProperty(each.getValue(), "");
      if (given.get(each.getKey()) instanceof String password
          && given.getOrDefault(each.getValue(), subject).equals(subject)) {
        properties.putIfAbsent(each.getKey(), password);
      }
    }
  }

  /// Adds this process's passwords to a child's environment.
  static void passOn(Map<String, String> variables) {
    SUBJECTS.forEach(
        (name, subject) -> {
          if (System.getProperty(name) instanceof String password) {
            variables.put(name, password);
            variables.put(subject, System.getProperty(subject, ""));
          }
        });
  }

  /// Environment files leave quotes around a variable's value.
  private static Map<String, String> properties(String options) {
    String bare = options.strip().replaceFirst("^(?:\"([^\"]*)\"|'([^']*)')$", "$1$2");
    Map<String, String> found = new HashMap<>();
    for (Matcher option = OPTION.matcher(bare); option.find(); ) {
      found.put(option.group(2), Objects.requireNonNullElse(option.group(4), option.group(5)));
    }
    return found;
  }
}
