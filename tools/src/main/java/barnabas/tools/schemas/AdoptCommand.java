package barnabas.tools.schemas;

import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.client.Topology;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Lets the registry write to a `_schemas` topic that it did not create.
@Command(
    name = "adopt",
    description = {
      "Lets the registry write to a _schemas topic that was copied, or that another registry wrote.",
      "Stop the other registry and the copying first: nothing else may write there any more."
    },
    footer = "  ./barnabas schemas adopt")
public final class AdoptCommand implements Callable<Integer> {
  private static final String TOPIC = "_schemas";
  private static final String WRITABLE = "schema.registry.writable";

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(names = "--dry-run", description = "Only show what would be changed.")
  boolean dryRun;

  public AdoptCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (var admin = connecting.admin()) {
      Topology.Topic topic = Lookups.topic(admin, TOPIC);
      if (topic == null) {
        throw new ToolFailure(
            "there is no topic " + TOPIC + "; the registry creates it with its first schema");
      }
      if (topic.partitions().size() > 1) {
        throw new ToolFailure(
            TOPIC
                + " has several partitions, which lose the order of changes; copy it again into one");
      }
      SortedMap<String, @Nullable String> changes = new TreeMap<>();
      changes.put(WRITABLE, "true");
      // A copy may have the broker's default policy, under which old schemas would be deleted.
      changes.put("cleanup.policy", "compact");
      admin.configs(Resource.topic(TOPIC)).forEach(one -> changes.remove(one.name(), one.value()));
      if (changes.isEmpty()) {
        terminal.println("the registry already writes to " + TOPIC);
        return 0;
      }
      terminal.println(
          "no other registry may write to %s any more, and nothing may copy into it: two writers give one id to different schemas"
              .formatted(TOPIC));
      changes.forEach((key, value) -> terminal.println(TOPIC + " gets " + key + "=" + value));
      terminal.out().flush();
      if (!dryRun) {
        admin.alterConfigs(Resource.topic(TOPIC), changes);
      }
      terminal.println(dryRun ? "nothing was changed" : "done");
      return 0;
    }
  }
}
