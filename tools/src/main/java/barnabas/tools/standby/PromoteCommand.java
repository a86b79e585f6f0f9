package barnabas.tools.standby;

import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.standby.Promotion;
import barnabas.copy.standby.PromotionPlan;
import barnabas.copy.standby.Site;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedPoint;
import barnabas.process.text.LauncherName;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.CopyOptions;
import barnabas.tools.transfer.Endpoints;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Makes the standby a primary, without its source.
@Command(
    name = "promote",
    description = {
      "Makes the standby a primary at its last point, for when the primary is lost.",
      "Shows what may be lost. After an interruption, run it again."
    },
    footer = {
      "  ./barnabas standby promote -b west:9092",
      "  ./barnabas standby promote -b west:9092 --execute"
    })
final class PromoteCommand implements Callable<Integer> {

  /// A copier that has stored a point this recently can still reach the primary.
  private static final long ALIVE_MS = 5_000;

  /// A point's time is that of its round's start, so only a far older point shows a lasting
  /// silence.
  private static final long SILENT_MS = 60_000;

  private static final long POLL_MS = 250;

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin CopyOptions.Groups kept = new CopyOptions.Groups();

  @Option(names = "--execute", description = "Promote it (default: dry run).")
  boolean execute;

  @Option(
      names = "--force",
      description =
          "Also while the primary answers, or without a complete point: transactions may be torn.")
  boolean force;

  PromoteCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (Site site = Endpoints.site(connecting, terminal)) {
      StandbyState state = site.state();
      if (state.isPrimary() && !state.source().id().isEmpty()) {
        if (execute) {
          new Promotion(site, kept.value(), force).run();
        }
        terminal.result("this cluster is the primary already", Map.of("role", "primary"));
        return 0;
      }
      PromotionPlan plan = PromotionPlan.of(site);
      plan.require(kept.value(), force);
      if (execute && !force) {
        plan = awaitSilence(site, plan);
      }
      if (PromotionPlan.isStandby(state)) {
        describe(plan, site.endpoint().wallMs(), terminal);
      } else {
        terminal.println(
            "if a rejoin has closed this cluster, it may have deleted topics and not copied them again");
      }
      if (isFresh(site, plan)) {
        terminal.message(
            "standby: the primary answered the copier seconds ago; if it still runs, './barnabas standby switch' would lose nothing");
      }
      if (!execute) {
        terminal.println("nothing was changed; add --execute to promote it");
        return 0;
      }
      long aborted = new Promotion(site, kept.value(), force).run(plan.state());
      terminal.result(
          "this cluster is the primary; open transactions were aborted in "
              + Counts.partitions(aborted),
          Map.of("role", "primary", "partitionsWithAborts", aborted));
      terminal.println(
          LauncherName.in(
              "restart the clients with its address, and keep them from the old primary; './barnabas standby rejoin' makes that a standby"));
      return 0;
    }
  }

  private static PromotionPlan awaitSilence(Site site, PromotionPlan plan) {
    Endpoint standby = site.endpoint();
    if (standby.wallMs() - pointTimeMs(plan) >= SILENT_MS) {
      return plan;
    }
    awaitSilence(() -> pointTimeMs(PromotionPlan.of(site)), standby::monotonicMs, standby::pause);
    return PromotionPlan.of(site);
  }

  /// Waits until no point has arrived for [#ALIVE_MS]. A point that was under way when the primary
  /// failed may still be stored, so only a second new point shows that the primary runs.
  static void awaitSilence(LongSupplier pointTimeMs, LongSupplier nowMs, LongConsumer pause) {
    Set<Long> times = new HashSet<>();
    long arrivedMs = 0;
    while (true) {
      if (times.add(pointTimeMs.getAsLong())) {
        arrivedMs = nowMs.getAsLong();
      }
      if (times.size() > 2) {
        throw new ToolFailure(
            "the primary still answers the copier, and would go on accepting records; './barnabas standby switch' loses nothing, and --force promotes anyway");
      } else if (nowMs.getAsLong() - arrivedMs >= ALIVE_MS) {
        return;
      }
      pause.accept(POLL_MS);
    }
  }

  private static long pointTimeMs(PromotionPlan plan) {
    return plan.point() instanceof StagedPoint point ? point.timeMs() : 0;
  }

  private static boolean isFresh(Site site, PromotionPlan plan) {
    return plan.point() instanceof StagedPoint point
        && site.endpoint().wallMs() - point.timeMs() < ALIVE_MS;
  }

  /// Prints what may be lost.
  static void describe(PromotionPlan plan, long nowMs, Terminal terminal) {
    if (!(plan.point() instanceof StagedPoint point)) {
      terminal.println("there is no point: any record may be missing, and any transaction torn");
      return;
    }
    long ageMs = Math.max(0, nowMs - point.timeMs());
    terminal.result(
        "the last point is of %s, %s ago; what %s has accepted since then may be lost"
            .formatted(
                Instant.ofEpochMilli(point.timeMs()),
                Durations.format(ageMs / 1000.0),
                plan.state().source().address()),
        Map.of("pointTimeMs", point.timeMs(), "pointAgeMs", ageMs));
    if (!plan.uncovered().isEmpty()) {
      terminal.result(
          "these topics are newer than the point or no longer selected, and may lack earlier records too: "
              + Names.list(plan.uncovered()),
          Map.of("uncoveredTopics", plan.uncovered()));
    }
    if (!plan.state().source().selection().isEmpty()) {
      terminal.println("only some topics were copied: " + plan.state().source().selection());
    }
  }
}
