package barnabas.copy.state;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Cause;
import java.util.Collection;
import java.util.List;

/// The groups whose offsets in the target may differ from the copied ones.
///
/// @param groups `*` stands for all
public record KeptGroups(List<String> groups) {

  public boolean has(String group) {
    return groups.contains(group) || groups.contains("*");
  }

  /// @throws ToolFailure unless all these groups were named
  public void require(Collection<String> differing) {
    List<String> unnamed = differing.stream().filter(group -> !has(group)).toList();
    Cause.OTHER_OFFSETS.requireNone(
        unnamed, "the groups %s have other offsets here, so the topics stay closed");
  }
}
