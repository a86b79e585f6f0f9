package barnabas.sql.flink;

import barnabas.sql.engine.Job;
import java.io.Serializable;
import java.util.Map;

/// The serializable job description and settings that each Flink task receives.
///
/// @param client the client settings for [Clients#open]
/// @param replicated whether a persistent job has a [CheckpointReplica]
record Recipe(Job job, Map<String, String> client, boolean replicated) implements Serializable {
  Recipe {
    client = Map.copyOf(client);
  }

  /// The transactional id of one of a job's writers, and the group that has its marker.
  static String writerId(String id, String writer) {
    return Job.group(id) + ".writer-" + writer;
  }

  /// Without the settings, which may be secrets.
  @Override
  public String toString() {
    return job.id();
  }
}
