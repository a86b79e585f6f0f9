package barnabas.tools.schemas;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.connection.RestEndpoint;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Copies an export or another registry into the registry.
@Command(
    name = "import",
    description = {
      "Copies an export or another registry, with its ids, versions, configs and modes.",
      "Writes nothing if an id or a version conflicts. Can be repeated, also after an interruption."
    },
    footer = {
      "  ./barnabas schemas import backup",
      "  ./barnabas schemas import http://old-registry:8081 --dry-run",
      "  ./barnabas schemas import https://old-registry --source-config old.properties"
    })
public final class ImportCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Mixin ForceOption force = new ForceOption();
  @Mixin RegistryOptions where = new RegistryOptions();

  @Parameters(
      paramLabel = "SOURCE",
      description = "A folder or file that 'schemas export' wrote, or the URL of a registry.")
  String source = "";

  @Option(
      names = "--source-config",
      paramLabel = "FILE",
      description =
          "Client properties for that URL: basic.auth.user.info=USER:PASSWORD, and ssl.* for TLS.")
  @Nullable String sourceConfig;

  @Option(names = "--dry-run", description = "Only show the conflicts, or what would be written.")
  boolean dryRun;

  public ImportCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    RegistrySnapshot wanted = readSource();
    Registry registry = where.connect(connecting);
    RegistrySnapshot target = RegistrySnapshot.of(registry, wanted.scopes(), terminal);
    var plan = new ImportPlan(wanted, target);
    if (!plan.conflicts().isEmpty()) {
      plan.conflicts().forEach(terminal::println);
      terminal.out().flush();
      throw new ToolFailure(
          Counts.of(plan.conflicts().size(), "conflict") + "; nothing was written");
    }
    if (!plan.reusedIds().isEmpty() && !"IMPORT".equals(target.modes().get(Setting.GLOBAL))) {
      force.check(
          terminal,
          dryRun,
          () ->
              List.of(
                  "this registry may have used %s before, such as %d; records of a permanently deleted schema would be read with the imported one"
                      .formatted(
                          Counts.of(plan.reusedIds().size(), "id"), plan.reusedIds().getFirst())));
    }
    if (!dryRun) {
      new ImportRun(registry, target.modes(), terminal).run(plan, wanted);
    }
    terminal.println(
        "%s %s and %s; the registry had %s already"
            .formatted(
                dryRun ? "would import" : "imported",
                RegistrySnapshot.count(plan.additions()),
                Counts.of(plan.configs().size(), "config"),
                Counts.of(wanted.versions().size() - plan.additions().size(), "version")));
    String mode = wanted.modes().getOrDefault(Setting.GLOBAL, "READWRITE");
    if (!mode.equals("READWRITE")) {
      terminal.out().flush();
      terminal.message(
          "schemas: the registry gets the source's mode %s; './barnabas schemas mode --set READWRITE' lets clients register"
              .formatted(mode));
    }
    return 0;
  }

  /// The source never gets the credentials of this cluster.
  private RegistrySnapshot readSource() throws IOException {
    if (!source.contains("://")) {
      if (sourceConfig != null) {
        throw ToolFailure.usage("--source-config needs a URL with http:// or https:// as SOURCE");
      }
      return ExportFiles.read(Path.of(source));
    }
    String url = RestEndpoint.checkedUrl("SOURCE", source);
    RestEndpoint rest =
        RegistryOptions.at(url, connecting.withOnly(sourceConfig == null ? "" : sourceConfig));
    String unauthorized =
        "%s needs valid credentials; --source-config FILE gives them as %s=USER:PASSWORD"
            .formatted(url, RegistryOptions.USER_INFO);
    return RegistrySnapshot.of(new Registry(rest, unauthorized), List.of(), terminal);
  }
}
