package barnabas.sql.expression;

import barnabas.sql.function.Argument;
import barnabas.sql.function.Definition;
import barnabas.sql.function.Functions;
import barnabas.sql.function.Scalar;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Call;
import barnabas.sql.syntax.Expression.Lambda;
import barnabas.sql.syntax.Expression.Literal;
import barnabas.sql.syntax.Expression.Name;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Types;
import barnabas.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Type-checks an expression and compiles it into closures.
///
/// @param language the SQL language version. In 1, a failing subexpression makes the whole
///   expression NULL. A stored query re-evaluates old rows to retract them, and must get the same
///   values as before
/// @param parameters the parameters of the enclosing lambdas
/// @param work the budget of those lambdas; null outside of any
public record Compiler(
    Scope scope,
    Language language,
    Map<String, TypedExpression> parameters,
    @Nullable LambdaBudget work) {
  /// Functions whose arguments are a list of one type.
  private static final Set<String> OF_ALIKE =
      Set.of("COALESCE", "IFNULL", "NULLIF", "GREATEST", "LEAST");

  public Compiler(Scope scope) {
    this(scope, Language.NEWEST);
  }

  public Compiler(Scope scope, Language language) {
    this(scope, language, Map.of(), null);
  }

  public TypedExpression compile(Expression expression) {
    TypedExpression typed = translate(expression);
    Types.requireBounded(typed.type());
    if (work != null) {
      return work.counted(typed);
    }
    return expression instanceof Name || expression instanceof Literal
        ? typed
        : typed.measured(_ -> {});
  }

  private TypedExpression translate(Expression expression) {
    if (expression instanceof Name name
        && name.source().isEmpty()
        && parameters.containsKey(name.name())) {
      return parameters.get(name.name());
    }
    int index = expression instanceof Literal ? -1 : scope.indexOf(expression);
    if (index >= 0) {
      scope.reads().accept(index);
      return new TypedExpression(scope.slots().get(index).type(), row -> row[index]);
    }
    return switch (expression) {
      case Literal literal -> new TypedExpression(literal.type(), _ -> literal.value());
      case Name name -> throw scope.unknown(name);
      case Expression.FieldOf field -> field(compile(field.struct()), field.field());
      case Expression.Cast cast -> compile(cast.value()).as(cast.type());
      case Expression.Operation operation ->
          new Operators(this, operation.operands()).compile(operation.operator());
      case Expression.StructOf struct -> struct(struct);
      case Call call when call.arguments().stream().anyMatch(Lambda.class::isInstance) ->
          new Lambdas(this, call).compile();
      case Call call -> call(call, Definition.Kind.SCALAR);
      case Lambda _ ->
          throw SqlRefusal.invalid(
              "A lambda can only be an argument of TRANSFORM, FILTER or REDUCE.");
    };
  }

  public List<TypedExpression> compile(List<Expression> expressions) {
    return expressions.stream().map(this::compile).toList();
  }

  /// Compiles values that need one type. The literals within an ARRAY, a MAP or a STRUCT follow the
  /// first value that reads a column, or else the first that is no literal.
  List<TypedExpression> compileAlike(List<Expression> expressions) {
    if (!language.isAtLeast(Language.V4)
        || expressions.size() < 2
        || expressions.stream().noneMatch(Coercion::isConstructor)) {
      return compile(expressions);
    }
    Expression lead =
        Stream.concat(
                expressions.stream()
                    .filter(each -> each.tree().stream().anyMatch(Name.class::isInstance)),
                expressions.stream().filter(each -> !(each instanceof Literal)))
            .findFirst()
            .orElseThrow();
    TypedExpression typed = compile(lead);
    return expressions.stream()
        .map(
            each ->
                each.equals(lead)
                    ? typed
                    : compile(Coercion.convert(each, typed.type(), coercion()::beside)))
        .toList();
  }

  public Coercion coercion() {
    return new Coercion(language);
  }

  /// TRUE for none.
  public TypedExpression condition(@Nullable Expression expression, String clause) {
    return expression == null
        ? TypedExpression.ALWAYS
        : compile(expression).require(Simple.BOOLEAN, clause);
  }

  /// The type of a table function is that of one row.
  public TypedExpression call(Call call, Definition.Kind kind) {
    Definition definition = Functions.find(call.function());
    if (definition == null) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.FUNCTION,
          "Can't find any functions with the name '"
              + call.function()
              + "'. SHOW FUNCTIONS lists them.");
    } else if (definition.kind() != kind) {
      throw SqlRefusal.invalid(
          call.function()
              + (definition.kind() == Definition.Kind.TABLE
                  ? " is a table function. It is allowed only in the SELECT list of a query"
                      + " without GROUP BY, and cannot be nested."
                  : " is an aggregate. It is allowed only in SELECT or HAVING, and cannot be"
                      + " nested."));
    }
    List<TypedExpression> given =
        OF_ALIKE.contains(call.function())
            ? compileAlike(call.arguments())
            : compile(call.arguments());
    if (OF_ALIKE.contains(call.function())) {
      given = coercion().follow(call.arguments(), given, Coercion.lead(call.arguments(), given));
    }
    Scalar scalar = Functions.scalar(call.function(), arguments(call, given), language);
    List<TypedExpression> arguments = cast(given, scalar.parameters());
    if (language != Language.V1
        && (call.function().equals("COALESCE") || call.function().equals("IFNULL"))) {
      return new TypedExpression(scalar.type(), row -> firstPresent(arguments, row));
    }
    var applied =
        new TypedExpression(
            scalar.type(),
            row -> {
              @Nullable Object[] values = values(arguments, row);
              try {
                return scalar.body().apply(values);
              } catch (RuntimeException e) {
                throw TypedExpression.endsExpression(e)
                    ? e
                    : SqlRefusal.invalid(call.function() + ": " + e.getMessage());
              }
            });
    return new TypedExpression(scalar.type(), row -> part(applied, row));
  }

  /// The failure of an argument is not reported if a later argument replaces it.
  private static @Nullable Object firstPresent(
      List<TypedExpression> arguments, @Nullable Object[] row) {
    Evaluation evaluation = Evaluation.current();
    String earlier = evaluation.takeFailure();
    String first = null;
    Object value = null;
    for (int i = 0; value == null && i < arguments.size(); i++) {
      value = arguments.get(i).asPart(row);
      String own = evaluation.takeFailure();
      first = value != null || first == null ? own : first;
    }
    evaluation.fail(earlier);
    evaluation.fail(first);
    return value;
  }

  /// An expression as a value of a type, which its literals take if they can.
  TypedExpression compileAs(Expression expression, SqlType type, String what) {
    return compile(coercion().into(expression, type)).require(type, what);
  }

  public static List<Argument> arguments(Call call, List<TypedExpression> given) {
    return IntStream.range(0, given.size())
        .mapToObj(
            i ->
                new Argument(
                    given.get(i).type(),
                    call.arguments().get(i) instanceof Literal literal ? literal.value() : null))
        .toList();
  }

  public static List<TypedExpression> cast(List<TypedExpression> values, List<SqlType> types) {
    return IntStream.range(0, values.size()).mapToObj(i -> values.get(i).as(types.get(i))).toList();
  }

  /// The calls of one kind in some expressions.
  public static List<Call> calls(List<Expression> expressions, Definition.Kind kind) {
    List<Call> calls = new ArrayList<>();
    for (Expression expression : expressions) {
      for (Expression part : expression.tree()) {
        if (part instanceof Call call && kindOf(call) == kind) {
          calls.add(call);
        }
      }
    }
    return calls;
  }

  @Nullable Object[] values(List<TypedExpression> values, @Nullable Object[] row) {
    @Nullable Object[] result = new Object[values.size()];
    long bytes = 0;
    for (int i = 0; i < result.length; i++) {
      result[i] = part(values.get(i), row);
      // A single value needs no size check.
      bytes = result.length == 1 ? 0 : LambdaBudget.requireSmall(bytes + Values.size(result[i]));
    }
    return result;
  }

  private @Nullable Object part(TypedExpression part, @Nullable Object[] row) {
    return language == Language.V1 ? part.of(row) : part.asPart(row);
  }

  public static List<Field> fields(TypedExpression struct) {
    if (struct.type() instanceof SqlType.Struct(List<Field> fields)) {
      return fields;
    }
    throw SqlRefusal.invalid("-> needs a STRUCT, not " + struct.type() + ".");
  }

  private static Definition.@Nullable Kind kindOf(Call call) {
    Definition found = Functions.find(call.function());
    return found == null ? null : found.kind();
  }

  private static TypedExpression field(TypedExpression struct, String name) {
    List<Field> fields = fields(struct);
    int index =
        Field.indexOf(name, fields, Field::name)
            .orElseThrow(
                () ->
                    SqlRefusal.unknown(
                        SqlRefusal.Missing.COLUMN,
                        "Could not find field '" + name + "' in " + struct.type() + "."));
    return struct.then(fields.get(index).type(), value -> ((List<?>) value).get(index));
  }

  private TypedExpression struct(Expression.StructOf struct) {
    if (Set.copyOf(struct.names()).size() < struct.names().size()) {
      throw SqlRefusal.invalid("A STRUCT has two fields of the same name.");
    }
    List<TypedExpression> values = compile(struct.values());
    List<Field> fields =
        IntStream.range(0, values.size())
            .mapToObj(i -> new Field(struct.names().get(i), values.get(i).type()))
            .toList();
    return new TypedExpression(
        new SqlType.Struct(fields), row -> Arrays.asList(values(values, row)));
  }
}
