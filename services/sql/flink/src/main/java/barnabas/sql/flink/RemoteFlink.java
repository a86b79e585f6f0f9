package barnabas.sql.flink;

import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.client.program.rest.RestClusterClient;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.jspecify.annotations.Nullable;

/// A remote Flink session cluster, accessed through its REST API. The cluster has only Flink's own
/// jars, so each job ships ours. Thread-safe.
final class RemoteFlink implements Flink {
  /// The names of the jars that every Flink has.
  private static final Pattern FLINKS =
      Pattern.compile(
          "(org\\.apache\\.(flink|commons)\\.|com\\.ververica\\.|com\\.esotericsoftware\\.|commons-"
              + "|org\\.javassist\\.|org\\.objenesis\\.|org\\.roaringbitmap\\.|org\\.snakeyaml\\.|.*slf4j|.*jsr305).*");

  private final RestClusterClient<String> client;
  private final List<File> jars;

  RemoteFlink(Configuration configuration) throws Exception {
    client = new RestClusterClient<>(configuration, "session");
    jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(File::new)
            .filter(jar -> jar.isFile() && !FLINKS.matcher(jar.getName()).matches())
            .toList();
  }

  /// A cluster may grow when it is asked for slots.
  @Override
  public @Nullable String whyFull(int jobs) {
    return null;
  }

  @Override
  public ClusterClient<?> client() {
    return client;
  }

  @Override
  public CompletableFuture<Optional<JobID>> find(String name) {
    return client.listJobs().thenApply(jobs -> Flink.alive(jobs, name));
  }

  @Override
  public CompletableFuture<?> submit(JobGraph graph) {
    jars.forEach(jar -> graph.addJar(new org.apache.flink.core.fs.Path(jar.toURI())));
    return client.submitJob(graph);
  }

  @Override
  public CompletableFuture<Boolean> lacksSlots(JobID job) {
    return client
        .getJobDetails(job)
        .thenApply(
            details ->
                details.getJobVertexInfos().stream()
                    .map(vertex -> vertex.getTasksPerState())
                    .anyMatch(tasks -> tasks.getOrDefault(ExecutionState.SCHEDULED, 0) > 0));
  }

  @Override
  public CompletableFuture<Boolean> isHealthy() {
    return CompletableFuture.completedFuture(true);
  }
}
