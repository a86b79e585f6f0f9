package barnabas.tools.backup;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.rebuild.RebuildPlan;
import barnabas.copy.rebuild.RebuildRun;
import barnabas.copy.state.TargetTopics;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.CopyOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.tools.transfer.TerminalReport;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Fills an empty cluster from the remote storage of another one (ADR 38).
@Command(
    name = "rebuild",
    description = {
      "Fills an empty cluster from the remote storage of a lost one. It first says what is missing.",
      "No object of that cluster is changed. After an interruption, run it again."
    },
    footer = {
      "  ./barnabas cluster rebuild s3://history/main",
      "  ./barnabas cluster rebuild s3://history/main --execute"
    })
public final class RebuildCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Parameters(paramLabel = "STORE", description = "The brokers' remote.log.storage.url.")
  String location = "";

  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin CopyOptions.Expired expired = new CopyOptions.Expired();

  @Mixin CopyOptions.Acls acls = new CopyOptions.Acls();
  @Mixin CopyOptions.Groups kept = new CopyOptions.Groups();

  @Option(
      names = "--from",
      paramLabel = "CLUSTER",
      description = "The lost cluster's id, if the store has several.")
  @Nullable String from;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description = "For the topics (default: as before, as far as there are brokers).")
  int replicationFactor;

  @Option(
      names = "--skip-damaged",
      description = "Use older state, and leave partitions empty, where objects are damaged.")
  boolean skipsDamaged;

  @Option(
      names = "--connectors",
      description = "Also rebuild Connect's topics, and start its connectors.")
  boolean connectors;

  @Option(names = "--execute", description = "Rebuild the cluster (default: dry run).")
  boolean execute;

  @Option(names = "--json", description = "As a JSON object.")
  boolean json;

  public RebuildCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    try (ObjectStore store = RepositoryOptions.store(location)) {
      return rebuild(store);
    }
  }

  private int rebuild(ObjectStore store) throws IOException {
    RebuildPlan plan = RebuildPlan.read(store, from, connectors);
    new RebuildReport(plan).print(terminal, json);
    if (!execute) {
      terminal.report(json, "nothing was changed; add --execute to do it");
      return 0;
    } else if (!plan.damaged().isEmpty() && !skipsDamaged) {
      throw new ToolFailure("objects are damaged; put them back, or add --skip-damaged");
    }
    var report = new TerminalReport(terminal, "rebuild");
    try (Endpoint target = Endpoints.patient(connecting, report::note);
        var _ = report.onInterruption()) {
      acls.value().require(plan.cluster().settings(), target);
      var run =
          new RebuildRun(
              store, target, plan, new TargetTopics(target, report, replicationFactor), report);
      terminal.report(
          json,
          run.run(kept.value(), expired.value(), connectors)
              ? "rebuilt "
                  + Counts.partitions(plan.logs().size())
                  + "; if the old cluster is gone for good, run 'cluster take-over'"
              : "the rebuild was already finished");
    }
    return 0;
  }
}
