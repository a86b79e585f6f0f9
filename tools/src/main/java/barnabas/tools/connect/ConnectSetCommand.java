package barnabas.tools.connect;

import barnabas.admin.queues.DeadLetterTopic;
import barnabas.admin.text.ToolFailure;
import barnabas.connect.ConnectorDefaults;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes some settings of a connector.
@Command(
    name = "set",
    description = "Validates and changes some settings of a connector, and keeps the others.",
    footer = "  ./barnabas connect set jdbc-sink tasks.max=3 --unset batch.size")
public final class ConnectSetCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "NAME", description = "The connector.")
  String name = "";

  @Parameters(index = "1..*", paramLabel = "KEY=VALUE", description = "New values.")
  Map<String, String> pairs = new LinkedHashMap<>();

  @Option(names = "--unset", paramLabel = "KEY", description = "A setting to remove.")
  List<String> unset = new ArrayList<>();

  @Mixin SettingOptions options = new SettingOptions();
  @Mixin ConnectionOptions here = new ConnectionOptions();

  private final Terminal terminal;

  public ConnectSetCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    options.pairs.putAll(pairs);
    SortedMap<String, String> changes = options.given(terminal);
    if (changes.isEmpty() && unset.isEmpty()) {
      throw ToolFailure.usage("give KEY=VALUE, --file or --unset");
    }
    try (var workers = new ConnectWorkers(here, terminal)) {
      Map<String, String> stored = workers.any().get(ConnectRest.path(name) + "/config").texts();
      Map<String, String> all = new LinkedHashMap<>(stored);
      for (String key : unset) {
        if (all.remove(key) == null) {
          throw new ToolFailure(name + " has no setting " + key);
        }
      }
      all = ConnectorDefaults.changed(all, changes);
      all.put(ConnectorSettings.NAME, name);
      if (!options.dryRun) {
        DeadLetterTopic.create(workers.admin(), all, stored);
      }
      options.replace(workers, name, all, "changed", terminal);
    }
  }
}
