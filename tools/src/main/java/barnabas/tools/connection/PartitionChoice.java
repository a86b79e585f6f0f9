package barnabas.tools.connection;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which of a topic's partitions a command is about: all, unless some are named.
public final class PartitionChoice {
  @Option(
      names = "--partition",
      paramLabel = "N",
      split = ",",
      description = "Only this partition, or several with commas between.")
  public @Nullable List<Integer> partitions;

  public boolean has(int partition) {
    return partitions == null || partitions.contains(partition);
  }
}
