package barnabas.tools.admin;

import barnabas.admin.text.ToolFailure;
import java.util.Iterator;
import java.util.List;

/// The names of Kafka's group states, for validation and shell completion.
final class GroupStates implements Iterable<String> {

  private static final List<String> ALL =
      List.of(
          "Stable",
          "Empty",
          "PreparingRebalance",
          "CompletingRebalance",
          "NotReady",
          "Assigning",
          "Reconciling",
          "Dead");

  @Override
  public Iterator<String> iterator() {
    return ALL.iterator();
  }

  /// @throws ToolFailure if `state` is not a group state, ignoring case
  static void check(String state) {
    if (ALL.stream().noneMatch(state::equalsIgnoreCase)) {
      throw ToolFailure.usage("--state: '" + state + "' is not one of " + String.join(", ", ALL));
    }
  }
}
