package barnabas.tools.reassignment;

import barnabas.admin.facts.Move;
import barnabas.admin.placement.Plan;
import barnabas.admin.placement.Plan.Share;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A reassignment command's remaining work: steps before the moves, the plan, and steps after them.
/// Also prints it.
record ReassignmentSteps(List<Step> before, Plan plan, List<Step> after) {
  private static final int MOVES_SHOWN = 10;

  boolean isEmpty() {
    return before.isEmpty()
        && plan.moves().isEmpty()
        && plan.offline().isEmpty()
        && after.isEmpty();
  }

  /// @param all whether to show every move, and not just the largest
  void print(PrintStream out, boolean all, int underWay) {
    int count = plan.moves().size();
    if (count > 0) {
      int shown = all ? count : Math.min(count, MOVES_SHOWN);
      moves(shown, false).print(out);
      if (shown < count) {
        out.printf("and %d more, which --all shows%n", count - shown);
      }
      out.println();
      nodes(false).print(out);
      out.println();
    }
    steps(underWay).forEach(step -> out.println("- " + step));
    warnings().forEach(out::println);
  }

  String json(int underWay, boolean executed) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("moves", moves(plan.moves().size(), true).objects());
    object.put("bytes", plan.bytes());
    object.put("nodes", nodes(true).objects());
    object.put("steps", steps(underWay));
    object.put("warnings", warnings());
    object.put("executed", executed);
    return Json.of(object);
  }

  String offline() {
    return "%s can't move without a leader, such as %s"
        .formatted(Counts.partitions(plan.offline().size()), plan.offline().getFirst());
  }

  private List<String> steps(int underWay) {
    List<String> steps = new ArrayList<>(before.stream().map(Step::intent).toList());
    if (underWay > 0) {
      steps.add("wait for " + Counts.partitions(underWay) + " already moving");
    }
    if (!plan.moves().isEmpty()) {
      steps.add(
          "move %s, which copies %s"
              .formatted(Counts.partitions(plan.moves().size()), Sizes.format(plan.bytes())));
    }
    after.forEach(step -> steps.add(step.intent()));
    return steps;
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    int lowered =
        (int) plan.moves().stream().filter(one -> one.to().size() < one.from().size()).count();
    if (lowered > 0) {
      warnings.add(Counts.partitions(lowered) + " will have fewer replicas");
    }
    if (plan.onFewerRacks() > 0) {
      warnings.add(Counts.partitions(plan.onFewerRacks()) + " will be in fewer racks");
    }
    if (!plan.offline().isEmpty()) {
      warnings.add(offline());
    }
    return warnings;
  }

  private Table moves(int shown, boolean json) {
    var table = new Table("TOPIC", "PARTITION", "FROM", "TO", "BYTES");
    plan.moves().stream()
        .sorted(Comparator.comparingLong(Move::bytes).reversed())
        .limit(shown)
        .forEach(
            one ->
                table.add(
                    one.partition().topic(),
                    one.partition().partition(),
                    one.from(),
                    one.to(),
                    Table.size(one.bytes(), json)));
    return table;
  }

  private Table nodes(boolean json) {
    var table = new Table("NODE", "REPLICAS", "LEADS", "BYTES");
    for (Plan.Change one : plan.brokers()) {
      table.add(
          one.brokerId(),
          cell(one, Share::replicas, json),
          cell(one, Share::leaders, json),
          cell(one, share -> Table.size(share.bytes(), json), json));
    }
    return table;
  }

  private static Object cell(Plan.Change change, Function<Share, Object> figure, boolean json) {
    Object before = figure.apply(change.before());
    Object after = figure.apply(change.after());
    if (json) {
      return new TreeMap<>(Map.of("before", before, "after", after)).reversed();
    }
    return before.equals(after) ? before : before + " -> " + after;
  }
}
