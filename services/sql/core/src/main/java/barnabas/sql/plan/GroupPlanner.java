package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Select;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Plans the GROUP BY of a push or persistent query.
final class GroupPlanner {
  private final Flow flow;
  private final Relation input;
  private final Select select;
  private final Grouping grouping;
  private final Groups groups;
  private final Relation result;

  /// The number of the stage that aggregates a table.
  private int aggregation;

  GroupPlanner(Flow flow, Relation input, Select select, Projection projection) {
    this.flow = flow;
    this.input = input;
    this.select = select;
    Select.Window window = select.window();
    if (input.table() && window != null) {
      throw SqlRefusal.invalid("WINDOW needs a stream, not a table.");
    }
    List<Expression> by =
        select.groupBy().isEmpty()
            ? List.of(new Expression.Literal(1, SqlType.Simple.INTEGER))
            : select.groupBy().stream().map(each -> projection.resolve(each, false)).toList();
    grouping =
        new Grouping(input.scope(), by, Grouping.uses(select), window != null, select.language());
    for (Expression use : Grouping.uses(select)) {
      for (Expression part : use.tree()) {
        if (part instanceof Expression.Name name && grouping.scope().qualifiedBound(name) != null) {
          select.language().requireV2(name.source() + "." + name.name());
        }
      }
    }
    result =
        new Relation(
            grouping.scope(),
            true,
            Planner.keys(input.scope(), by, grouping.keys()),
            window == null
                ? null
                : new Source.KeyWindow(
                    window.type(), window.type().equals("SESSION") ? 0 : window.sizeMs()),
            false,
            new Relation.Link());
    groups =
        new Groups(
            grouping,
            new Compiler(grouping.scope(), select.language()).condition(select.having(), "HAVING"),
            select.emit() != Select.Emit.FINAL,
            result.end());
  }

  Relation plan() {
    if ((select.window() == null || groups.changes()) && !keepsKey()) {
      flow.markMergesPartitions();
    }
    if (input.table()) {
      grouping.requireReversible();
      int stage =
          flow.add(new TableStages.Previous(this::regroup), "store each row for later retraction");
      input.leadTo(Event.Step.toStage(stage, false));
      aggregation = flow.add(new Aggregation(groups), "aggregate");
      return result;
    }
    Select.Window window = select.window();
    Event.Step next =
        window == null
            ? Event.Step.toStage(flow.add(new Aggregation(groups), "aggregate"), false)
            : addWindows(window);
    input.leadTo(
        (event, out) -> {
          Event member = member(event, out);
          if (member != null) {
            next.accept(member, out);
          }
        });
    return result;
  }

  private Event.Step addWindows(Select.Window window) {
    if (window.sizeMs() == 0 || window.advanceMs() == 0 || window.advanceMs() > window.sizeMs()) {
      throw SqlRefusal.invalid(
          "A window's size must be positive, and its advance positive and at most its size.");
    } else if (window.sizeMs() / window.advanceMs() > TimeWindows.OVERLAP_MAX) {
      throw SqlRefusal.limit(
          "A row can belong to at most " + TimeWindows.OVERLAP_MAX + " windows.");
    } else if (window.retentionMs() >= 0
        && window.retentionMs() < window.sizeMs() + Math.max(0, window.graceMs())) {
      throw SqlRefusal.invalid(
          "RETENTION must be at least the window's size plus its grace period.");
    }
    // Before version 6, a window of a day or more had no grace period.
    long usualMs =
        Planner.usualGraceMs(select.language().isAtLeast(Language.V6) ? 0 : window.sizeMs());
    long graceMs = window.graceMs() >= 0 ? window.graceMs() : groups.changes() ? usualMs : 0;
    // A window's stage gets only the key and the arguments of the aggregates.
    Event.Drop ofKeys =
        flow.drop(result.keys().stream().map(key -> new Field(key.name(), key.type())).toList());
    Event.Drop drop =
        (event, reason, out) -> ofKeys.accept(event.with(event.key().toArray()), reason, out);
    PartitionDelay.Timed stage =
        window.type().equals("SESSION")
            ? new Sessions(groups, window.sizeMs(), graceMs, drop)
            : new TimeWindows(groups, window.sizeMs(), window.advanceMs(), graceMs, drop);
    String what =
        "aggregate in %s windows of %d ms, advance %d ms, grace %d ms, emit %s"
            .formatted(
                window.type().toLowerCase(Locale.ROOT),
                window.sizeMs(),
                window.advanceMs(),
                graceMs,
                groups.changes() ? "changes" : "final");
    if (groups.changes()) {
      return Event.Step.toStage(flow.add(stage, what), false);
    } else if (!keepsKey()) {
      flow.markRekeyed();
    }
    return flow.addTimed(stage, what).apply(false);
  }

  /// Whether the rows of a group have one key, and so one partition.
  private boolean keepsKey() {
    List<Object> by = result.keys().stream().flatMap(key -> key.meanings().stream()).toList();
    return !input.keys().isEmpty()
        && input.keys().stream().allMatch(key -> key.meanings().stream().anyMatch(by::contains));
  }

  /// A row that stays in its group changes it once, so no result lacks it for a moment.
  private void regroup(@Nullable Object @Nullable [] before, Event event, Packet.Output out) {
    Event old = before == null ? null : member(event.with(before), _ -> {});
    Event now = event.values() == null ? null : member(event, out);
    boolean stays = old != null && now != null && old.key().equals(now.key());
    if (old != null) {
      @Nullable Object[] both = {
        Event.list(old.values()), now != null && stays ? Event.list(now.values()) : null
      };
      out.accept(old.with(both).to(aggregation, old.key(), true));
    }
    if (now != null && !stays) {
      out.accept(now.to(aggregation, now.key(), false));
    }
  }

  /// A row as [Groups] takes it; null if it has no group.
  private @Nullable Event member(Event event, Packet.Output out) {
    List<@Nullable Object> key =
        Arrays.asList(TypedExpression.all(grouping.keys(), event.row(), event.failures(out)));
    if (key.contains(null) && !flow.holdsGroup(key)) {
      String reason = "GROUP BY " + result.keys().get(key.indexOf(null)).name() + " is NULL.";
      if (select.language().isAtLeast(Language.V6)) {
        Event.Origin origin = event.origin();
        throw SqlRefusal.invalid(
            "Offset %d of %s-%d: %s The result's key format has no NULL, so its totals would lack this row. Create the result again with KEY_FORMAT='JSON', or leave such rows out with WHERE … IS NOT NULL."
                .formatted(origin.offset(), origin.topic(), origin.partition(), reason));
      }
      flow.drop(input.scope().fields()).accept(event, reason, out);
      return null;
    }
    return event.withKey(key).with(grouping.arguments(event.row(), event.failures(out)));
  }
}
