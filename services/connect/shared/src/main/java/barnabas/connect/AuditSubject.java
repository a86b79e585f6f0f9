package barnabas.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/// A header in the worker's REST responses that names the changed connector for the broker's audit
/// log. The worker reads the request with Connect's own JSON parser, so both see the same name.
public final class AuditSubject {
  /// In small letters. The broker does not pass it on.
  public static final String HEADER = "x-barnabas-subject";

  /// An audit value has 1,000 characters, and a response 8 KiB of headers.
  private static final int LETTERS_MAX = 200;

  private AuditSubject() {}

  /// @param className empty if the request names none
  public static String encode(String connector, String className) {
    String text =
        "connector " + cut(connector) + (className.isEmpty() ? "" : ", class " + cut(className));
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  public static String decode(String header) {
    return new String(Base64.getDecoder().decode(header), UTF_8);
  }

  /// Shortens a part of an audit line, so that it can't push out the other parts.
  public static String cut(String text) {
    return text.length() <= LETTERS_MAX ? text : text.substring(0, LETTERS_MAX) + "…";
  }
}
