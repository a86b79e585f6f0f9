package barnabas.admin.offsets;

import barnabas.admin.text.ToolFailure;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/// The names of Kafka's transaction states, for validation and shell completion.
public final class TransactionStates implements Iterable<String> {

  public static final String ONGOING = "Ongoing";

  /// The states in which partitions still wait for a marker.
  public static final List<String> OPEN =
      List.of(ONGOING, "PrepareCommit", "PrepareAbort", "PrepareEpochFence");

  private static final List<String> ALL =
      Stream.concat(OPEN.stream(), Stream.of("CompleteCommit", "CompleteAbort", "Empty")).toList();

  @Override
  public Iterator<String> iterator() {
    return ALL.iterator();
  }

  /// The state as brokers spell it.
  ///
  /// @throws ToolFailure if it is not a transaction state, ignoring case
  public static String named(String state) {
    return ALL.stream()
        .filter(state::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(
            () ->
                ToolFailure.usage(
                    "--state: '" + state + "' is not one of " + String.join(", ", ALL)));
  }
}
