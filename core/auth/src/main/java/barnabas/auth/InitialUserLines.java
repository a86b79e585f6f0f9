package barnabas.auth;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the file of [InitialUser]s. Any part of a line may be a password, so error messages never
/// quote the input.
final class InitialUserLines {
  private static final Pattern LINE = Pattern.compile("([A-Z0-9-]+)=\\[(.*)]");
  private static final Pattern FIELD =
      Pattern.compile(
          " *(name|password|iterations|salt|saltedpassword)=(?:\"([^\"]+)\"|([^,\"][^,]*))(?:,|$)");

  static List<InitialUser> parse(String text) {
    Map<String, InitialUser> users = new LinkedHashMap<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
        continue;
      }
      try {
        InitialUser user = user(lines.get(i));
        boolean isNew = users.put(user.scram() + " " + user.name(), user) == null;
        require(isNew, "an earlier line has the same user and mechanism");
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException("line " + (i + 1) + ": " + wrong.getMessage(), wrong);
      }
    }
    return List.copyOf(users.values());
  }

  private static InitialUser user(String line) {
    Matcher parts = LINE.matcher(line);
    Scram scram = parts.matches() ? Scram.named(parts.group(1)) : null;
    if (scram == null) {
      throw new IllegalArgumentException(
          "expected SCRAM-SHA-256=[name=...,password=...], or the same with SCRAM-SHA-512");
    }
    Map<String, String> fields = fields(parts.group(2));
    String name = field(fields, "name");
    if (fields.containsKey("saltedpassword")) {
      require(!fields.containsKey("password"), "password and saltedpassword must not both be set");
      byte[] salted = bytes(fields, "saltedpassword");
      require(salted.length == scram.keyBytes(), "saltedpassword has the wrong length");
      // It was derived elsewhere, so the default is Kafka's.
      int iterations = iterations(fields, Scram.ITERATIONS_MIN);
      return new InitialUser.Salted(
          name, scram.credential(salted, bytes(fields, "salt"), iterations));
    }
    Secret password = Secret.of(field(fields, "password"));
    int iterations = iterations(fields, Scram.ITERATIONS_DEFAULT);
    return fields.containsKey("salt")
        ? new InitialUser.Salted(
            name, scram.credential(password, bytes(fields, "salt"), iterations))
        : new InitialUser.WithPassword(name, scram, password, iterations);
  }

  private static Map<String, String> fields(String text) {
    Map<String, String> fields = new TreeMap<>();
    Matcher next = FIELD.matcher(text);
    for (int at = 0; at < text.length(); at = next.end()) {
      require(
          next.region(at, text.length()).lookingAt(),
          "expected name, password, iterations, salt or saltedpassword, each with a value;"
              + " one with a comma needs double quotes");
      String value = next.group(2) == null ? next.group(3) : next.group(2);
      require(fields.put(next.group(1), value) == null, next.group(1) + " is set twice");
    }
    return fields;
  }

  private static String field(Map<String, String> fields, String key) {
    String value = fields.getOrDefault(key, "");
    require(!value.isEmpty(), key + " is missing");
    return value;
  }

  private static byte[] bytes(Map<String, String> fields, String key) {
    String value = field(fields, key);
    require(value.matches(ScramText.BASE64), key + " is not Base64");
    return ScramText.decode(value);
  }

  private static int iterations(Map<String, String> fields, int byDefault) {
    String value = fields.getOrDefault("iterations", Integer.toString(byDefault));
    require(
        value.matches("[0-9]{1,9}") && Scram.allows(Integer.parseInt(value)),
        "iterations must be from " + Scram.ITERATIONS_MIN + " to " + Scram.ITERATIONS_MAX);
    return Integer.parseInt(value);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  private InitialUserLines() {}
}
