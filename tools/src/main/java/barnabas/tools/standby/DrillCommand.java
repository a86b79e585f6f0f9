package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.standby.Promotion;
import barnabas.copy.standby.PromotionPlan;
import barnabas.copy.standby.Site;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.process.text.LauncherName;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.CopyOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.tools.transfer.Remedies;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Checks that a promotion would work.
@Command(
    name = "drill",
    description = {
      "Checks that a promotion by this user would work now, and changes nothing.",
      "The copier goes on. The exit code is 1 if a check fails."
    },
    footer = "  ./barnabas standby drill -b west:9092 --max-age 10s")
final class DrillCommand implements Callable<Integer> {

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin CopyOptions.Groups kept = new CopyOptions.Groups();

  @Option(
      names = "--max-age",
      paramLabel = "TIME",
      description = "The oldest acceptable point (default: 1m).")
  String maxAge = "1m";

  private boolean hasFailed;

  DrillCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    long ageMsMax = Times.spanMs("--max-age", maxAge);
    try (Site site = Endpoints.site(connecting, terminal)) {
      StandbyState state = site.state();
      if (!PromotionPlan.isStandby(state)) {
        throw new ToolFailure(PromotionPlan.whyNoStandby(state));
      }
      if (check(
          "all partitions accept appends", () -> site.checkBesideCopier(Site::requireWritable))) {
        check("the last point is whole and recent", () -> requirePoint(site, ageMsMax));
        check("this user may promote", () -> site.checkBesideCopier(Promotion::requirePermissions));
      }
      check("the copier's last report has no trouble", () -> require(state.trouble()));
      check(
          "no switch or promotion is unfinished",
          () -> require(state.role() == Role.STANDBY ? "" : "the role is " + state.role().label()));
    }
    return hasFailed ? ToolFailure.REFUSED : 0;
  }

  private boolean check(String what, Runnable test) {
    try {
      test.run();
      terminal.result("ok      " + what, Map.of("check", what, "ok", true));
      return true;
    } catch (ToolFailure failure) {
      hasFailed = true;
      String reason = Remedies.explain(failure);
      terminal.result(
          "FAILED  " + what + ": " + LauncherName.in(reason),
          Map.of("check", what, "ok", false, "reason", reason));
      return false;
    }
  }

  private static void require(String fault) {
    if (!fault.isEmpty()) {
      throw new ToolFailure(fault);
    }
  }

  private void requirePoint(Site site, long ageMsMax) {
    PromotionPlan plan = PromotionPlan.of(site);
    plan.require(kept.value(), false);
    long nowMs = site.endpoint().wallMs();
    PromoteCommand.describe(plan, nowMs, terminal);
    if (nowMs - requireNonNull(plan.point()).timeMs() > ageMsMax) {
      throw new ToolFailure("it is older than " + maxAge + "; see the copier's log");
    }
  }
}
