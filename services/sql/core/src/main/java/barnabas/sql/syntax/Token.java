package barnabas.sql.syntax;

/// A word, a literal or a sign of a statement.
///
/// @param text a word in upper case; a quoted name or a string without its quotes
/// @param start where it begins in the text
/// @param end the index behind it
record Token(Kind kind, String text, int start, int end) {
  enum Kind {
    WORD,
    QUOTED,
    STRING,
    NUMBER,
    SIGN,
    END
  }

  boolean is(String wordOrSign) {
    return (kind == Kind.WORD || kind == Kind.SIGN) && text.equals(wordOrSign);
  }
}
