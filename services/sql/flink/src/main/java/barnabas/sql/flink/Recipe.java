package barnabas.sql.flink;

import barnabas.sql.engine.Job;
import java.io.Serializable;
import java.util.Map;

/// The serializable job description and settings that each Flink task receives.
///
/// @param replicated whether a persistent job has a [CheckpointReplica]
record Recipe(Job job, JobClient jobClient, boolean replicated) implements Serializable {
  /// For the embedded Flink, whose jobs contain all client settings.
  Recipe(Job job, Map<String, String> client, boolean replicated) {
    this(job, JobClient.whole(client), replicated);
  }

  /// The transactional id of one of a job's writers, and the group that has its marker.
  static String writerId(String id, String writer) {
    return Job.group(id) + ".writer-" + writer;
  }

  /// The client settings for [Clients#open]. On a Flink cluster, this reads a file.
  Map<String, String> client() {
    return jobClient.settings();
  }

  /// Without the settings, which may be secrets.
  @Override
  public String toString() {
    return job.id();
  }
}
