package barnabas.host.node;

import barnabas.broker.Node;
import barnabas.world.HeapBudget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The web console's node and settings.
///
/// @param release the name of the running release
public record ConsoleSettings(
    Node node, HeapBudget heap, boolean readOnly, String release, ChildSettings keys) {
  /// The console's root that a request's path is at or below; null if there is none.
  public @Nullable String rootOf(String path) {
    String further = "/" + keys.text("console.path").replaceAll("^/+|/+$", "");
    for (String root : List.of(further, ConsoleProvider.PATH)) {
      if (root.length() > 1 && (path + "/").startsWith(root + "/")) {
        return root;
      }
    }
    return null;
  }
}
