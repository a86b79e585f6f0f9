package barnabas.host.connect;

import barnabas.connect.Plugin;
import barnabas.host.child.RestartPolicy;
import barnabas.process.Message;
import barnabas.wire.DescribeNodeResponse.ConnectPlugin;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The result of one run of the plugin installer. Owned by the supervisor's loop.
final class Installation {

  private final List<String> asked;
  private final Map<String, ConnectPlugin> outcomes = new LinkedHashMap<>();
  private final Map<String, String> folders = new LinkedHashMap<>();

  Installation(List<String> asked) {
    this.asked = asked;
  }

  List<String> asked() {
    return asked;
  }

  /// @param message `INSTALLED`
  void installed(Message message) {
    String plugin = message.field(0);
    folders.put(plugin, message.field(1));
    outcomes.put(plugin, ConnectPlugin.DEFAULT.withPlugin(plugin).withChecksum(message.field(2)));
  }

  void failed(String plugin, String reason) {
    outcomes.put(
        plugin,
        ConnectPlugin.DEFAULT.withPlugin(plugin).withReason(RestartPolicy.shortened(reason)));
  }

  /// Called when the installer has exited. A plugin that it did not reach keeps its previous state,
  /// or else counts as failed.
  void complete(@Nullable Installation before, String reason) {
    for (String plugin : asked) {
      if (outcomes.containsKey(plugin)) {
        continue;
      }
      if (before != null && before.folders().containsKey(plugin)) {
        folders.put(plugin, before.folders.get(plugin));
        outcomes.put(plugin, before.outcomes.get(plugin));
      } else {
        failed(plugin, reason);
      }
    }
  }

  List<ConnectPlugin> outcomes() {
    return List.copyOf(outcomes.values());
  }

  boolean hasFailures() {
    return folders.size() < outcomes.size();
  }

  /// The directories that a worker loads, by plugin. Of several entries with the same coordinates
  /// the last wins: new libraries for a plugin are tried while the old entry is still listed.
  SortedMap<String, String> folders() {
    Map<String, String> last = new LinkedHashMap<>();
    folders.keySet().forEach(plugin -> last.put(Plugin.parse(plugin).main().toString(), plugin));
    SortedMap<String, String> chosen = new TreeMap<>(folders);
    chosen.keySet().retainAll(last.values());
    return chosen;
  }
}
