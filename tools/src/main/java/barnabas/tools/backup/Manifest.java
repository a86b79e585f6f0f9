package barnabas.tools.backup;

import barnabas.auth.Bytes;
import barnabas.metadata.config.InternalTopic;
import barnabas.tools.transfer.ClusterSettings;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.wire.ExportCredentialsResponse;
import barnabas.wire.ImportCredentialsRequest;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One backup: everything but the records, and where those are. It is stored as JSON with the names
/// of these components (docs/format/backup.md).
///
/// @param timeMs transactions that were decided later are restored as aborted
/// @param selection the options that selected its topics; null for all
/// @param clusterConfigs the dynamic configs of all brokers
record Manifest(
    String id,
    String clusterId,
    long timeMs,
    @Nullable String selection,
    List<StoredTopic> topics,
    ClusterSettings settings,
    List<Credential> credentials,
    SortedMap<String, String> clusterConfigs) {

  /// A topic, with its partitions by index.
  record StoredTopic(TopicDefinition definition, List<StoredPartition> partitions) {}

  /// A partition's records.
  ///
  /// @param lastEpoch the leader epoch of the last batch; -1 if that is not known
  /// @param settledOffset markers before it were written before the backup began
  /// @param copiedMs compaction may have removed tombstones of its records if they were written
  ///   after this time
  /// @param fullBytes the size of the pieces when they were all read in one backup; 0 before
  record StoredPartition(
      long startOffset,
      long endOffset,
      int lastEpoch,
      long settledOffset,
      long copiedMs,
      long fullBytes,
      List<Piece> pieces) {

    static final StoredPartition EMPTY = new StoredPartition(0, 0, -1, 0, 0, 0, List.of());

    long bytes() {
      return pieces.stream().mapToLong(Piece::length).sum();
    }
  }

  /// Consecutive batches of one partition, within a pack.
  ///
  /// @param sha256 of its stored bytes, in Base64
  /// @param timestampMaxMs of its records, without markers; -1 if it has none
  /// @param firstCommitMs the lowest timestamp of its commit markers; `Long.MAX_VALUE` if it has
  ///   none
  record Piece(
      String pack,
      int position,
      int length,
      String sha256,
      long endOffset,
      long timestampMaxMs,
      long firstCommitMs) {}

  /// A SCRAM credential. Its bytes are in Base64.
  record Credential(
      String user,
      byte mechanism,
      int iterations,
      String salt,
      String storedKey,
      String serverKey) {

    static Credential of(ExportCredentialsResponse.ExportedCredential exported) {
      return new Credential(
          exported.user(),
          exported.mechanism(),
          exported.iterations(),
          text(exported.salt()),
          text(exported.storedKey()),
          text(exported.serverKey()));
    }

    ImportCredentialsRequest.ImportedCredential imported() {
      return new ImportCredentialsRequest.ImportedCredential(
          user, mechanism, iterations, bytes(salt), bytes(storedKey), bytes(serverKey));
    }

    @Override
    public String toString() {
      return "a credential of " + user;
    }

    private static String text(ByteBuffer bytes) {
      return Base64.getEncoder().encodeToString(Bytes.copy(bytes));
    }

    private static ByteBuffer bytes(String text) {
      return ByteBuffer.wrap(Base64.getDecoder().decode(text));
    }
  }

  Stream<Piece> pieces() {
    return topics.stream()
        .flatMap(topic -> topic.partitions().stream())
        .flatMap(partition -> partition.pieces().stream());
  }

  long bytes() {
    return pieces().mapToLong(Piece::length).sum();
  }

  /// All but that of the groups' offsets.
  List<StoredTopic> ordinaryTopics() {
    return topics.stream()
        .filter(topic -> InternalTopic.named(topic.definition().name()) == null)
        .toList();
  }
}
