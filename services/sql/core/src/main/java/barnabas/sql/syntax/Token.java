package barnabas.sql.syntax;

/// A word, literal or symbol of a statement.
///
/// @param text a word in upper case, or a quoted name or string without its quotes
/// @param start its start index in the statement
/// @param end the index after it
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
