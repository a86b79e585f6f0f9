package barnabas.sql.syntax;

import barnabas.sql.syntax.Token.Kind;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tokens of one statement, and the parsers' position in them.
final class Tokens {
  /// Everything that walks a statement does so by recursion.
  private static final int DEPTH_MAX = 200;

  /// The limit on a statement's implicit size: named types, and operands that are duplicated in the
  /// tree.
  private static final int EXPANSION_MAX = 1_000_000;

  /// Words that are names only in quotes.
  private static final Set<String> RESERVED =
      Set.of(
          "SELECT",
          "FROM",
          "WHERE",
          "GROUP",
          "HAVING",
          "WINDOW",
          "PARTITION",
          "EMIT",
          "LIMIT",
          "JOIN",
          "LEFT",
          "RIGHT",
          "FULL",
          "INNER",
          "OUTER",
          "ON",
          "WITHIN",
          "AS",
          "AND",
          "OR",
          "NOT",
          "WHEN",
          "THEN",
          "ELSE",
          "END",
          "WITH");

  /// Words that may follow a number, besides the reserved ones.
  private static final Set<String> AFTER_NUMBERS =
      Set.of("IS", "IN", "BETWEEN", "LIKE", "ILIKE", "ESCAPE", "ORDER", "ASC", "DESC", "NULLS");

  /// Keywords of other dialects, and their feature names for error messages.
  private static final Map<String, String> FOREIGN =
      Map.of(
          "UNION", "UNION",
          "INTERSECT", "INTERSECT",
          "EXCEPT", "EXCEPT",
          "OVER", "A window function with OVER",
          "CROSS", "CROSS JOIN",
          "USING", "JOIN with USING",
          "MATCH_RECOGNIZE", "MATCH_RECOGNIZE",
          "OFFSET", "OFFSET",
          "UPDATE", "UPDATE",
          "DELETE", "DELETE");

  private final String text;
  private final Language language;
  private final List<Token> tokens;
  private int at;
  private int depth;
  private int expansion;
  private Map<String, String> aliases = Map.of();

  Tokens(String text) {
    this(text, Language.NEWEST);
  }

  Tokens(String text, Language language) {
    this.text = text;
    this.language = language;
    this.tokens = Lexer.tokens(text);
  }

  Language language() {
    return language;
  }

  /// Gives an action that returns to the current position.
  Runnable mark() {
    int markedAt = at;
    int markedDepth = depth;
    int markedExpansion = expansion;
    return () -> {
      at = markedAt;
      depth = markedDepth;
      expansion = markedExpansion;
    };
  }

  /// @param byName the aliases of the query's sources
  void useAliases(Map<String, String> byName) {
    aliases = byName;
  }

  /// The alias of the source that a name before a dot refers to.
  String qualifier(String name) {
    return aliases.getOrDefault(name, name);
  }

  Token peek(int ahead) {
    return tokens.get(Math.min(at + ahead, tokens.size() - 1));
  }

  Token take() {
    Token token = peek(0);
    at++;
    return token;
  }

  /// Whether these words or symbols come next.
  boolean sees(String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!peek(i).is(words[i])) {
        return false;
      }
    }
    return true;
  }

  /// Consumes these words or symbols if they come next.
  boolean accept(String... words) {
    boolean there = sees(words);
    at += there ? words.length : 0;
    return there;
  }

  void expect(String... words) {
    for (String word : words) {
      if (!accept(word)) {
        throw expected(
            word.length() > 2 || Character.isLetter(word.charAt(0)) ? word : "'" + word + "'");
      }
    }
  }

  /// Consumes one of these if it comes next.
  @Nullable String acceptAny(String... words) {
    for (String word : words) {
      if (accept(word)) {
        return word;
      }
    }
    return null;
  }

  String expectAny(String... words) {
    String word = acceptAny(words);
    if (word == null) {
      throw expected(String.join(" or ", words));
    }
    return word;
  }

  boolean seesName() {
    Token next = peek(0);
    return next.kind() == Kind.QUOTED
        || (next.kind() == Kind.WORD && !RESERVED.contains(next.text()))
        || isDigitNameInExpression(0);
  }

  /// Whether the tokens form a name such as `1st`, and not a number before a keyword, as in `1AND`.
  ///
  /// @param ahead negative for consumed tokens
  boolean isDigitNameInExpression(int ahead) {
    String word = peek(ahead + 1).text();
    return isDigitName(ahead) && !RESERVED.contains(word) && !AFTER_NUMBERS.contains(word);
  }

  private boolean isDigitName(int ahead) {
    Token digits = peek(ahead);
    return language != Language.V1
        && digits.kind() == Kind.NUMBER
        && peek(ahead + 1).kind() == Kind.WORD
        && peek(ahead + 1).start() == digits.end()
        && digits.text().matches("\\w+");
  }

  /// Whether a name comes next that does not begin a clause.
  boolean seesAlias() {
    boolean ofSets =
        Stream.of("UNION", "INTERSECT", "EXCEPT").anyMatch(peek(0)::is)
            && Stream.of("SELECT", "ALL", "DISTINCT", "(").anyMatch(peek(1)::is);
    return seesName()
        && !ofSets
        && !sees("ORDER", "BY")
        && !sees("CROSS", "JOIN")
        && !sees("USING", "(");
  }

  /// Parses a name at a position where no keyword is possible.
  String name() {
    Token next = peek(0);
    if (isDigitName(0)) {
      return take().text().toUpperCase(Locale.ROOT) + take().text();
    } else if ((next.kind() != Kind.QUOTED && next.kind() != Kind.WORD) || next.text().isEmpty()) {
      throw expected("a name");
    }
    return take().text();
  }

  /// A topic's name as it was typed: it may have dots and dashes, and its letters keep their case.
  String topic() {
    Token first = peek(0);
    if (first.kind() == Kind.STRING || first.kind() == Kind.QUOTED) {
      return take().text();
    } else if (first.kind() != Kind.WORD && first.kind() != Kind.NUMBER) {
      throw expected("a name");
    }
    int end = take().end();
    while (peek(0).start() == end
        && (peek(0).kind() == Kind.WORD
            || peek(0).kind() == Kind.NUMBER
            || sees("-")
            || sees("."))) {
      end = take().end();
    }
    return text.substring(first.start(), end);
  }

  String string() {
    if (peek(0).kind() != Kind.STRING) {
      throw expected("a string in 'single quotes'");
    }
    return take().text();
  }

  int count() {
    if (peek(0).kind() != Kind.NUMBER
        || !peek(0).text().matches("\\d{1,10}")
        || Long.parseLong(peek(0).text()) > Integer.MAX_VALUE) {
      throw expected("an integer up to " + Integer.MAX_VALUE);
    }
    return Integer.parseInt(take().text());
  }

  /// Parses a comma-separated list.
  <T> List<T> list(Supplier<T> element) {
    List<T> list = new ArrayList<>();
    do {
      list.add(element.get());
    } while (accept(","));
    return List.copyOf(list);
  }

  /// Parses a possibly empty list up to a closing symbol.
  <T> List<T> listUntil(String closing, Supplier<T> element) {
    List<T> list = sees(closing) ? List.of() : list(element);
    expect(closing);
    return list;
  }

  /// Parses something one level deeper in the tree.
  <T> T nested(Supplier<T> part) {
    int before = depth;
    deepen();
    T parsed = part.get();
    depth = before;
    return parsed;
  }

  /// Counts a level until the innermost [#nested] ends.
  void deepen() {
    if (++depth > DEPTH_MAX) {
      throw SqlRefusal.limit("The statement is nested deeper than " + DEPTH_MAX + " levels.");
    }
  }

  /// Counts constructs that are larger in the tree than in the text.
  void expand(int size) {
    expansion += size;
    if (expansion > EXPANSION_MAX) {
      throw SqlRefusal.limit(
          "The statement is too large once its types, BETWEENs and CASEs are expanded.");
    }
  }

  SqlRefusal expected(String what) {
    return expected(what, peek(0));
  }

  SqlRefusal expected(String what, Token next) {
    if (next.kind() == Kind.WORD && FOREIGN.containsKey(next.text())) {
      return SqlRefusal.unsupported(FOREIGN.get(next.text()));
    }
    String found =
        next.kind() == Kind.END
            ? "the end"
            : text.substring(next.start(), Math.min(next.end(), next.start() + 40));
    String hint =
        "‘’“”".contains(found)
            ? " Use straight quotes."
            : next.is("$") ? " A variable needs DEFINE." : "";
    return Lexer.fault(
        text, next.start(), "expected " + what + ", but found " + found + "." + hint);
  }

  /// Passes over the schema in `public.orders.id`: the only one that PostgreSQL's clients know.
  void skipSchema() {
    if (peek(0).text().equalsIgnoreCase("public") && peek(1).is(".") && peek(3).is(".")) {
      take();
      take();
    }
  }
}
