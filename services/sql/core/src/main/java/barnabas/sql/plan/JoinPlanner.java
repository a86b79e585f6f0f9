package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.engine.Result;
import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Name;
import barnabas.sql.syntax.Expression.Operation;
import barnabas.sql.syntax.Select;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.TopicConfigs;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Plans one JOIN.
final class JoinPlanner {
  private static final String SYNTHETIC_KEY = "ROWKEY";

  private final Flow flow;
  private final Relation left;
  private final Select.Join join;
  private final Source source;

  /// A client finds a row's tombstone by the key column, and the left one is NULL without a match.
  private final boolean keyIsRightColumn;

  private final Scope rightScope;
  private final Expression leftOn;
  private final Expression rightOn;
  private final TypedExpression leftKey;
  private final TypedExpression rightKey;
  private final Relation.Link end = new Relation.Link();
  private final JoinOutput joined;

  /// The number of the table's problems already reported, in a stream-table join.
  private long reportedProblems;

  /// @param source the right side
  /// @param persistent whether the query's rows go to a topic
  JoinPlanner(
      Flow flow,
      Relation left,
      Select.Join join,
      Source source,
      Language language,
      boolean persistent) {
    keyIsRightColumn = join.keepsRight() && (language == Language.V1 || !persistent);
    this.flow = flow;
    this.left = left;
    this.join = join;
    this.source = source;
    String alias = join.right().alias();
    if (left.scope().slots().stream().anyMatch(slot -> slot.source().equals(alias))) {
      throw SqlRefusal.invalid(
          "The name " + alias + " appears twice in the join. Give one an alias.");
    } else if (left.window() != null || source.window() != null) {
      requireSameWindows(left.window(), source.window(), language);
    }
    rightScope = Scope.of(source, alias);
    if (!(join.on() instanceof Operation(Expression.Operator operator, List<Expression> sides))
        || operator != Expression.Operator.EQUAL) {
      throw SqlRefusal.invalid(
          "ON needs one equality, as in a.id = b.id. Put further conditions in WHERE.");
    }
    int rightSide = isRight(sides.get(0)) ? 0 : 1;
    leftOn = sides.get(1 - rightSide);
    rightOn = sides.get(rightSide);
    if (isRight(leftOn) || !isRight(rightOn)) {
      throw SqlRefusal.invalid(
          "One side of ON must refer to " + alias + ", and the other to an earlier source.");
    }
    TypedExpression one = new Compiler(left.scope(), language).compile(leftOn);
    TypedExpression other = new Compiler(rightScope, language).compile(rightOn);
    SqlType type = Types.common(one.type(), other.type());
    if (type == null || (source.table() && !type.equals(other.type()))) {
      throw SqlRefusal.invalid(
          "Invalid join condition: types don't match. Got "
              + one.type()
              + " = "
              + other.type()
              + ". Use CAST.");
    }
    leftKey = one.as(type);
    rightKey = other.as(type);
    joined =
        new JoinOutput(
            left.scope().slots().size(),
            rightScope.slots().size(),
            join.keepsLeft(),
            join.keepsRight(),
            end,
            flow.drop(left.scope().fields()),
            flow.drop(rightScope.fields()));
  }

  Relation plan() {
    Select.Within within = join.within();
    if (!source.table() && left.table()) {
      throw SqlRefusal.invalid(
          "Invalid join order: table-stream joins are not supported; only stream-table joins. Put the stream first.");
    } else if (source.table() == (within != null)) {
      throw SqlRefusal.invalid(
          within == null
              ? "A join of two streams needs WITHIN, as in WITHIN 1 HOUR."
              : "Only a join of two streams has WITHIN.");
    } else if (join.graceMs() >= 0 && within == null && (left.table() || !hasVersions())) {
      throw SqlRefusal.invalid(
          left.table()
              ? "A join of two tables has no GRACE PERIOD."
              : "GRACE PERIOD in a join with a table needs language version 3.");
    }
    boolean byKeys = leftIsKey() && rightIsKey();
    if (left.window() != null
        && !(byKeys
            && left.keys()
                .getFirst()
                .type()
                .equals(source.fields(Source.Place.KEY).getFirst().type()))) {
      throw SqlRefusal.invalid(
          "Windowed sources can only be joined on their keys, which must have the same type.");
    } else if (!byKeys) {
      flow.markRekeyed();
    }
    if (!byKeys || left.table()) {
      flow.markMergesPartitions();
    }
    if (within != null) {
      return ofStreams(within);
    }
    if (!rightIsKey()) {
      throw SqlRefusal.invalid(
          "Invalid join condition: the table "
              + source.name()
              + " can only be joined on a primary key of one column. Its key is "
              + source.fields(Source.Place.KEY).stream().map(Field::name).toList()
              + ".");
    } else if (left.table() && leftIsKey()) {
      return ofTables();
    } else if (join.keepsRight()) {
      throw SqlRefusal.invalid(
          "RIGHT and FULL joins need two streams, or two tables that are joined on their primary keys.");
    }
    return left.table() ? byForeignKey() : hasVersions() ? withVersions() : withView();
  }

  private static void requireSameWindows(
      Source.@Nullable KeyWindow one, Source.@Nullable KeyWindow other, Language language) {
    if (!language.isAtLeast(Language.V3)) {
      throw SqlRefusal.invalid("A join of windowed sources needs language version 3.");
    } else if (one == null || other == null) {
      throw SqlRefusal.invalid("Can not join a windowed source with one that is not windowed.");
    } else if (one.isSession() != other.isSession() || one.sizeMs() != other.sizeMs()) {
      throw SqlRefusal.invalid(
          "Incompatible windowed sources: both must have sessions, or windows of the same size.");
    }
  }

  private Relation ofStreams(Select.Within within) {
    Relation right = flow.read(source, join.right().alias());
    boolean eager = join.graceMs() < 0;
    long graceMs =
        eager ? Planner.usualGraceMs(within.beforeMs() + within.afterMs()) : join.graceMs();
    var stage =
        new StreamJoin(
            joined,
            within.beforeMs(),
            within.afterMs(),
            graceMs,
            eager,
            flow.language().isAtLeast(Language.V3));
    String what =
        "%s join, from %d ms before to %d ms after, grace %d ms"
            .formatted(kind(), within.beforeMs(), within.afterMs(), graceMs);
    Function<Boolean, Event.Step> input;
    if (!eager && (join.keepsLeft() || join.keepsRight())) {
      input = flow.addTimed(stage, what);
      // A row without a match belongs to no partition.
      flow.markRekeyed();
    } else {
      int number = flow.add(stage, what);
      input = side -> Event.Step.toStage(number, side);
    }
    left.leadTo(keyed(leftKey, false, input.apply(false)));
    right.leadTo(keyed(rightKey, true, input.apply(true)));
    return result(false, false);
  }

  private Relation withVersions() {
    Relation right = flow.readLookedUp(source, join.right().alias());
    long graceMs = Math.max(0, join.graceMs());
    Event.Step delayed = graceMs > 0 ? flow.addDelay(graceMs) : null;
    long historyMs = TopicConfigs.HISTORY_MS + graceMs;
    int stage =
        flow.add(
            new VersionedTableJoin(
                joined,
                historyMs,
                delayed != null,
                source.timestamp() != null,
                () -> flow.isQueryResult(source)),
            "%s join with TABLE %s as of ROWTIME, with versions for %d ms"
                .formatted(kind(), source.name(), historyMs));
    left.leadTo(
        keyed(leftKey, false, delayed != null ? delayed : Event.Step.toStage(stage, false)));
    right.leadTo(Event.Step.toStage(stage, true));
    Source stream = flow.inputs().getFirst().records().source();
    if (stream.timestamp() != null && source.timestamp() == null) {
      flow.warn(
          "%s has a TIMESTAMP column, and %s has none. A row is joined only with table rows that are not newer than it."
              .formatted(stream.name(), source.name()));
    }
    return result(false, false);
  }

  /// The plan of language versions 1 and 2.
  private Relation withView() {
    Supplier<TableView> views = flow.view(source);
    flow.addExplanation(
        kind() + " join with the newest rows of TABLE " + source.name() + ", in memory");
    left.leadTo(
        keyed(
            leftKey,
            false,
            (event, out) -> {
              TableView view = views.get();
              view.awaitCurrent(event.origin().readMs());
              byte[] partner = view.get(Records.viewKey(event.key()));
              view.requireAlive();
              reportSkipped(view.counters(), out);
              Event result =
                  joined.with(event, false, partner == null ? null : Packed.values(partner), 0);
              if (result.values() != null) {
                end.accept(result, out);
              }
            }));
    return result(false, false);
  }

  /// A view keeps only its last problems, and finds them again after a restart.
  private void reportSkipped(QueryCounters skipped, Packet.Output out) {
    List<Result.Problem> latest = skipped.latest();
    int unreported = (int) Math.min(latest.size(), skipped.problems() - reportedProblems);
    latest
        .subList(latest.size() - unreported, latest.size())
        .forEach(each -> out.accept(Packet.done(each)));
    reportedProblems = skipped.problems();
  }

  private Relation ofTables() {
    if (!left.keys().getFirst().type().equals(rightKey.type())) {
      throw SqlRefusal.invalid("Invalid join condition: the primary keys have different types.");
    }
    Relation right = flow.read(source, join.right().alias());
    int stage = flow.add(new TableStages.KeyJoin(joined), kind() + " join by primary key");
    left.leadTo(Event.Step.toStage(stage, false));
    right.leadTo(Event.Step.toStage(stage, true));
    return result(true, true);
  }

  /// The result keeps the left key. A row whose foreign key is NULL meets no right row there.
  private Relation byForeignKey() {
    Relation right = flow.read(source, join.right().alias());
    int first = flow.stages().size();
    flow.add(
        new TableStages.Previous(
            (before, event, out) -> {
              List<@Nullable Object> now =
                  event.values() == null
                      ? null
                      : Collections.singletonList(leftKey.orNull(event.row(), event.failures(out)));
              List<@Nullable Object> old =
                  before == null
                      ? null
                      : Collections.singletonList(leftKey.orNull(before, _ -> {}));
              if (now != null) {
                out.accept(event.to(first + 1, now, false));
              }
              if (old != null && !old.equals(now)) {
                out.accept(event.with(null).to(first + 1, old, false));
              }
            }),
        "remember each row's foreign key");
    Event.Step toCheck =
        (event, out) ->
            out.accept(event.to(first + 2, event.key().subList(0, left.keys().size()), false));
    flow.add(
        new TableStages.ForeignKeyJoin(joined.ofLeftRows(toCheck)),
        kind() + " join by foreign key");
    flow.add(new TableStages.ForeignKeyCheck(end), "keep each row's newest result");
    left.leadTo(Event.Step.toStage(first, false));
    Event.Step toJoin = Event.Step.toStage(first + 1, true);
    right.leadTo(
        (event, out) -> {
          if (!event.hasNullKey()) {
            toJoin.accept(event, out);
          }
        });
    return new Relation(
        both().plus(List.of(Scope.Slot.computed(end, rightKey.type()))),
        true,
        left.keys(),
        null,
        false,
        end);
  }

  /// The window is a part of the key.
  private Event.Step keyed(TypedExpression key, boolean right, Event.Step next) {
    return (event, out) -> {
      Object value = key.orNull(event.row(), event.failures(out));
      if (left.window() != null && value == null) {
        joined.drop(right).accept(event, "The key of the join is NULL.", out);
        return;
      }
      Event keyed = left.window() != null ? event : event.withKey(Collections.singletonList(value));
      if (value == null) {
        joined.giveWithoutKey(keyed, right, out);
      } else {
        next.accept(keyed, out);
      }
    };
  }

  /// The columns in ON name the key, the left one first. In a FULL join, or without such a column,
  /// the key is a new column ROWKEY.
  private Relation result(boolean table, boolean noisy) {
    List<Object> all = leftMeanings();
    all.add(keyIsRightColumn ? 0 : all.size(), rightScope.meaning(rightOn));
    boolean full = join.keepsLeft() && join.keepsRight();
    List<Object> meanings = all.stream().filter(each -> each instanceof Name && !full).toList();
    boolean isV4 = flow.language().isAtLeast(Language.V4);
    List<Object> equal =
        isV4 && !meanings.isEmpty() && !join.keepsLeft() && !join.keepsRight()
            ? all.stream().filter(each -> !(each instanceof Name)).toList()
            : List.of();
    Scope scope = isV4 ? withoutEarlierKeys(meanings) : both();
    Scope.Slot slot = Scope.Slot.computed(end, rightKey.type());
    if (meanings.isEmpty()) {
      String name = SYNTHETIC_KEY;
      for (int i = 1; hasColumn(scope, name); i++) {
        name = SYNTHETIC_KEY + "_" + i;
      }
      slot = Scope.Slot.column("", name, rightKey.type(), Scope.Role.KEY);
      meanings = List.of(slot.meaning());
    }
    var first = (Name) meanings.getFirst();
    var key =
        new Relation.Key(
            (first.source().isEmpty() ? "" : first.source() + ".") + first.name(),
            rightKey.type(),
            meanings,
            equal);
    return new Relation(scope.plus(List.of(slot)), table, List.of(key), left.window(), noisy, end);
  }

  /// The left side of ON, and all that earlier joins have found equal to it.
  private List<Object> leftMeanings() {
    Object own = left.scope().meaning(leftOn);
    if (!leftIsKey() && left.keys().stream().noneMatch(key -> key.equal().contains(own))) {
      return new ArrayList<>(List.of(own));
    }
    List<Object> all = new ArrayList<>(left.keys().getFirst().meanings());
    all.addAll(left.keys().getFirst().equal());
    return all;
  }

  /// The ROWKEY of an earlier join is a column only while it is the key.
  private Scope withoutEarlierKeys(List<Object> keyMeanings) {
    Scope both = both();
    List<Scope.Slot> slots = new ArrayList<>(both.slots());
    slots.replaceAll(
        slot ->
            slot.source().isEmpty()
                    && slot.role() == Scope.Role.KEY
                    && !keyMeanings.contains(slot.meaning())
                ? Scope.Slot.computed(left.end(), slot.type())
                : slot);
    return new Scope(slots, both.ungrouped(), both.reads());
  }

  private static boolean hasColumn(Scope scope, String name) {
    return scope.slots().stream().anyMatch(slot -> slot.name().equals(name));
  }

  private boolean leftIsKey() {
    return left.keys().size() == 1
        && left.keys().getFirst().meanings().contains(left.scope().meaning(leftOn));
  }

  private boolean rightIsKey() {
    List<Field> keys = source.fields(Source.Place.KEY);
    return keys.size() == 1
        && rightScope
            .meaning(rightOn)
            .equals(new Name(join.right().alias(), keys.getFirst().name()));
  }

  private boolean hasVersions() {
    return flow.language().isAtLeast(Language.V3);
  }

  private Scope both() {
    return left.scope().plus(rightScope.slots());
  }

  private boolean isRight(Expression side) {
    for (Expression part : side.tree()) {
      if (part instanceof Name name) {
        Scope.Slot slot = both().find(name);
        if (slot == null) {
          throw both().unknown(name);
        } else if (rightScope.slots().contains(slot)) {
          return true;
        }
      }
    }
    return false;
  }

  private String kind() {
    return join.keepsLeft()
        ? join.keepsRight() ? "full" : "left"
        : join.keepsRight() ? "right" : "inner";
  }
}
