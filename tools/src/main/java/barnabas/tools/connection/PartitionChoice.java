package barnabas.tools.connection;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--partition` option, which limits a command to some partitions. The default is all.
public final class PartitionChoice {
  @Option(
      names = "--partition",
      paramLabel = "N",
      split = ",",
      description = "Only this partition, or a comma-separated list.")
  public @Nullable List<Integer> partitions;

  public boolean has(int partition) {
    return partitions == null || partitions.contains(partition);
  }
}
