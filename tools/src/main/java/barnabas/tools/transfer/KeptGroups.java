package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Option;

/// The option that names the groups whose offsets in the target may differ from the copied ones.
public final class KeptGroups {
  @Option(
      names = "--keep-offsets",
      split = ",",
      paramLabel = "GROUP",
      description = "Groups that already run here, and may keep their offsets; * for all.")
  List<String> groups = new ArrayList<>();

  public boolean has(String group) {
    return groups.contains(group) || groups.contains("*");
  }

  /// @throws ToolFailure unless all these groups were named
  public void require(Collection<String> differing) {
    List<String> unnamed = differing.stream().filter(group -> !has(group)).toList();
    if (!unnamed.isEmpty()) {
      throw new ToolFailure(
          "the groups %s have other offsets here, so the topics stay closed; stop them and delete those offsets, or name them with --keep-offsets"
              .formatted(Notes.list(unnamed)));
    }
  }
}
