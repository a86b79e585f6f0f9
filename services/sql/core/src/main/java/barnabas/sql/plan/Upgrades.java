package barnabas.sql.plan;

import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Source;
import barnabas.sql.function.Definition;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Select;
import barnabas.sql.type.Casts;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks that a CREATE OR REPLACE is compatible with the existing definition.
public final class Upgrades {
  private Upgrades() {}

  /// @throws SqlRefusal unless the new source only has further columns at its end
  public static void requireCompatible(Source before, Source after) {
    int count = before.columns().size();
    boolean columns =
        after.columns().size() >= count
            && after.columns().subList(0, count).equals(before.columns())
            && after.fields(Source.Place.KEY).equals(before.fields(Source.Place.KEY));
    if (before.table() != after.table() || !columns) {
      throw cannotUpgrade(before.name(), "only new value columns at the end are possible");
    } else if (before.readOnly() != after.readOnly()
        || !before.topic().equals(after.topic())
        || !before.keyFormat().equals(after.keyFormat())
        || !before.valueFormat().withSchemaId(null).equals(after.valueFormat().withSchemaId(null))
        || !Objects.equals(before.window(), after.window())) {
      throw cannotUpgrade(before.name(), "its topic, formats, window and SOURCE cannot change");
    } else if ((before.language() == Language.V1) != (after.language() == Language.V1)
        && before.keyFormat().name().equals("DELIMITED")
        && !before.fields(Source.Place.KEY).isEmpty()) {
      throw cannotUpgrade(before.name(), "the bytes of its DELIMITED keys would change");
    } else if (before.unhashedKeyBytes() != after.unhashedKeyBytes()) {
      throw cannotUpgrade(before.name(), "its windows would move to other partitions");
    }
  }

  /// @throws SqlRefusal unless the new query can resume from the old one's checkpoint
  public static void requireCompatible(Jobs.Parsed before, Jobs.Parsed after) {
    if (!state(before).equals(state(after))) {
      throw cannotUpgrade(
          "the query",
          "its sources, joins, window, GROUP BY, aggregates and HAVING must stay as they are, and a table can't gain or lose a WHERE");
    }
  }

  private static SqlRefusal cannotUpgrade(String what, String why) {
    return SqlRefusal.invalid("Cannot upgrade " + what + ": " + why + ". DROP it first.");
  }

  /// The expressions of the keys and of the aggregates' arguments.
  private static List<Expression> storedExpressions(Select select) {
    List<Expression> stored = new ArrayList<>(select.groupBy());
    select.joins().forEach(join -> stored.add(join.on()));
    if (Grouping.isIn(select)) {
      stored.addAll(Grouping.uses(select));
    }
    return stored;
  }

  private static Stream<Expression> partsOf(List<Expression> expressions) {
    return expressions.stream().flatMap(each -> each.tree().stream());
  }

  /// Whether version 4 may compute a stored value differently: that of TRANSFORM, or of ROWKEY
  /// after several joins.
  private static boolean differsInV4(Select select) {
    return partsOf(storedExpressions(select))
        .anyMatch(
            part ->
                (part instanceof Expression.Call call && call.function().equals("TRANSFORM"))
                    || (select.joins().size() > 1
                        && part instanceof Expression.Name name
                        && name.name().startsWith("ROWKEY")));
  }

  /// Whether version 5 may compute a stored value differently, because it converts a string to
  /// another day. A typed literal needs no check, since its value is part of the expression.
  private static boolean differsInV5(Select select) {
    return partsOf(storedExpressions(select))
        .anyMatch(
            part ->
                part instanceof Expression.Literal(String text, _) && Casts.isAnotherDayInV5(text));
  }

  /// Whether a key or an aggregate's argument may have a value although one of its parts fails.
  private static boolean hasFallibleParts(Select select) {
    List<Expression> stored = storedExpressions(select);
    return !Compiler.calls(stored, Definition.Kind.SCALAR).isEmpty()
        || partsOf(stored)
            .anyMatch(
                part ->
                    part instanceof Expression.StructOf
                        || part instanceof Expression.Lambda
                        || (part instanceof Expression.Operation operation
                            && (operation.operator() == Expression.Operator.ARRAY
                                || operation.operator() == Expression.Operator.MAP)));
  }

  /// The properties that determine a checkpoint's contents. Joins and tables keep whole rows.
  private static List<Object> state(Jobs.Parsed job) {
    Select select = job.select();
    Planner planner = job.planner();
    boolean keepsRows =
        planner.hasState()
            && (!select.joins().isEmpty()
                || (job.sources().getFirst().table() && Grouping.isIn(select)));
    return List.of(
        job.sources().stream()
            .map(source -> keepsRows ? List.of(source.topic(), source.columns()) : source.topic())
            .toList(),
        select.joins(),
        planner.stateSignature(),
        // Kept rows are evaluated again, and the versions treat a failing part differently.
        keepsRows && hasFallibleParts(select) && select.language() == Language.V1,
        keepsRows && differsInV4(select) && select.language().isAtLeast(Language.V4),
        differsInV5(select) && select.language().isAtLeast(Language.V5),
        // Version 6 has groups for NULL, and other states of its aggregates.
        Grouping.isIn(select) && select.language().isAtLeast(Language.V6),
        Optional.ofNullable(select.window()),
        // Rows that only the old one gave would never get their tombstones.
        Optional.ofNullable(select.having()),
        select.emit() == Select.Emit.FINAL);
  }
}
