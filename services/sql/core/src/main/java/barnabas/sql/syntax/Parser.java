package barnabas.sql.syntax;

import barnabas.sql.syntax.Statement.Existing;
import barnabas.sql.syntax.Statement.Listing;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses SQL statements. Every error is a [SqlRefusal].
public final class Parser {
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\$)?\\{(\\w+)}");
  private static final int STATEMENT_LETTERS_MAX = 512 << 10;
  private static final long ASSERT_TIMEOUT_MS = 1_000;

  private final Tokens tokens;
  private final TypeParser types;
  private final ExpressionParser expressions;

  private Parser(String text, Map<String, SqlType> named, Language language) {
    tokens = new Tokens(text, language);
    types = new TypeParser(tokens, named);
    expressions = new ExpressionParser(tokens, types);
  }

  /// @param named the types of CREATE TYPE
  public static Statement parse(String text, Map<String, SqlType> named) {
    return parse(text, named, Language.NEWEST);
  }

  /// Reads a result of [Language#stored], in its version.
  public static Statement parseStored(String stored, Map<String, SqlType> named) {
    return parse(Language.text(stored), named, Language.of(stored));
  }

  public static Statement parse(String text, Map<String, SqlType> named, Language language) {
    requireShort(text.length());
    var parser = new Parser(text, named, language);
    Statement statement = parser.statement();
    parser.tokens.accept(";");
    if (parser.tokens.peek(0).kind() != Token.Kind.END) {
      throw parser.tokens.expected("the end of the statement");
    }
    return statement;
  }

  /// The statements of a script, without `;` and without the comments around them.
  public static List<String> split(String script) {
    List<String> statements = new ArrayList<>();
    int start = -1;
    int end = -1;
    for (Token token : Lexer.tokens(script)) {
      if (!token.is(";") && token.kind() != Token.Kind.END) {
        start = start < 0 ? token.start() : start;
        end = token.end();
      } else if (start >= 0) {
        statements.add(script.substring(start, end));
        start = -1;
      }
    }
    return statements;
  }

  /// Replaces each `${name}` that is defined, also in quotes. `$${name}` gives `${name}`.
  public static String substitute(String text, Map<String, String> variables) {
    Matcher found = VARIABLE.matcher(text);
    var result = new StringBuilder();
    while (found.find()) {
      String value =
          found.group(1) != null
              ? found.group().substring(1)
              : variables.getOrDefault(found.group(2), found.group());
      found.appendReplacement(result, Matcher.quoteReplacement(value));
      requireShort(result.length());
    }
    return found.appendTail(result).toString();
  }

  private static void requireShort(int letters) {
    if (letters > STATEMENT_LETTERS_MAX) {
      throw SqlRefusal.limit(
          "A statement can have at most " + STATEMENT_LETTERS_MAX + " characters.");
    }
  }

  private Statement statement() {
    if (tokens.sees("SELECT")) {
      return select();
    } else if (tokens.peek(1).is("CONNECTOR")
        || tokens.peek(1).is("CONNECTORS")
        || (tokens.sees("CREATE")
            && tokens.peek(2).is("CONNECTOR")
            && (tokens.peek(1).is("SOURCE") || tokens.peek(1).is("SINK")))
        || (tokens.sees("SHOW") && tokens.peek(2).is("CONNECTORS"))) {
      throw SqlRefusal.unsupported("Managing connectors in SQL (use `barnabas connect`)");
    }
    Token first = tokens.take();
    String verb = first.kind() == Token.Kind.WORD ? first.text() : "";
    return switch (verb) {
      case "CREATE" -> tokens.accept("TYPE") ? createType() : create();
      case "INSERT" -> insert();
      case "DROP" -> drop();
      case "ALTER" -> alter();
      case "TERMINATE", "PAUSE", "RESUME" ->
          new Statement.Control(
              Statement.Verb.valueOf(verb), tokens.accept("ALL") ? null : tokens.topic());
      case "SHOW", "LIST" -> show();
      case "DESCRIBE" -> describe();
      case "EXPLAIN" ->
          tokens.sees("SELECT") || tokens.sees("CREATE") || tokens.sees("INSERT")
              ? new Statement.Explain(statement())
              : new Statement.ExplainQuery(tokens.topic());
      case "PRINT" -> print();
      case "SET" -> new Statement.Assign(false, tokens.string(), assigned());
      case "UNSET" -> new Statement.Assign(false, tokens.string(), null);
      case "DEFINE" -> new Statement.Assign(true, tokens.name(), assigned());
      case "UNDEFINE" -> new Statement.Assign(true, tokens.name(), null);
      case "ASSERT" -> assertion();
      case "RUN" -> throw SqlRefusal.unsupported("RUN SCRIPT outside of `barnabas sql`");
      case "SPOOL", "WITH" -> throw SqlRefusal.unsupported(verb);
      default -> throw tokens.expected("a statement, such as SELECT, CREATE or SHOW", first);
    };
  }

  private Select select() {
    return new SelectParser(tokens, expressions).select();
  }

  private Statement create() {
    boolean replace = tokens.accept("OR", "REPLACE");
    boolean readOnly = tokens.accept("SOURCE");
    boolean table = isTable();
    boolean keep = tokens.accept("IF", "NOT", "EXISTS");
    String name = tokens.name();
    if (tokens.sees("-")) {
      throw tokens.expected("a name of letters, digits and _, or one in `backticks`");
    }
    List<Statement.ColumnDefinition> columns =
        tokens.accept("(") ? tokens.listUntil(")", this::column) : List.of();
    Map<String, String> properties = properties();
    Select query = columns.isEmpty() && !readOnly && tokens.accept("AS") ? select() : null;
    return new Statement.Create(
        table,
        readOnly,
        keep ? Existing.KEEP : replace ? Existing.REPLACE : Existing.REFUSE,
        name,
        columns,
        properties,
        query,
        tokens.language());
  }

  private Statement.ColumnDefinition column() {
    String name = tokens.name();
    SqlType type = types.type();
    if (tokens.accept("HEADER", "(")) {
      String header = tokens.string();
      tokens.expect(")");
      return new Statement.ColumnDefinition(name, type, "HEADER", header);
    }
    String role =
        tokens.accept("PRIMARY", "KEY") ? "PRIMARY KEY" : tokens.acceptAny("KEY", "HEADERS");
    return new Statement.ColumnDefinition(name, type, role == null ? "" : role, null);
  }

  private Statement createType() {
    boolean ifNotExists = tokens.accept("IF", "NOT", "EXISTS");
    String name = tokens.name();
    if (TypeParser.builtIn(name) != null) {
      throw SqlRefusal.invalid(name + " is already a type.");
    }
    tokens.expect("AS");
    return new Statement.CreateType(name, types.type(), ifNotExists);
  }

  private Statement insert() {
    tokens.expect("INTO");
    String target = tokens.name();
    if (tokens.sees("WITH") || tokens.sees("SELECT")) {
      return new Statement.InsertSelect(target, properties(), select());
    }
    List<String> columns = tokens.accept("(") ? tokens.listUntil(")", tokens::name) : List.of();
    tokens.expect("VALUES");
    return new Statement.InsertValues(
        target,
        columns,
        tokens.list(
            () -> {
              tokens.expect("(");
              return tokens.listUntil(")", expressions::expression);
            }));
  }

  private Statement drop() {
    String kind = tokens.expectAny("STREAM", "TABLE", "TYPE");
    boolean ifExists = tokens.accept("IF", "EXISTS");
    String name = tokens.name();
    return kind.equals("TYPE")
        ? new Statement.DropType(name, ifExists)
        : new Statement.Drop(
            kind.equals("TABLE"), name, ifExists, tokens.accept("DELETE", "TOPIC"));
  }

  private Statement alter() {
    if (tokens.sees("SYSTEM")) {
      throw SqlRefusal.unsupported("ALTER SYSTEM");
    }
    boolean table = isTable();
    String name = tokens.name();
    List<Field> added = new ArrayList<>();
    do {
      tokens.expect("ADD");
      tokens.accept("COLUMN");
      added.add(new Field(tokens.name(), types.type()));
    } while (tokens.accept(",") || tokens.sees("ADD"));
    return new Statement.Alter(table, name, List.copyOf(added));
  }

  private Statement show() {
    Listing what =
        tokens.accept("ALL", "TOPICS")
            ? Listing.ALL_TOPICS
            : Listing.valueOf(
                tokens.expectAny(
                    "STREAMS",
                    "TABLES",
                    "TOPICS",
                    "QUERIES",
                    "FUNCTIONS",
                    "PROPERTIES",
                    "TYPES",
                    "VARIABLES"));
    return new Statement.Show(what, tokens.accept("EXTENDED"), false);
  }

  private Statement describe() {
    if (tokens.accept("FUNCTION")) {
      return new Statement.DescribeFunction(tokens.name().toUpperCase(Locale.ROOT));
    }
    // Older tutorials have it in front.
    boolean extended = tokens.accept("EXTENDED");
    String all = tokens.acceptAny("STREAMS", "TABLES");
    return all != null
        ? new Statement.Show(Listing.valueOf(all), tokens.accept("EXTENDED") || extended, true)
        : new Statement.Describe(tokens.name(), tokens.accept("EXTENDED") || extended);
  }

  private Statement print() {
    String topic = tokens.topic();
    boolean fromBeginning = tokens.accept("FROM", "BEGINNING");
    int interval = tokens.acceptAny("INTERVAL", "SAMPLE") == null ? 1 : tokens.count();
    if (interval == 0) {
      throw SqlRefusal.invalid("INTERVAL must be at least 1.");
    }
    return new Statement.Print(
        topic, fromBeginning, interval, tokens.accept("LIMIT") ? tokens.count() : -1);
  }

  private Statement assertion() {
    boolean exists = !tokens.accept("NOT", "EXISTS");
    if (tokens.accept("TOPIC")) {
      return new Statement.AssertTopic(tokens.topic(), exists, properties(), timeoutMs());
    } else if (!tokens.accept("SCHEMA")) {
      throw SqlRefusal.unsupported("ASSERT " + tokens.name());
    }
    String subject = tokens.accept("SUBJECT") ? tokens.topic() : null;
    Integer id = tokens.accept("ID") ? tokens.count() : null;
    if (subject == null && id == null) {
      throw tokens.expected("SUBJECT or ID");
    }
    return new Statement.AssertSchema(subject, id, exists, timeoutMs());
  }

  private long timeoutMs() {
    return tokens.accept("TIMEOUT") ? Durations.read(tokens) : ASSERT_TIMEOUT_MS;
  }

  private boolean isTable() {
    return tokens.expectAny("STREAM", "TABLE").equals("TABLE");
  }

  private Map<String, String> properties() {
    Map<String, String> properties = new TreeMap<>();
    if (tokens.accept("WITH", "(")) {
      for (Map.Entry<String, String> each : tokens.listUntil(")", this::property)) {
        if (properties.put(each.getKey(), each.getValue()) != null) {
          throw SqlRefusal.invalid("The property " + each.getKey() + " is given twice.");
        }
      }
    }
    return properties;
  }

  private Map.Entry<String, String> property() {
    String key = tokens.peek(0).kind() == Token.Kind.STRING ? tokens.string() : tokens.name();
    return Map.entry(key.toUpperCase(Locale.ROOT), assigned());
  }

  private String assigned() {
    tokens.expect("=");
    String sign = tokens.accept("-") ? "-" : "";
    boolean plain =
        tokens.peek(0).kind() == Token.Kind.NUMBER || tokens.sees("TRUE") || tokens.sees("FALSE");
    return sign + (plain ? tokens.take().text() : tokens.string());
  }
}
