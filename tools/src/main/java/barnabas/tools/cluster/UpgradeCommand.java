package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Terminal;
import barnabas.wire.UpdateFeaturesResponse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Restarts the nodes that don't run the new release yet, or changes the level of a feature.
@Command(
    name = "upgrade",
    description = "Upgrades the nodes one at a time, or changes a feature's level.",
    footer = {
      "  ./barnabas cluster upgrade",
      "  ./barnabas cluster upgrade --node 3 --execute",
      "  ./barnabas cluster upgrade --run 'ssh $NODE_HOST sudo apt-get install /tmp/barnabas.deb' --execute",
      "  ./barnabas cluster upgrade group.version 1",
      "  ./barnabas cluster upgrade group.version 0 --downgrade"
    })
public final class UpgradeCommand implements Runnable {
  private final Terminal terminal;

  @Mixin NodeAccess.Options access = new NodeAccess.Options();
  @Mixin RestartOptions options = new RestartOptions();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FEATURE",
      description = "As 'cluster features' names it. It is changed at once.")
  @Nullable String feature;

  @Parameters(index = "1", arity = "0..1", paramLabel = "LEVEL")
  @Nullable Short level;

  @Option(names = "--downgrade", description = "Allow a lower feature level.")
  boolean lower;

  @Option(names = "--dry-run", description = "Change nothing, not even a FEATURE.")
  boolean dryRun;

  public UpgradeCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (level == null && (feature != null || lower)) {
      throw ToolFailure.usage(
          "give FEATURE and LEVEL to change a feature, or --node to choose nodes");
    }
    if (level != null && (options.command != null || !options.nodes.isEmpty())) {
      throw ToolFailure.usage("--node and --run can't be used with a FEATURE");
    }
    try (var nodes = new NodeAccess(access)) {
      if (feature != null && level != null) {
        if (dryRun) {
          nodes.admin().beginDryRun();
        }
        terminal.println(
            changeLevel(nodes.admin(), feature, level, lower) + (dryRun ? " (dry run)" : ""));
      } else {
        new RollingRestart(nodes, terminal, options, RollingRestart.Goal.UPGRADE).run();
        if (options.execute) {
          terminal.println(Releases.of(nodes).summary());
        }
      }
    }
  }

  /// @return a message with the new level
  static String changeLevel(BlockingAdmin admin, String feature, short level, boolean lower) {
    admin.<UpdateFeaturesResponse>changeOrValidate(
        (one, reply) -> one.brokers().updateFeature(feature, level, lower, reply));
    return feature + " is at level " + level;
  }
}
