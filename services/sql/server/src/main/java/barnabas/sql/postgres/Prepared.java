package barnabas.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.type.SqlRefusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A prepared statement with parameter placeholders.
///
/// @param oids the type of each parameter; 0 if the client left it unspecified
/// @param arrays the indexes of the parameters that are arrays of their type
record Prepared(String text, List<Integer> oids, Set<Integer> arrays) {
  /// Also with its parameters in it.
  static final int LETTERS_MAX = 256 << 10;

  private static final int PARAMETERS_MAX = 10_000;

  private static final String INTEGERS = "int[248]?|integer|smallint|bigint";

  /// Each costs some attempts to plan the statement.
  private static final int INFERRED_MAX = 64;

  /// UNKNOWN stands for a string that is nothing else.
  private static final List<PgType> GUESSES =
      List.of(
          PgType.UNKNOWN,
          PgType.NUMERIC,
          PgType.INT4,
          PgType.TIMESTAMPTZ,
          PgType.DATE,
          PgType.TIME,
          PgType.BOOL,
          PgType.BYTEA);

  static Prepared of(String script, List<Integer> declared) {
    List<String> statements = Token.statements(script);
    if (statements.size() > 1) {
      throw new PostgresError(
          PostgresError.SYNTAX, "A prepared statement can't have several commands.");
    }
    String text = statements.isEmpty() ? "" : statements.getFirst();
    List<Integer> oids = new ArrayList<>(declared);
    oids.replaceAll(oid -> oid == PgType.UNKNOWN.oid ? 0 : oid);
    Set<Integer> arrays = new HashSet<>();
    for (int i = 0; i < oids.size(); i++) {
      if (PgType.withArrayOid(oids.get(i)) instanceof PgType element) {
        oids.set(i, element.oid);
        arrays.add(i);
      }
    }
    boolean ofLimit = false;
    for (var in = new Tokens(Token.all(text)); !in.atEnd(); ) {
      if (ArrayLiterals.seesMembership(in) && in.peek(3).kind() == Token.Kind.PARAMETER) {
        int index = index(in.peek(3), PARAMETERS_MAX);
        if (index >= oids.size() || oids.get(index) == 0) {
          arrays.add(index);
        }
      }
      Token token = in.next();
      if (token.kind() == Token.Kind.PARAMETER) {
        int index = index(token, PARAMETERS_MAX);
        oids.addAll(Collections.nCopies(Math.max(0, index + 1 - oids.size()), 0));
        PgType type = ofLimit ? PgType.INT8 : castTarget(in);
        if (type != null && oids.get(index) == 0) {
          oids.set(index, type.oid);
        }
      }
      ofLimit = token.is("limit");
    }
    return new Prepared(text, oids, arrays);
  }

  /// The parameter types for a ParameterDescription message.
  List<Integer> described() {
    return IntStream.range(0, oids.size())
        .mapToObj(
            i ->
                arrays.contains(i) && PgType.withOid(oids.get(i)) instanceof PgType element
                    ? element.arrayOid
                    : oids.get(i))
        .toList();
  }

  String literal(int index, @Nullable ByteBuffer value, boolean binary) {
    return arrays.contains(index)
        ? ArrayLiterals.of(oids.get(index), value, binary)
        : Literals.of(oids.get(index), value, binary);
  }

  /// Gives each parameter without a type the first with which the statement makes sense.
  ///
  /// @param plan throws a [SqlRefusal] for a statement that makes none
  Prepared inferred(Consumer<String> plan) {
    if (!oids.contains(0)) {
      return this;
    }
    if (Collections.frequency(oids, 0) > INFERRED_MAX || with(0, PgType.UNKNOWN).suits(plan)) {
      return with(0, PgType.TEXT);
    }
    List<Integer> found = new ArrayList<>(oids);
    for (int i = 0; i < found.size(); i++) {
      if (oids.get(i) == 0) {
        found.set(i, guess(found, i, plan).oid);
      }
    }
    return new Prepared(text, found, arrays).with(PgType.UNKNOWN.oid, PgType.TEXT);
  }

  /// The statement with some value for each parameter.
  String sample() {
    List<String> literals = new ArrayList<>();
    for (int oid : oids) {
      String value = oid == 0 ? "NULL" : Literals.sample(oid);
      literals.add(arrays.contains(literals.size()) ? "ARRAY[" + value + "]" : value);
    }
    return bound(literals, true);
  }

  /// The statement with these literals for its parameters. It loses its comments and `E'…'`, so
  /// that its next reader can't disagree with [Token] about where a literal begins.
  String bound(List<String> literals) {
    return bound(literals, false);
  }

  static void requireBounded(int letters) {
    if (letters > LETTERS_MAX) {
      throw new PostgresError(
          PostgresError.LIMIT,
          "With its parameters, a statement can have at most " + LETTERS_MAX + " characters.");
    }
  }

  private String bound(List<String> literals, boolean sample) {
    var out = new StringBuilder();
    int at = 0;
    boolean ofLimit = false;
    for (var in = new Tokens(withPlainCasts(Token.all(text))); !in.atEnd(); ) {
      Token token = in.next();
      for (; at < token.start(); at++) {
        out.append(text.charAt(at) == '\n' ? '\n' : ' ');
      }
      if (token.kind() == Token.Kind.PARAMETER) {
        String literal = literals.get(index(token, literals.size()));
        out.append(' ').append(sample && ofLimit ? "1" : literal).append(' ');
      } else if (inlined(token, in, ofLimit) instanceof String literal) {
        out.append(' ').append(literal).append(' ');
      } else if (token.kind() == Token.Kind.STRING && text.charAt(at) != '\'') {
        out.append(' ').append(Literals.string(token.text()));
      } else {
        out.append(text, at, token.end());
      }
      requireBounded(out.length());
      at = in.peek(-1).end();
      ofLimit = token.is("limit");
    }
    return out.toString();
  }

  /// The literal for a parameter that a driver has put into the statement, if our dialect would
  /// read it differently: `'\x00'::bytea`, a time with a zone, or `LIMIT ('2'::int4)`.
  ///
  /// @param rest loses the tokens that the literal replaces
  private static @Nullable String inlined(Token first, Tokens rest, boolean ofLimit) {
    Token value = ofLimit && first.is("(") ? rest.peek() : first;
    int cast = value.equals(first) ? 0 : 1;
    if (value.kind() != Token.Kind.STRING
        || !rest.peek(cast).is("::")
        || rest.peek(cast + 2).is("[")) {
      return null;
    }
    String name = rest.peek(cast + 1).text();
    boolean differs =
        cast == 0
            ? name.matches("bytea|date|time")
            : name.matches(INTEGERS) && rest.peek(3).is(")");
    if (!differs || !(PgType.named(name) instanceof PgType type)) {
      return null;
    }
    for (int i = 0; i < 2 + 2 * cast; i++) {
      rest.next();
    }
    return Literals.of(type.oid, UTF_8.encode(value.text()), false);
  }

  /// As in PostgreSQL, `$1::BIGINT` tells the type of a parameter.
  private static @Nullable PgType castTarget(Tokens in) {
    if (!in.take("::") || in.peek(1).is("[")) {
      return null;
    }
    return in.take("timestamp", "with") ? PgType.TIMESTAMPTZ : PgType.named(in.peek().text());
  }

  /// Drivers write `LIMIT $1::INTEGER` and `$1::TIMESTAMP WITH TIME ZONE`. Our dialect wants a
  /// plain number, and has one sort of timestamp.
  private static List<Token> withPlainCasts(List<Token> tokens) {
    List<Token> kept = new ArrayList<>();
    for (var in = new Tokens(tokens); !in.atEnd(); ) {
      Token token = in.next();
      kept.add(token);
      if (token.is("limit") && in.peek(1).is("::") && in.peek(2).text().matches(INTEGERS)) {
        kept.add(in.next());
        in.next();
        in.next();
      } else if ((token.is("timestamp") || token.is("time")) && !in.take("with", "time", "zone")) {
        in.take("without", "time", "zone");
      }
    }
    return kept;
  }

  private Prepared with(int old, PgType type) {
    return new Prepared(
        text, oids.stream().map(oid -> oid == old ? type.oid : oid).toList(), arrays);
  }

  private PgType guess(List<Integer> known, int index, Consumer<String> plan) {
    for (PgType type : GUESSES) {
      if (fits(known, index, type, plan)) {
        return type == PgType.TIMESTAMPTZ && isComparedWithDate(known, index, plan)
            ? PgType.DATE
            : type;
      }
    }
    return PgType.TEXT;
  }

  /// Dates and timestamps compare with each other, but only timestamps with a BIGINT.
  private boolean isComparedWithDate(List<Integer> known, int index, Consumer<String> plan) {
    for (var in = new Tokens(Token.all(text)); !in.atEnd() && !arrays.contains(index); ) {
      boolean compares = in.next().text().matches("[<=>!]+|between|and");
      if (!compares
          && in.peek().kind() == Token.Kind.PARAMETER
          && index(in.peek(), PARAMETERS_MAX) == index) {
        return false;
      }
    }
    return fits(known, index, PgType.DATE, plan) && !fits(known, index, PgType.INT8, plan);
  }

  private boolean fits(List<Integer> known, int index, PgType type, Consumer<String> plan) {
    List<Integer> tried = new ArrayList<>(known);
    tried.set(index, type.oid);
    return new Prepared(text, tried, arrays).suits(plan);
  }

  private boolean suits(Consumer<String> plan) {
    try {
      plan.accept(sample());
      return true;
    } catch (SqlRefusal refusal) {
      if (refusal.kind() == SqlRefusal.Kind.FORBIDDEN
          || refusal.kind() == SqlRefusal.Kind.UNAVAILABLE) {
        throw refusal;
      }
      return false;
    }
  }

  private static int index(Token parameter, int count) {
    int number = parameter.text().length() > 9 ? 0 : Integer.parseInt(parameter.text());
    if (number < 1 || number > count) {
      throw new PostgresError("42P02", "There is no parameter $" + parameter.text() + ".");
    }
    return number - 1;
  }
}
