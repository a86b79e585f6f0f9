package barnabas.tools.transfer;

import barnabas.tools.output.Terminal;
import java.util.stream.Stream;

/// The two clusters of an import, with its options.
record ImportContext(
    Endpoint source,
    Endpoint target,
    TargetTopics topics,
    TopicSelection selection,
    Terminal terminal,
    Notes notes)
    implements AutoCloseable {

  /// @throws ToolFailure if the selection names a topic that the source lacks
  ImportPlan plan() {
    ImportPlan plan = ImportPlan.of(source, topics, selection);
    selection.requireFound(
        Stream.concat(plan.names().stream(), plan.importing().stream()).toList(), "the source");
    return plan;
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
