package barnabas.copy.state;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.metadata.config.InternalTopic;
import barnabas.record.RecordBatch;
import barnabas.schemas.store.SchemaRecords;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.List;

/// Follows a cluster's `_schemas`, which needs no running registry. Used by one thread at a time.
public final class SchemaTopic {
  private static final TopicPartition PARTITION = new TopicPartition(InternalTopic.SCHEMAS, 0);

  private final Endpoint cluster;
  private final Report report;
  private SchemaRecords records = new SchemaRecords();
  private Uuid topicId = Uuid.ZERO;
  private long nextOffset;

  public SchemaTopic(Endpoint cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  /// The present state; empty if there is no such topic.
  public SchemaRecords read() {
    Topology.Topic topic =
        cluster
            .<Topology>ask((one, reply) -> one.describe(List.of(PARTITION.topic()), reply))
            .topic(PARTITION.topic());
    if (topic == null || topic.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      return new SchemaRecords();
    }
    if (!topic.id().equals(topicId)) {
      topicId = topic.id();
      records = new SchemaRecords();
      nextOffset = 0;
    }
    long start = requireNonNull(cluster.startOffsets(List.of(PARTITION)).get(PARTITION));
    long end = requireNonNull(cluster.endOffsets(List.of(PARTITION)).get(PARTITION));
    var stream =
        new BatchStream(
            cluster,
            PARTITION,
            topicId,
            new BatchStream.Range(Math.max(start, nextOffset), end, false));
    try {
      while (stream.wholeBatch() instanceof RecordBatch batch) {
        SchemaCopy.apply(records, batch, report);
        nextOffset = batch.nextOffset();
        stream.skipBatch();
      }
    } catch (BatchStream.Deleted _) {
      throw new ToolFailure(
          ErrorCode.OFFSET_NOT_AVAILABLE, "records of _schemas were deleted while they were read");
    }
    return records;
  }

  /// The same, but empty if the user may not read the topic. A broker then does not even tell
  /// whether it exists.
  SchemaRecords readIfAllowed() {
    return readIfAllowed(() -> {});
  }

  /// @param denied runs if the user may not read the topic
  public SchemaRecords readIfAllowed(Runnable denied) {
    try {
      return read();
    } catch (ToolFailure refused) {
      if (refused.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw refused;
      }
      denied.run();
      report.note("not copied or compared: schemas, since the user may not read _schemas");
      return new SchemaRecords();
    }
  }
}
