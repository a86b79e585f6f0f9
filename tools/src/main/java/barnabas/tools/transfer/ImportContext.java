package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.config.InternalTopic;
import barnabas.schemas.store.SchemaRecords;
import barnabas.tools.output.Terminal;
import java.util.Set;
import java.util.stream.Stream;

/// The two clusters of an import, with its options.
record ImportContext(
    Endpoint source,
    Endpoint target,
    TargetTopics topics,
    SchemaTopic sourceSchemas,
    SchemaCopy schemas,
    TopicSelection selection,
    Terminal terminal,
    Notes notes)
    implements AutoCloseable {
  /// Apache Kafka's list of remote segments, which it does not mark as internal.
  private static final String REMOTE_LOG_METADATA = "__remote_log_metadata";

  /// @throws ToolFailure if the selection names a topic that the source lacks or hides
  ImportPlan plan() {
    source.requireVisible("the source's user", this::selects);
    ImportPlan plan = ImportPlan.of(this);
    selection.requireFound(
        Stream.concat(plan.names().stream(), plan.importing().stream()).toList(), "the source");
    return plan;
  }

  /// Adds the topics' schemas to the target's registry, unless `_schemas` is being imported,
  /// perhaps by another command.
  void copySchemas(ImportPlan plan, boolean isDryRun) {
    String name = TargetTopics.SCHEMAS;
    if (plan.sources().containsKey(name)
        || topics.find(name::equals).values().stream().anyMatch(plan::isImporting)) {
      schemas.begin(SchemaRecords::new, Set.of(), isDryRun);
    } else if (selection.needs(name)) {
      schemas.begin(
          () ->
              sourceSchemas.readIfAllowed(
                  () -> schemas.requireNoOthers("the source's user may not read _schemas")),
          selection.has(name) ? Set.of(name) : plan.sources().keySet(),
          isDryRun);
    } else {
      schemas.noteUncompared();
    }
  }

  boolean selects(String topic) {
    return selection.has(topic)
        && !topic.equals(REMOTE_LOG_METADATA)
        && InternalTopic.named(topic) == null
        && !InternalTopic.isOfService(topic);
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
