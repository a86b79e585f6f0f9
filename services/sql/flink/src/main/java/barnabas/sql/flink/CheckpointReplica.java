package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Job;
import barnabas.sql.flink.CheckpointManifest.Entry;
import barnabas.sql.topic.TopicConfigs;
import barnabas.sql.topic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of a query's newest checkpoint in a [CheckpointTopic], from which any broker's SQL
/// server can resume the query. A sink writes only results that a replicated checkpoint contains,
/// so the topic, and never a folder, says where the query resumes. Thread-safe.
final class CheckpointReplica {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointReplica.class);

  /// By query id. Only jobs of an embedded Flink are replicated, so their sinks are in this JVM.
  private static final Map<String, CheckpointReplica> OPEN = new ConcurrentHashMap<>();

  private final CheckpointFolder folder;
  private final CheckpointTopic topic;
  private CheckpointManifest newest = CheckpointManifest.NONE;

  private CheckpointReplica(CheckpointFolder folder, CheckpointTopic topic) {
    this.folder = folder;
    this.topic = topic;
  }

  /// Fences other servers, and puts the replicated checkpoint into the folder. Without one, it
  /// replicates the folder's checkpoint. Only while the job does not run here.
  ///
  /// @param replicas the replication factor of a new topic; with 0, an existing topic is deleted
  ///   once the folder has its checkpoint
  static void takeOver(String id, CheckpointFolder folder, Map<String, String> client, int replicas)
      throws IOException, InterruptedException {
    release(id);
    try (Clients clients = Clients.open(client);
        var topics = new Topics(clients.cluster())) {
      String name = Job.checkpointTopic(id);
      if (topics.find(name) == null) {
        folder.markReplicated(false);
        if (replicas == 0) {
          return;
        }
      }
      new TopicConfigs(topics)
          .ensureInternal(name, CheckpointTopic.PARTITIONS, replicas, CheckpointTopic.CONFIGS);
      var replica = new CheckpointReplica(folder, new CheckpointTopic(Clients.open(client), id));
      OPEN.put(id, replica);
      replica.restore(id);
      if (replicas == 0) {
        folder.markReplicated(false);
        delete(id, client);
      } else {
        replica.replicate();
      }
    }
  }

  /// The replica that [#takeOver] has opened.
  static CheckpointReplica of(String id) {
    return requireNonNull(OPEN.get(id), "a replicated job must be taken over before it starts");
  }

  /// Closes the query's replica, if it has one.
  static void release(String id) {
    CheckpointReplica replica = OPEN.remove(id);
    if (replica != null) {
      replica.topic.close();
    }
  }

  /// Deletes the query's topic, if it has one.
  static void delete(String id, Map<String, String> client) {
    release(id);
    try (Clients clients = Clients.open(client);
        var topics = new Topics(clients.cluster())) {
      topics.deleteIfExists(Job.checkpointTopic(id));
    }
  }

  /// Replicates the folder's newest checkpoint, unless that has been done.
  synchronized void replicate() throws IOException, InterruptedException {
    try (CheckpointFolder.Opened checkpoint = folder.openNewest(newest.checkpoint())) {
      if (checkpoint == null) {
        return;
      }
      Map<String, Long> missing = new LinkedHashMap<>(checkpoint.sizes());
      List<Entry> files = new ArrayList<>(newest.reusable(missing));
      files.forEach(file -> missing.remove(file.name()));
      List<CompletableFuture<Entry>> sending = new ArrayList<>();
      long sentBytes = newest.sentBytes();
      for (Map.Entry<String, Long> file : missing.entrySet()) {
        long position = sentBytes;
        sending.add(
            topic
                .send(file.getKey(), checkpoint.file(file.getKey()))
                .thenApply(offset -> new Entry(file.getKey(), offset, file.getValue(), position)));
        sentBytes += file.getValue();
      }
      for (CompletableFuture<Entry> file : sending) {
        files.add(CheckpointTopic.await(file));
      }
      var manifest = new CheckpointManifest(checkpoint.name(), sentBytes, files);
      topic.commit(manifest);
      if (newest.files().isEmpty()) {
        folder.markReplicated(true);
      }
      newest = manifest;
    }
  }

  private synchronized void restore(String id) throws IOException, InterruptedException {
    newest = topic.takeOver();
    if (newest.files().isEmpty()) {
      return;
    }
    long startNanos = System.nanoTime();
    folder.markReplicated(true);
    // Two servers may have given one number to different checkpoints. Other names are random.
    String metadata = newest.checkpoint() + "/" + CheckpointFolder.METADATA;
    List<Entry> missing = new ArrayList<>(newest.files());
    missing.removeIf(
        file -> !file.name().equals(metadata) && folder.has(file.name(), file.bytes()));
    missing.sort(Comparator.comparingLong(Entry::offset));
    Path stagedMetadata = null;
    try (CheckpointTopic.Reader reader = topic.files()) {
      for (Entry file : missing) {
        Path staged = folder.stage(file.name(), out -> reader.copy(file, out));
        if (file.name().equals(metadata)) {
          stagedMetadata = staged;
        } else {
          CheckpointFolder.publish(staged);
        }
      }
    }
    // Last, since it marks the checkpoint as complete.
    CheckpointFolder.publish(requireNonNull(stagedMetadata, "a manifest must list the metadata"));
    folder.keepOnly(newest.checkpoint());
    LOG.info(
        "query {} resumes from its replicated checkpoint {}; {} MiB were fetched in {} ms",
        id,
        newest.checkpoint(),
        missing.stream().mapToLong(Entry::bytes).sum() >> 20,
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
  }
}
