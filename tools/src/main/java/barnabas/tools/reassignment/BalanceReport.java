package barnabas.tools.reassignment;

import barnabas.admin.facts.Move;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.broker.balance.BalancePlan;
import barnabas.broker.balance.BalancePlan.Decision;
import barnabas.broker.balance.BalancePlan.Forecast;
import barnabas.broker.balance.Measure;
import barnabas.client.TopicPartition;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Prints the plan of `cluster balance`.
record BalanceReport(BalancePlan plan) {

  private static final int MOVES_SHOWN = 10;

  static Move move(Decision decision) {
    return new Move(
        new TopicPartition(decision.topic(), decision.index()),
        decision.from(),
        decision.to(),
        decision.sizeBytes());
  }

  /// @param all whether to show every move, and not just the first
  void print(PrintStream out, boolean all) {
    int count = plan.decisions().size();
    int shown = all ? count : Math.min(count, MOVES_SHOWN);
    if (count > 0) {
      moves(shown, false).print(out);
      if (shown < count) {
        out.printf("and %d more, which --all shows%n", count - shown);
      }
      out.println();
    }
    nodes(false).print(out);
    out.println();
    steps().forEach(step -> out.println("- " + step));
    warnings().forEach(out::println);
  }

  String json(boolean executed) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("moves", moves(plan.decisions().size(), true).objects());
    object.put("bytes", bytes());
    object.put("nodes", nodes(true).objects());
    object.put("steps", steps());
    object.put("warnings", warnings());
    object.put("executed", executed);
    return Json.of(object);
  }

  /// The last line of the text.
  String conclusion(boolean executed) {
    if (plan.decisions().isEmpty()) {
      return plan.imbalances().isEmpty() ? "there is nothing to do" : "nothing can be moved";
    }
    return executed ? "done" : "nothing was changed; add --execute to do it";
  }

  private long bytes() {
    return plan.decisions().stream().mapToLong(each -> move(each).bytes()).sum();
  }

  private List<String> steps() {
    long copying = plan.decisions().stream().filter(Decision::copies).count();
    long reordering = plan.decisions().size() - copying;
    List<String> steps = new ArrayList<>();
    if (reordering > 0) {
      steps.add("change the leader of " + Counts.partitions(reordering));
    }
    if (copying > 0) {
      steps.add(
          "move %s, which copies %s".formatted(Counts.partitions(copying), Sizes.format(bytes())));
    }
    return steps;
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (!plan.leadersMayMove()) {
      warnings.add("leaders stay in place, since auto.leader.rebalance.enable is false");
    }
    warnings.addAll(plan.imbalances());
    return warnings;
  }

  private Table moves(int shown, boolean json) {
    var table = new Table("TOPIC", "PARTITION", "FROM", "TO", "BYTES", "REASON");
    for (Decision one : plan.decisions().subList(0, shown)) {
      Object bytes = Table.size(move(one).bytes(), json);
      table.add(one.topic(), one.index(), one.from(), one.to(), bytes, one.reason());
    }
    return table;
  }

  private Table nodes(boolean json) {
    var table = new Table("NODE", "LEADER TRAFFIC", "REPLICA TRAFFIC", "BYTES");
    for (Forecast one : plan.brokers()) {
      table.add(
          one.brokerId(),
          cell(one, Measure.LEADER_TRAFFIC, json),
          cell(one, Measure.REPLICA_TRAFFIC, json),
          cell(one, Measure.SIZE, json));
    }
    return table;
  }

  private static Object cell(Forecast broker, Measure measure, boolean json) {
    long before = broker.before().getOrDefault(measure, 0L);
    long after = broker.after().getOrDefault(measure, 0L);
    if (json) {
      return new TreeMap<>(Map.of("before", before, "after", after)).reversed();
    }
    String unit = measure == Measure.SIZE ? "" : "/s";
    String now = Sizes.format(before) + unit;
    return before == after ? now : now + " -> " + Sizes.format(after) + unit;
  }
}
