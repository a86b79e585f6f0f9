package barnabas.sql.syntax;

import barnabas.sql.syntax.Token.Kind;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits SQL text into tokens, skipping whitespace and comments.
final class Lexer {
  private static final List<String> PAIRS =
      List.of("<=", ">=", "<>", "!=", "||", "->", "=>", ":=", "::");
  private static final Pattern NUMBER = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");

  /// The rest of `source.1st`, which is no fraction.
  private static final Pattern QUALIFIED_DIGITS =
      Pattern.compile("(?<=[\\w`\"])\\.\\d++(?![eE][+-]?\\d)[A-Za-z_]");

  private final String text;
  private int at;

  private Lexer(String text) {
    this.text = text;
  }

  /// The last one is END.
  static List<Token> tokens(String text) {
    var lexer = new Lexer(text);
    List<Token> tokens = new ArrayList<>();
    while (lexer.skipBlanks()) {
      tokens.add(lexer.next());
    }
    tokens.add(new Token(Kind.END, "", text.length(), text.length()));
    return tokens;
  }

  static SqlRefusal fault(String text, int index, String message) {
    long line = 1 + text.chars().limit(index).filter(letter -> letter == '\n').count();
    int column = index - text.lastIndexOf('\n', index - 1);
    return new SqlRefusal(SqlRefusal.Kind.SYNTAX, "line " + line + ":" + column + ": " + message);
  }

  /// @return whether a token follows
  private boolean skipBlanks() {
    while (at < text.length()) {
      char letter = text.charAt(at);
      if (Character.isWhitespace(letter)
          || Character.isSpaceChar(letter)
          || letter == '\uFEFF'
          || letter == '\u200B') {
        at++;
      } else if (text.startsWith("--", at)) {
        while (at < text.length() && text.charAt(at) != '\n' && text.charAt(at) != '\r') {
          at++;
        }
      } else if (text.startsWith("/*", at)) {
        int end = text.indexOf("*/", at + 2);
        if (end < 0) {
          throw fault(text, at, "the comment is not closed.");
        }
        at = end + 2;
      } else {
        return true;
      }
    }
    return false;
  }

  private Token next() {
    int start = at;
    char letter = text.charAt(at);
    if (letter == '\'' || letter == '`' || letter == '"') {
      return quoted(letter);
    } else if (Character.isLetter(letter) || letter == '_') {
      while (at < text.length()
          && (Character.isLetterOrDigit(text.charAt(at)) || "_@".indexOf(text.charAt(at)) >= 0)) {
        at++;
      }
      return new Token(Kind.WORD, text.substring(start, at).toUpperCase(Locale.ROOT), start, at);
    }
    Matcher number = NUMBER.matcher(text).region(at, text.length());
    if (number.lookingAt() && !(letter == '.' && beginsQualifiedDigits())) {
      at = number.end();
      return new Token(Kind.NUMBER, number.group(), start, at);
    }
    at +=
        PAIRS.stream().anyMatch(pair -> text.startsWith(pair, start))
            ? 2
            : Character.charCount(text.codePointAt(at));
    return new Token(Kind.SIGN, text.substring(start, at), start, at);
  }

  private boolean beginsQualifiedDigits() {
    return QUALIFIED_DIGITS
        .matcher(text)
        .region(at, text.length())
        .useTransparentBounds(true)
        .lookingAt();
  }

  /// A doubled quote stands for itself.
  private Token quoted(char quote) {
    int start = at;
    var content = new StringBuilder();
    while (true) {
      int end = text.indexOf(quote, at + 1);
      if (end < 0) {
        throw fault(text, start, "the quote " + quote + " is not closed.");
      }
      content.append(text, at + 1, end);
      at = end + 1;
      if (at == text.length() || text.charAt(at) != quote) {
        return new Token(quote == '\'' ? Kind.STRING : Kind.QUOTED, content.toString(), start, at);
      }
      content.append(quote);
    }
  }
}
