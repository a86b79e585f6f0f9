package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.OLD_NODE;
import static barnabas.chaos.soak.SoakCluster.STANDBY_NODE;
import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.chaos.soak.Levels.Measure;
import barnabas.chaos.soak.SoakCluster.Port;
import barnabas.harness.JavaProcess;
import barnabas.harness.Program;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/// Measures processes, folders and the cluster's state for `samples.csv`, [Levels] and [Turnovers].
/// Shared by all threads.
final class Sampler {
  private static final String BUCKET = "store/history/";
  private static final Pattern ROLE = Pattern.compile("\0barnabas\\.([a-z.]+)\\.[A-Z]\\w*\0");
  private static final int HISTOGRAM_LINES = 1_000;
  private static final int EVIDENCE_COPIES_MAX = 3;

  private final Map<Turnovers.Kind, Integer> present = new ConcurrentHashMap<>();
  private final AtomicInteger evidenceCopies = new AtomicInteger();
  private final AtomicLong takeovers = new AtomicLong();
  private final Map<String, Long> pids = new ConcurrentHashMap<>();
  private final SoakCluster cluster;
  private final Standby standby;
  private final Report report;
  private final Levels levels;
  private final Turnovers turnovers;
  private final PrintStream csv;

  Sampler(SoakCluster cluster, Standby standby, Report report, Levels levels, Turnovers turnovers)
      throws IOException {
    this.cluster = cluster;
    this.standby = standby;
    this.report = report;
    this.levels = levels;
    this.turnovers = turnovers;
    Files.createDirectories(cluster.file("histograms"));
    csv = new PrintStream(cluster.file("samples.csv").toFile(), UTF_8);
    csv.println("second,subject,measure,value");
  }

  void observeSnapshots() {
    observe(
        Turnovers.Kind.METADATA_SNAPSHOTS,
        matching(files("data" + OLD_NODE + "/metadata"), ".*\\.snapshot").keySet().stream());
  }

  void observeTurnovers() throws Exception {

    observe(Turnovers.Kind.SEGMENTS, matching(segments(), "numbers\\.1/.*").keySet().stream());

    Admin admin = cluster.admin();
    var tiered =
        admin
            .describeTopics(List.of(Source.TIERED))
            .allTopicNames()
            .get()
            .values()
            .iterator()
            .next();
    observe(
        Turnovers.Kind.REMOTE_OBJECTS,
        matching(files(BUCKET + "main"), ".*/" + tiered.topicId() + "/1/.*\\.data/xl.meta")
            .keySet()
            .stream());
    var partition = new TopicPartition(Source.NUMBERS, 1);
    observe(
        Turnovers.Kind.PRODUCERS,
        admin
            .describeProducers(List.of(partition))
            .partitionResult(partition)
            .get()
            .activeProducers()
            .stream()
            .map(ProducerState::producerId));
    observe(
        Turnovers.Kind.TRANSACTIONAL_IDS,
        admin.listTransactions().all().get().stream().map(TransactionListing::transactionalId));
    observe(
        Turnovers.Kind.GROUPS, admin.listGroups().all().get().stream().map(GroupListing::groupId));
    observe(
        Turnovers.Kind.TOKENS,
        admin.describeDelegationToken().delegationTokens().get().stream()
            .map(each -> each.tokenInfo().tokenId()));
  }

  void sample(long timeMs) throws Exception {
    present.forEach((kind, count) -> judge(timeMs, "live " + kind, Measure.COUNT, count));
    sampleFolders(timeMs);
    sampleProcess(timeMs, STANDBY_NODE, "copier", standby.copierPid());
    sampleProcess(timeMs, STANDBY_NODE, "standby", cluster.node(STANDBY_NODE).pid());
    for (int id = OLD_NODE; id > 0; id--) {
      for (var each : processes(id).entrySet()) {
        sampleProcess(timeMs, id, each.getKey(), each.getValue());
      }
    }
    String metrics = cluster.get(OLD_NODE, Port.METRICS, "/metrics");
    Files.writeString(
        cluster.file("histograms/metrics-%05d.txt".formatted(timeMs / 1_000)), metrics);
    judge(timeMs, "live metrics", Measure.COUNT, metrics.lines().count());
  }

  /// Copies the data before retention deletes it, and dumps the threads.
  void saveEvidence(String workload) {
    if (evidenceCopies.incrementAndGet() > EVIDENCE_COPIES_MAX) {
      return;
    }
    try {
      Path copy = Files.createDirectories(cluster.file("failure-" + workload));
      Program.run(
          cluster.file(""),
          "",
          List.of("cp", "-R", "data1", "data2", "data3", "data4", "store", copy.toString()));
      Map<String, Long> all = processes(OLD_NODE);
      all.put("clients", ProcessHandle.current().pid());
      for (var each : all.entrySet()) {
        Files.writeString(
            copy.resolve(each.getKey() + ".threads"), jcmd(each.getValue(), "Thread.print"));
      }
    } catch (IOException | InterruptedException | UncheckedIOException e) {
      System.err.println("the evidence is incomplete: " + e);
    }
  }

  private void observe(Turnovers.Kind kind, Stream<?> found) {
    Set<?> all = Set.copyOf(found.toList());
    turnovers.observe(kind, all);
    present.put(kind, all.size());
  }

  private void sampleFolders(long timeMs) throws Exception {
    for (int id = 1; id <= STANDBY_NODE; id++) {
      // The metadata log swings between 0 and 4 MiB, and its snapshots are counted.
      judgeFolder(
          timeMs, "disk of node " + id, matching(files("data" + id), "(?!metadata/.*\\.log).*"));
    }
    Map<String, Long> data = segments();
    for (String topic :
        List.of(
            "__consumer_offsets",
            "__transaction_state",
            "_schemas",
            "_barnabas_tables",
            "_barnabas_sql",
            "_barnabas_sql_progress",
            "_barnabas_sql_servers",
            "_barnabas_sql_checkpoints.*",
            "barnabas-connect-.*",
            "compacted")) {
      judge(timeMs, "topic " + topic, Measure.TOPIC_KIB, kib(matching(data, topic + "\\.\\d+/.*")));
    }
    judge(timeMs, "internal topics", Measure.TOPIC_KIB, kib(matching(data, "(_|barnabas-).*")));
    Map<String, Long> bucket = files(BUCKET);
    judgeFolder(timeMs, "bucket: tiers and state", matching(bucket, "main/(?!iceberg/).*"));
    judgeFolder(timeMs, "bucket: standby", matching(bucket, "standby/.*"));
    judgeFolder(timeMs, "bucket: backups", matching(bucket, "backups/.*"));
    // The rows of an appending table are never deleted, so only the number of its files can level
    // off.
    String appended = "main/iceberg/kafka/numbers-[^/]*/data/.*";
    judgeFolder(timeMs, "bucket: tables", matching(bucket, "(?!" + appended + ")main/iceberg/.*"));
    judge(timeMs, "bucket: appended rows", Measure.FILES, matching(bucket, appended).size());
    write(timeMs, "bucket: appended rows", Measure.STORED_KIB, kib(matching(bucket, appended)));
  }

  /// Only the processes of the old node and the standby live long enough to be judged.
  private void sampleProcess(long timeMs, int id, String role, long pid) throws Exception {
    String subject = "node " + id + " " + role;
    String status = Files.readString(Path.of("/proc/" + pid + "/status"));
    var values = new EnumMap<Measure, Long>(Measure.class);
    values.put(Measure.RESIDENT_KIB, number(status, "VmRSS:"));
    values.put(Measure.THREADS, number(status, "Threads:"));
    try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      values.put(Measure.OPEN_FILES, open.count());
    }
    if (id == OLD_NODE || id == STANDBY_NODE) {
      reportRestart(subject, pid);
      // A histogram follows a full collection.
      String histogram = jcmd(pid, "GC.class_histogram");
      Files.write(
          cluster.file("histograms/%s-%05d.txt".formatted(role, timeMs / 1_000)),
          histogram.lines().limit(HISTOGRAM_LINES).toList());
      values.put(Measure.LIVE_HEAP_KIB, number(histogram, "Total +\\d+") >> 10);
      values.forEach((measure, value) -> levels.add(timeMs, subject, measure, value));
    }
    values.forEach((measure, value) -> write(timeMs, subject, measure, value));
    write(timeMs, subject, "PID", pid);
  }

  /// A restart would hide a leak. But Flink rightly stops when a standby takes over.
  private void reportRestart(String subject, long pid) throws IOException {
    Long earlier = pids.put(subject, pid);
    if (earlier != null && earlier == pid) {
      return;
    }
    boolean isExpected = false;
    if (subject.endsWith("flink")) {
      long count = countTakeovers();
      isExpected = takeovers.getAndSet(count) < count;
    }
    if (earlier != null && isExpected) {
      report.print(subject + " has restarted after a takeover");
    } else if (earlier != null) {
      report.fail(subject + " has restarted");
    }
  }

  private long countTakeovers() throws IOException {
    try (Stream<String> lines = Files.lines(cluster.node(OLD_NODE).log())) {
      return lines.filter(line -> line.contains("this server runs the persistent queries")).count();
    }
  }

  /// A node's JVMs, by the packages of their main classes.
  private Map<String, Long> processes(int id) throws IOException {
    var all = new TreeMap<String, Long>();
    for (ProcessHandle each :
        ProcessHandle.of(cluster.node(id).pid()).stream()
            .flatMap(node -> Stream.concat(Stream.of(node), node.descendants()))
            .toList()) {
      Matcher role = ROLE.matcher(Files.readString(Path.of("/proc/" + each.pid() + "/cmdline")));
      if (role.find()) {
        all.putIfAbsent(role.group(1), each.pid());
      }
    }
    return all;
  }

  private void judgeFolder(long timeMs, String subject, Map<String, Long> files) {
    judge(timeMs, subject, Measure.STORED_KIB, kib(files));
    judge(timeMs, subject, Measure.FILES, files.size());
  }

  private void judge(long timeMs, String subject, Measure measure, long value) {
    levels.add(timeMs, subject, measure, value);
    write(timeMs, subject, measure, value);
  }

  private void write(long timeMs, String subject, Object measure, long value) {
    csv.println(timeMs / 1_000 + "," + subject + "," + measure + "," + value);
  }

  /// The sizes of the old node's segments, as `TOPIC.PARTITION/FILE`.
  private Map<String, Long> segments() throws Exception {
    Map<String, Long> files = matching(files("data" + OLD_NODE), ".*\\.log");
    var named = new HashMap<String, Long>();
    for (var topic :
        cluster.admin().listTopics(new ListTopicsOptions().listInternal(true)).listings().get()) {
      String id = topic.topicId().toString();
      matching(files, id + ".*")
          .forEach((file, bytes) -> named.put(file.replace(id, topic.name()), bytes));
    }
    return named;
  }

  /// The sizes of the files and empty folders below a folder that changes meanwhile.
  private Map<String, Long> files(String name) {
    var sizes = new HashMap<String, Long>();
    Path folder = cluster.file(name);
    walk(folder.toFile())
        .forEach(file -> sizes.put(folder.relativize(file.toPath()).toString(), file.length()));
    return sizes;
  }

  private static Stream<File> walk(File file) {
    File[] children = file.listFiles();
    return children == null || children.length == 0
        ? Stream.of(file)
        : Stream.of(children).flatMap(Sampler::walk);
  }

  private static Map<String, Long> matching(Map<String, Long> files, String pattern) {
    var kept = new HashMap<>(files);
    kept.keySet().removeIf(Pattern.compile(pattern).asMatchPredicate().negate());
    return kept;
  }

  private static long kib(Map<String, Long> files) {
    return files.values().stream().mapToLong(Long::longValue).sum() >> 10;
  }

  private static long number(String text, String label) {
    return Long.parseLong(
        Pattern.compile("(?m)^" + label + "\\s+(\\d+)")
            .matcher(text)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1));
  }

  private static String jcmd(long pid, String command) throws IOException, InterruptedException {
    return Program.output(
        JavaProcess.tool("jcmd"),
        "-J-XX:TieredStopAtLevel=1",
        "-J-XX:+UseSerialGC",
        String.valueOf(pid),
        command);
  }
}
