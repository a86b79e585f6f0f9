package barnabas.tools.transfer;

import barnabas.metadata.config.InternalTopic;
import barnabas.tools.output.Terminal;
import barnabas.tools.output.ToolFailure;
import java.util.List;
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

  /// @throws ToolFailure if the selection names a topic that the source lacks or hides
  ImportPlan plan() {
    requireVisible();
    ImportPlan plan = ImportPlan.of(this);
    selection.requireFound(
        Stream.concat(plan.names().stream(), plan.importing().stream()).toList(), "the source");
    return plan;
  }

  boolean selects(String topic) {
    return selection.has(topic)
        && InternalTopic.named(topic) == null
        && !InternalTopic.isOfService(topic);
  }

  private void requireVisible() {
    List<String> hidden = source.hiddenTopics(this::selects);
    if (!hidden.isEmpty()) {
      throw new ToolFailure(
          "the source's user may not read %s; allow that, or give --exclude or --topics"
              .formatted(Notes.list(hidden)));
    }
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
