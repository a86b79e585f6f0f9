package barnabas.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts PostgreSQL's arrays of one dimension into our dialect. Each element passes through
/// [Literals].
final class ArrayLiterals {
  /// An element with or without quotes, and the comma or brace after it.
  private static final Pattern ELEMENT =
      Pattern.compile(
          "\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"\\s*+|((?:[^\"\\\\{},]++|\\\\.)++))(?:,(?!\\z)|}\\z)",
          Pattern.DOTALL);

  private ArrayLiterals() {}

  /// The literal for a parameter.
  static String of(int elementOid, @Nullable ByteBuffer value, boolean binary) {
    if (value == null) {
      return "NULL";
    }
    String elements =
        binary
            ? fromBinary(elementOid, value)
            : fromText(elementOid, PostgresConnection.Body.text(value));
    return "ARRAY[" + elements + "]";
  }

  /// Whether `= ANY (` or `<> ALL (` comes next.
  static boolean seesMembership(Tokens in) {
    boolean unequal = in.peek().is("<>") || in.peek().is("!=");
    return (unequal || in.peek().is("="))
        && in.peek(1).is(unequal ? "all" : "any")
        && in.peek(2).is("(");
  }

  /// Replaces `= ANY (array)` with IN, and `<> ALL (array)` with NOT IN. A pull query then looks up
  /// the keys, and does not scan its table.
  static String withLists(String statement, List<Token> tokens) {
    var out = new StringBuilder();
    int at = 0;
    for (var in = new Tokens(tokens); !in.atEnd(); ) {
      boolean membership = seesMembership(in);
      Token token = in.next();
      if (membership) {
        in.next();
        String list = list(statement, in.bracketed());
        out.append(statement, at, token.start()).append(token.is("=") ? " IN (" : " NOT IN (");
        // Nothing equals NULL, so that is the empty list.
        out.append(list.isBlank() ? "NULL" : list).append(')');
        Prepared.requireBounded(out.length());
        at = in.peek(-1).end();
      }
    }
    return out.append(statement, at, statement.length()).toString();
  }

  /// The elements, with commas between them. Drivers add brackets and a cast to an array.
  private static String list(String statement, Tokens in) {
    Token first = in.next();
    while (first.is("(")) {
      first = in.next();
    }
    String elements = "";
    String text = null;
    if (first.is("array") && in.peek().is("[")) {
      int start = in.peek().end();
      in.bracketed();
      elements = statement.substring(start, in.peek(-1).start());
    } else if (first.is("concat") && in.peek().is("(")) {
      text = joined(in.bracketed());
    } else if (first.kind() == Token.Kind.STRING) {
      text = first.text();
    } else if (!first.is("null")) {
      throw unsupported();
    }
    PgType type = null;
    while (!in.atEnd()) {
      if (in.take("::")) {
        type = PgType.named(in.name());
      } else if (!in.takeAny(")", "[", "]")) {
        throw unsupported();
      }
    }
    return text == null ? elements : fromText(type == null ? 0 : type.oid, text);
  }

  /// A string that [Literals#string] took apart.
  private static String joined(Tokens parts) {
    var text = new StringBuilder();
    do {
      if (parts.peek().kind() != Token.Kind.STRING) {
        throw unsupported();
      }
      text.append(parts.next().text());
    } while (parts.take(","));
    parts.expectEnd();
    return text.toString();
  }

  private static String fromText(int oid, String given) {
    String text = given.strip();
    var elements = new StringJoiner(", ");
    if (text.matches("\\{\\s*+}")) {
      return "";
    }
    Matcher next = ELEMENT.matcher(text);
    int at = 1;
    do {
      if (!text.startsWith("{") || !next.region(at, text.length()).lookingAt()) {
        throw malformed("22P02");
      }
      boolean quoted = next.group(1) != null;
      String element = quoted ? next.group(1) : next.group(2).strip();
      boolean isNull = !quoted && element.equalsIgnoreCase("NULL");
      ByteBuffer value = isNull ? null : UTF_8.encode(element.replaceAll("(?s)\\\\(.)", "$1"));
      elements.add(Literals.of(oid, value, false));
      Prepared.requireBounded(elements.length());
      at = next.end();
    } while (at < text.length());
    return elements.toString();
  }

  /// The header has the number of dimensions, flags and the elements' type, and then the size and
  /// the first index of each dimension.
  private static String fromBinary(int oid, ByteBuffer value) {
    var body = new PostgresConnection.Body(value);
    var elements = new StringJoiner(", ");
    try {
      int dimensions = body.integer();
      body.integer();
      if (body.integer() != oid || dimensions < 0 || dimensions > 1) {
        throw malformed("22P03");
      }
      int count = dimensions == 0 ? 0 : body.bytes(2 * Integer.BYTES).getInt();
      for (int i = 0; i < count; i++) {
        int length = body.integer();
        elements.add(Literals.of(oid, length == -1 ? null : body.bytes(length), true));
        Prepared.requireBounded(elements.length());
      }
    } catch (BufferUnderflowException _) {
      throw malformed("22P03");
    }
    if (value.hasRemaining()) {
      throw malformed("22P03");
    }
    return elements.toString();
  }

  private static PostgresError malformed(String state) {
    return new PostgresError(state, "A value is not a valid array of one dimension.");
  }

  private static PostgresError unsupported() {
    return new PostgresError(
        PostgresError.UNSUPPORTED,
        "ANY and ALL need a parameter or a literal.",
        "For another array, use ARRAY_CONTAINS.");
  }
}
