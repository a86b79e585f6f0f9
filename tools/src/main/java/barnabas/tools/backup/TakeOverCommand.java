package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.rebuild.OwnStoreTakeOver;
import barnabas.copy.rebuild.PredecessorTakeOver;
import barnabas.copy.state.SchemaCopy;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RegistryMerge;
import barnabas.tools.schemas.RegistryOptions;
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

/// Makes a cluster the owner of its stores (ADR 43), or of its predecessors' objects (ADR 38).
@Command(
    name = "take-over",
    description = {
      "Makes this cluster the owner of its remote store and its tables, and adopts what the store has.",
      "It is needed after a disk or the store was copied or put back, and after a rebuild.",
      "The former owner must be stopped. The command first says what would be lost."
    },
    footer = {"  ./barnabas cluster take-over", "  ./barnabas cluster take-over --execute"})
public final class TakeOverCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Parameters(
      paramLabel = "STORE",
      arity = "0..1",
      description = "The remote store (default: the brokers' remote.log.storage.url).")
  @Nullable String location;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin RegistryOptions registry = new RegistryOptions();

  @Option(names = "--force", description = "Accept the losses that the command names.")
  boolean force;

  @Option(
      names = "--keep-own",
      description = "Where the store has other records, keep this cluster's if they are complete.")
  boolean keepsOwn;

  @Option(names = "--execute", description = "Take the objects over (default: dry run).")
  boolean execute;

  public TakeOverCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    var report = new TerminalReport(terminal, "take-over");
    try (Endpoint target = Endpoints.patient(connecting, report::note)) {
      var schemas =
          new SchemaCopy(target, new RegistryMerge(connecting, registry, terminal), report);
      var own = new OwnStoreTakeOver(target, schemas, report);
      String url = location == null ? own.brokersLocation() : location;
      if (url.isEmpty() && own.needsRemoteStore()) {
        throw ToolFailure.usage("give the brokers' " + TierConfigs.URL);
      }
      try (ObjectStore store = url.isEmpty() ? null : RepositoryOptions.store(url)) {
        if (!own.plan(store, url, keepsOwn, execute)) {
          new PredecessorTakeOver(requireNonNull(store), target, report).run(force, execute);
        } else if (execute && own.losesRecords() && !force) {
          throw new ToolFailure("nothing was changed; add --force to accept these losses");
        } else if (execute) {
          own.execute();
        }
      }
      terminal.println(execute ? "done" : "nothing was changed; add --execute to do it");
    }
    return 0;
  }
}
