package barnabas.compat.sql;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Distribution;
import barnabas.harness.JavaProcess;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Flink session cluster on loopback: a job manager and two task managers, each in its own JVM.
/// Its class path has only Flink's own jars of those that we bundle, so jobs must bring the rest.
/// Owned by the test's thread.
final class FlinkCluster implements AutoCloseable {
  private static final List<String> TASK_MANAGERS = List.of("first", "second");

  /// Flink's modules and their dependencies.
  private static final Pattern FLINK_JARS =
      Pattern.compile(
          "(org\\.apache\\.(flink|commons)\\.|com\\.ververica\\.|com\\.esotericsoftware\\.|commons-"
              + "|org\\.(javassist|objenesis|roaringbitmap|snakeyaml|slf4j|xerial|lz4)\\."
              + "|at\\.yawk\\.|com\\.google\\.code\\.findbugs\\.).*\\.jar");

  /// With `blob.offload.minsize`, the job manager stores the serialized tasks in files. With
  /// `load-balance.mode`, a job uses both task managers.
  private static final String CONFIGURATION =
      """
      rest.address: 127.0.0.1
      rest.bind-address: 127.0.0.1
      rest.port: %d
      jobmanager.rpc.address: 127.0.0.1
      jobmanager.bind-host: 127.0.0.1
      jobmanager.rpc.port: %d
      blob.offload.minsize: 0
      heartbeat.interval: 1 s
      taskmanager.bind-host: 127.0.0.1
      taskmanager.host: 127.0.0.1
      taskmanager.load-balance.mode: SLOTS
      taskmanager.numberOfTaskSlots: 6
      taskmanager.cpu.cores: 2
      taskmanager.memory.task.heap.size: 400m
      taskmanager.memory.task.off-heap.size: 64m
      taskmanager.memory.framework.heap.size: 128m
      taskmanager.memory.framework.off-heap.size: 128m
      taskmanager.memory.network.min: 64m
      taskmanager.memory.network.max: 64m
      taskmanager.memory.managed.size: 256m
      taskmanager.memory.jvm-metaspace.size: 256m
      taskmanager.memory.jvm-overhead.min: 192m
      taskmanager.memory.jvm-overhead.max: 192m
      """;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Node> processes = new HashMap<>();
  private final int port = Ports.free();
  private final Path folder;

  /// Returns at once; see [#awaitTaskManagers].
  ///
  /// @param folder gets all files and logs of the cluster
  FlinkCluster(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
    Files.writeString(folder.resolve("config.yaml"), CONFIGURATION.formatted(port, Ports.free()));
    start("jobmanager", "entrypoint.StandaloneSessionClusterEntrypoint");
    for (String name : TASK_MANAGERS) {
      start(name, "taskexecutor.TaskManagerRunner");
    }
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  void awaitTaskManagers() {
    Scenarios.await(
        "two task managers",
        Scenarios.RECOVERY_S,
        () ->
            Ports.listens(port)
                && json("/taskmanagers").path("taskmanagers").size() == TASK_MANAGERS.size());
  }

  /// The task manager of each running subtask of a query's last operator.
  List<String> taskManagersOf(String queryId) {
    return jobs()
        .filter(job -> job.get("name").asText().contains(" " + queryId + " "))
        .filter(job -> job.get("state").asText().equals("RUNNING"))
        .flatMap(job -> json(vertexPaths(job).getLast()).path("subtasks").valueStream())
        .filter(subtask -> subtask.get("status").asText().equals("RUNNING"))
        .map(subtask -> subtask.get("taskmanager-id").asText())
        .toList();
  }

  /// Ends a task manager with SIGKILL.
  void kill(String taskManager) {
    assertThat(processes).containsKey(taskManager);
    processes.get(taskManager).kill();
  }

  /// Ends all processes with SIGKILL, and starts them again. The job manager forgets its jobs.
  void killAndRestart() throws IOException {
    processes.values().forEach(Node::kill);
    for (Node process : processes.values()) {
      process.start();
    }
  }

  /// The REST API's answers about the cluster and all its jobs, by path.
  Map<String, String> answers() {
    Stream<String> ofCluster =
        Stream.of("/jobs/overview", "/jobmanager/config", "/jobmanager/environment");
    return Stream.concat(ofCluster, jobs().flatMap(this::jobPaths))
        .collect(Collectors.toMap(path -> path, this::successfulAnswer));
  }

  @Override
  public void close() {
    http.shutdownNow();
    processes.values().forEach(Node::kill);
  }

  private void start(String name, String main) throws IOException {
    Path temporary = Files.createDirectories(folder.resolve(name));
    List<String> command =
        JavaProcess.command(
            600,
            classPath(),
            "-Djava.io.tmpdir=" + temporary,
            "org.apache.flink.runtime." + main,
            "-c",
            folder.toString(),
            "-Dtaskmanager.resource-id=" + name);
    Node process =
        new Node(Distribution.of(command), folder.resolve(name + ".log"), List.of()).start();
    JavaProcess.atTheEnd(process::close);
    processes.put(name, process);
  }

  private static String classPath() throws IOException {
    try (Stream<Path> jars =
        Files.list(Checkout.ROOT.resolve("tools/target/dist/sql/flink").toAbsolutePath())) {
      return jars.filter(jar -> FLINK_JARS.matcher(jar.getFileName().toString()).matches())
          .map(Path::toString)
          .collect(Collectors.joining(File.pathSeparator));
    }
  }

  private Stream<JsonNode> jobs() {
    return json("/jobs/overview").path("jobs").valueStream();
  }

  private Stream<String> jobPaths(JsonNode job) {
    Stream<String> own =
        Stream.of("", "/config", "/plan", "/exceptions", "/jobmanager/config", "/accumulators")
            .map(end -> path(job) + end);
    return Stream.concat(own, vertexPaths(job).stream());
  }

  private List<String> vertexPaths(JsonNode job) {
    return json(path(job))
        .path("vertices")
        .valueStream()
        .map(vertex -> path(job) + "/vertices/" + vertex.get("id").asText())
        .toList();
  }

  private static String path(JsonNode job) {
    return "/jobs/" + job.get("jid").asText();
  }

  private JsonNode json(String path) {
    try {
      return Cli.JSON.readTree(answer(path).body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String successfulAnswer(String path) {
    HttpResponse<String> answer = answer(path);
    assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(200);
    return answer.body();
  }

  private HttpResponse<String> answer(String path) {
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address() + path)).build();
    return http.sendAsync(request, BodyHandlers.ofString()).join();
  }
}
