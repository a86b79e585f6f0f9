package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.standby.Drill;
import barnabas.copy.standby.PromotionPlan;
import barnabas.copy.standby.Site;
import barnabas.process.text.LauncherName;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.CopyOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.tools.transfer.Remedies;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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

  DrillCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    long ageMsMax = Times.spanMs("--max-age", maxAge);
    try (Site site = Endpoints.site(connecting, terminal)) {
      return new Drill(site, kept.value(), this::print)
              .run(plan -> requireRecent(plan, site.endpoint().wallMs(), ageMsMax))
          ? 0
          : ToolFailure.REFUSED;
    }
  }

  private void print(String check, @Nullable ToolFailure failure) {
    if (failure == null) {
      terminal.result("ok      " + check, Map.of("check", check, "ok", true));
    } else {
      String reason = Remedies.explain(failure);
      terminal.result(
          "FAILED  " + check + ": " + LauncherName.in(reason),
          Map.of("check", check, "ok", false, "reason", reason));
    }
  }

  private void requireRecent(PromotionPlan plan, long nowMs, long ageMsMax) {
    PromoteCommand.describe(plan, nowMs, terminal);
    if (nowMs - requireNonNull(plan.point()).timeMs() > ageMsMax) {
      throw new ToolFailure("it is older than " + maxAge + "; see the copier's log");
    }
  }
}
