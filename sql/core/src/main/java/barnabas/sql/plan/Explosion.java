package barnabas.sql.plan;

import barnabas.sql.function.Definition;
import barnabas.sql.syntax.Expression;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The table functions of a query, which make several rows of one. Their results stand side by
/// side, and shorter ones are filled with NULL.
final class Explosion {
  private final List<Typed> functions = new ArrayList<>();
  private final Scope scope;

  Explosion(Scope input, List<Expression> expressions) {
    List<Scope.Slot> slots = new ArrayList<>();
    for (Expression.Call call : Compiler.calls(expressions, Definition.Kind.TABLE)) {
      functions.add(new Compiler(input).call(call, Definition.Kind.TABLE));
      slots.add(Scope.Slot.computed(input.meaning(call), functions.getLast().type()));
    }
    scope = input.plus(slots);
  }

  Scope scope() {
    return scope;
  }

  boolean isEmpty() {
    return functions.isEmpty();
  }

  List<@Nullable Object[]> rows(@Nullable Object[] row, Typed.Failures failures) {
    if (functions.isEmpty()) {
      return List.<@Nullable Object[]>of(row);
    }
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (int i = 0; i < functions.size(); i++) {
      List<?> values =
          functions.get(i).orNull(row, failures) instanceof List<?> list ? list : List.of();
      for (int at = 0; at < values.size(); at++) {
        if (at == rows.size()) {
          rows.add(Arrays.copyOf(row, row.length + functions.size()));
        }
        rows.get(at)[row.length + i] = values.get(at);
      }
    }
    return rows;
  }
}
