package barnabas.tools.reassignment;

import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.HiddenTopics;
import barnabas.admin.facts.Move;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.broker.balance.BalancePlan;
import barnabas.broker.balance.BalancePlan.Decision;
import barnabas.broker.balance.BalancePlanner;
import barnabas.broker.balance.LoadMeter;
import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.LoadMeasured;
import barnabas.client.ActivityAdmin;
import barnabas.client.ClusterAdmin;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Terminal;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.ElectLeadersResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Has the brokers measure their load, and executes one plan of the [BalancePlanner].
@Command(
    name = "balance",
    description = "Spreads leaders by traffic, and replicas by traffic and size.",
    footer = {
      "  ./barnabas cluster balance",
      "  ./barnabas cluster balance --seconds 60 --execute"
    })
public final class BalanceCommand implements Runnable {

  private static final int SECONDS_MAX = LoadMeter.WINDOW_MS_MAX / 1_000;

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(names = "--execute", description = "Apply the change and wait for it (default: dry run).")
  boolean execute;

  @Option(
      names = "--seconds",
      converter = Units.Seconds.class,
      paramLabel = "N",
      description = "How long to measure the traffic (default: 10).")
  int seconds = 10;

  @Option(
      names = "--throttle",
      paramLabel = "RATE",
      description = "Bytes per second that each broker may copy, such as 50M.")
  @Nullable String throttle;

  @Option(names = "--all", description = "Show every move, not just the first.")
  boolean all;

  @Option(names = "--json", description = "As a JSON object.")
  boolean json;

  public BalanceCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (seconds < 1 || seconds > SECONDS_MAX) {
      throw new ToolFailure("--seconds must be from 1 to " + SECONDS_MAX);
    }
    Long rate = throttle == null ? null : Sizes.rate(throttle);
    try (var admin = execute ? connecting.patientAdmin() : connecting.admin()) {
      ClusterSnapshot cluster = ClusterSnapshot.current(admin);
      HiddenTopics.requireNone(admin);
      Set<Integer> brokerIds = cluster.brokers().keySet();
      brokerIds.forEach(id -> ReassignmentCommand.requireRunningBroker(cluster, id));
      terminal.message("measuring the traffic for " + seconds + " s");
      // The mover's queue limits how many large copies run at a time.
      BalancePlan plan = BalancePlanner.plan(measure(admin, brokerIds), Integer.MAX_VALUE);
      if (!plan.obstacle().isEmpty()) {
        throw new ToolFailure(plan.obstacle() + "; see './barnabas cluster', and run this later");
      }
      var report = new BalanceReport(plan);
      if (!json) {
        report.print(terminal.out(), all || execute);
        terminal.out().flush();
      }
      if (rate != null) {
        terminal.report(json, Sizes.throttle(rate));
      }
      if (execute && !plan.decisions().isEmpty()) {
        carryOut(admin, plan, new MoveThrottle(admin, cluster, rate));
      }
      if (json) {
        terminal.println(report.json(execute));
      } else {
        terminal.report(json, report.conclusion(execute));
      }
    }
  }

  private SortedMap<Integer, LoadMeasured> measure(BlockingAdmin admin, Set<Integer> brokerIds) {
    var request =
        DescribeActivityRequest.DEFAULT
            .withScope(ActivityScope.LOAD.code())
            .withHistoryMs(seconds * 1_000);
    ActivityAdmin.Answers answers =
        admin.probe((one, reply) -> ActivityAdmin.describe(one, brokerIds, request, reply));
    SortedMap<Integer, LoadMeasured> loads = new TreeMap<>();
    for (int id : brokerIds) {
      List<DescribeActivityResponse> pages = answers.pages().get(id);
      ByteBuffer bytes = pages == null ? null : pages.getFirst().load();
      if (bytes == null || !(BrokerMessage.read(new Reader(bytes)) instanceof LoadMeasured load)) {
        throw new ToolFailure(
            "broker %d has not reported its load; it may be down, embedded or of an earlier release"
                .formatted(id));
      }
      loads.put(id, load);
    }
    return loads;
  }

  private void carryOut(BlockingAdmin admin, BalancePlan plan, MoveThrottle throttled) {
    var mover = new Mover(admin, terminal, throttled, "barnabas cluster balance");
    for (boolean copies : List.of(false, true)) {
      List<Move> moves = moves(plan, each -> each.copies() == copies);
      if (!moves.isEmpty()) {
        mover.execute(moves);
        elect(admin, moves(plan, each -> each.copies() == copies && each.needsElection()));
      }
    }
  }

  private static List<Move> moves(BalancePlan plan, Predicate<Decision> which) {
    return plan.decisions().stream().filter(which).map(BalanceReport::move).toList();
  }

  private void elect(BlockingAdmin admin, List<Move> moves) {
    if (moves.isEmpty()) {
      return;
    }
    List<TopicPartition> partitions = moves.stream().map(Move::partition).toList();
    ElectLeadersResponse response =
        admin.change((one, reply) -> new ClusterAdmin(one).elect(false, partitions, reply));
    long postponed =
        response.replicaElectionResults().stream()
            .flatMap(topic -> topic.partitionResult().stream())
            .map(one -> ErrorCode.of(one.errorCode()))
            .filter(code -> code != ErrorCode.NONE && code != ErrorCode.ELECTION_NOT_NEEDED)
            .count();
    if (postponed > 0) {
      terminal.report(
          json,
          "the controller will elect the new leader of %s later"
              .formatted(Counts.partitions(postponed)));
    }
  }
}
