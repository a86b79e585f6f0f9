package barnabas.sql.postgres;

import barnabas.sql.type.SqlRefusal;
import java.nio.BufferUnderflowException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An ErrorResponse, with a SQLSTATE from appendix A of PostgreSQL's manual.
final class Refusal extends RuntimeException {
  static final String BUG = "XX000";
  static final String PROTOCOL = "08P01";
  static final String UNSUPPORTED = "0A000";
  static final String SYNTAX = "42601";
  static final String LIMIT = "54000";

  private static final String NOT_IN_CATALOGUE = "This server's catalogue does not support ";

  private static final Pattern THINGS =
      Pattern.compile("\\b(column|field|function|stream|table|topic|query|type)s?\\b");

  private final String state;
  private final String hint;

  Refusal(String state, String message) {
    this(state, message, "");
  }

  Refusal(String state, String message, String hint) {
    super(message, null, false, false);
    this.state = state;
    this.hint = hint;
  }

  static Refusal of(RuntimeException e) {
    return switch (e) {
      case Refusal refusal -> refusal;
      case SqlRefusal refusal -> new Refusal(state(refusal), refusal.getMessage());
      case BufferUnderflowException _ -> new Refusal(PROTOCOL, "A message is cut short.");
      default -> new Refusal(BUG, "An internal error has occurred. The server's log tells more.");
    };
  }

  static Refusal readOnly() {
    return new Refusal(
        "25006",
        "This connection is read-only.",
        "Use `barnabas sql` or the REST API for statements that change something.");
  }

  /// @param what such as "the function pg_table_size"
  static Refusal notInCatalogue(String what) {
    return new Refusal(
        UNSUPPORTED,
        NOT_IN_CATALOGUE + what + ".",
        "SHOW STREAMS, SHOW TABLES, SHOW TOPICS and DESCRIBE tell what there is.");
  }

  String state() {
    return state;
  }

  /// What [#notInCatalogue] was given.
  String subject() {
    return getMessage().substring(NOT_IN_CATALOGUE.length(), getMessage().length() - 1);
  }

  /// Empty if there is none.
  String hint() {
    return hint;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  private static String state(SqlRefusal refusal) {
    return switch (refusal.kind()) {
      case SYNTAX -> SYNTAX;
      case UNKNOWN -> undefined(refusal.getMessage().toLowerCase(Locale.ROOT));
      case UNSUPPORTED -> UNSUPPORTED;
      case INVALID -> "22023";
      case FORBIDDEN -> "42501";
      case LIMIT -> LIMIT;
      // Not of the classes 08 and 57, for which pools throw the connection away.
      case UNAVAILABLE -> "55000";
    };
  }

  /// PostgreSQL has a code for each kind of thing. The first that the message names is missing.
  private static String undefined(String message) {
    Matcher thing = THINGS.matcher(message);
    return switch (thing.find() ? thing.group(1) : "") {
      case "column", "field" -> "42703";
      case "function" -> "42883";
      case "stream", "table", "topic" -> "42P01";
      default -> "42704";
    };
  }
}
