package barnabas.chaos.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import barnabas.harness.Certificates;
import barnabas.harness.JavaProcess;
import barnabas.harness.LocalCluster;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import barnabas.harness.StoreServer;
import barnabas.security.tls.TlsContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Three secured nodes and their object store, with the settings for clients. Shared by all
/// threads.
final class SoakCluster {
  /// The node that never restarts.
  static final int OLD_NODE = 3;

  /// The only node of another cluster, which is the standby.
  static final int STANDBY_NODE = 4;

  static final ObjectMapper JSON = new ObjectMapper();

  /// Linux shares the cores among sessions. The process ends with the thread that has started it.
  private static final List<String> OWN_SESSION =
      List.of("setsid", "setpriv", "--pdeathsig", "KILL");

  private final Path folder;
  private final int firstPort;
  private final Certificates certificates = new Certificates();
  private final List<Node> nodes = new ArrayList<>();
  private final StoreServer store;
  private final SSLContext tls;
  private final HttpClient http;
  private final Admin admin;

  /// A node's listeners.
  enum Port {
    BROKER(10),
    VOTER(20),
    REGISTRY(30),
    METRICS(40),
    CONNECT(50),
    SQL(60),
    POSTGRES(70),
    /// The listener for the standby's copier.
    BEHIND_LINK(80),
    /// Its advertised port, which belongs to the [SlowLink].
    LINK(90);

    private final int offset;

    Port(int offset) {
      this.offset = offset;
    }
  }

  SoakCluster(Path folder, int firstPort) throws IOException {
    this.folder = folder;
    this.firstPort = firstPort;
    // Fails if another run has the ports.
    new ServerSocket(firstPort, 1, InetAddress.getLoopbackAddress()).close();
    store = StoreServer.start(StoreServer.Kind.MINIO, Path.of("."), folder, firstPort);
    Path authority = Files.copy(certificates.authority(), file("ca.pem"));
    tls =
        TlsContext.forClient("soak", Map.of("ssl.truststore.location", authority.toString()))
            .sslContext();
    http = HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
    admin = Admin.create(client(login("admin"), "default.api.timeout.ms=30000"));
  }

  static Map<String, String> settings(String... lines) {
    var all = new HashMap<String, String>();
    Stream.of(lines).map(line -> line.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
    return all;
  }

  void start() throws IOException {
    issueCertificate();

    Files.write(file("admin.properties"), security("admin"));
    Files.write(
        file("worker.properties"),
        List.of(
            "plugin.path=" + file("build/plugins"),
            "plugin.discovery=service_load",
            "offset.storage.partitions=1",
            "status.storage.partitions=1"));
    Files.writeString(file("flink.properties"), "execution.checkpointing.interval=2s\n");
    String shared =
        Files.readString(file("build/node.properties"))
            .replace("JVM_OPTIONS", System.getenv().getOrDefault("BARNABAS_OPTS", ""))
            .replace("FOLDER", folder.toString());
    JavaProcess.atTheEnd(this::stop);
    for (int id = 1; id <= 3; id++) {
      List<String> settings =
          Program.with(
              shared.lines().toList(),
              "node.id=" + id,
              "log.dirs=" + file("data" + id),
              "controller.quorum.voters=" + LocalCluster.voters(addresses(Port.VOTER)),
              "listeners=BROKERS://%s,VOTERS://%s,FAR://%s"
                  .formatted(
                      address(id, Port.BROKER),
                      address(id, Port.VOTER),
                      address(id, Port.BEHIND_LINK)),
              "advertised.listeners=BROKERS://%s,FAR://%s"
                  .formatted(address(id, Port.BROKER), address(id, Port.LINK)),
              "schema.registry.listener=" + url(id, Port.REGISTRY),
              "metrics.listener=" + url(id, Port.METRICS),
              "connect.listener=" + url(id, Port.CONNECT),
              // Each of the other nodes has only one of these, which halves the cost of a restart.
              "connect.enable=" + (id != 1),
              "sql.standby.enable=" + (id != 2),
              "connect.dir=" + file("connect" + id),
              "sql.listener=" + url(id, Port.SQL),
              "sql.postgres.listener=" + address(id, Port.POSTGRES),
              "remote.log.storage.url=" + store.url());
      nodes.add(process("node" + id, settings, file -> List.of("start", file.toString())));
    }
    startStandby(shared);
  }

  private void startStandby(String shared) throws IOException {
    int id = STANDBY_NODE;
    List<String> settings =
        Program.with(
            shared.lines().toList(),
            "node.id=" + id,
            "log.dirs=" + file("data" + id),
            "controller.quorum.voters=%d@%s".formatted(id, address(id, Port.VOTER)),
            "listeners=BROKERS://%s,VOTERS://%s"
                .formatted(address(id, Port.BROKER), address(id, Port.VOTER)),
            "default.replication.factor=1",
            "schema.registry.listener=" + url(id, Port.REGISTRY),
            "connect.enable=false",
            "sql.listener=" + url(id, Port.SQL),
            "sql.postgres.listener=" + address(id, Port.POSTGRES),
            "remote.log.storage.url=" + store.url().replace("/main?", "/standby?"));
    nodes.add(
        process("node" + id, settings, file -> List.of("start", file.toString()))
            .awaitReady(Duration.ofMinutes(2), () -> Ports.listens(port(id, Port.BROKER))));
  }

  /// Starts a command of the product.
  ///
  /// @param arguments gets the file with the settings
  Node process(String name, List<String> settings, Function<Path, List<String>> arguments)
      throws IOException {
    List<String> launcher = Program.with(OWN_SESSION, file("build/barnabas").toString());
    var node =
        new Node(
            (_, file) -> Program.with(launcher, arguments.apply(file).toArray(String[]::new)),
            file(name + ".log"),
            settings);
    node.addEnvironment(StoreServer.CLIENT_VARIABLES);
    node.useLoops(4);
    return node.start();
  }

  void stop() {
    List<ProcessHandle> all = ProcessHandle.current().descendants().toList();
    nodes.forEach(Node::close);
    all.forEach(ProcessHandle::destroyForcibly);
  }

  Node node(int id) {
    return nodes.get(id - 1);
  }

  StoreServer store() {
    return store;
  }

  Admin admin() {
    return admin;
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  String address(int id, Port port) {
    return "127.0.0.1:" + port(id, port);
  }

  int port(int id, Port port) {
    return firstPort + port.offset + id;
  }

  String url(int id, Port port) {
    return "https://" + address(id, port);
  }

  /// Replaces the nodes' key file.
  void issueCertificate() throws IOException {
    Files.write(file("next.pem"), Files.readAllBytes(certificates.pem("node")));
    Files.move(file("next.pem"), file("node.pem"), StandardCopyOption.ATOMIC_MOVE);
  }

  boolean servesNewestCertificate(Port port) throws Exception {
    try (var socket =
        (SSLSocket) tls.getSocketFactory().createSocket("localhost", port(OLD_NODE, port))) {
      socket.setSoTimeout(30_000);
      byte[] served = socket.getSession().getPeerCertificates()[0].getEncoded();
      // A resumed session would show its first certificate.
      socket.getSession().invalidate();
      return certificates
          .certificate("node")
          .replace("\n", "")
          .contains(Base64.getEncoder().encodeToString(served));
    }
  }

  /// The settings of a client of the user `app`, which needs ACLs.
  Map<String, Object> client(String... more) {
    var all = new HashMap<String, Object>(settings(security("app").toArray(String[]::new)));
    all.put("bootstrap.servers", String.join(",", addresses(Port.BROKER)));
    all.put("request.timeout.ms", "15000");
    all.putAll(settings(more));
    return all;
  }

  KafkaProducer<String, String> producer(String... more) {
    return new KafkaProducer<>(client(more), new StringSerializer(), new StringSerializer());
  }

  KafkaConsumer<String, String> consumer(String... more) {
    Map<String, Object> all = client(more);
    settings(
            "isolation.level=read_committed",
            "auto.offset.reset=earliest",
            "enable.auto.commit=false",
            "max.poll.records=100000")
        .forEach(all::putIfAbsent);
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  void createTopic(String name, int partitions, String... configs) throws Exception {
    if (!admin.listTopics().names().get().contains(name)) {
      admin
          .createTopics(
              List.of(new NewTopic(name, partitions, (short) 3).configs(settings(configs))))
          .all()
          .get();
    }
  }

  void deleteTopics(String prefix) throws Exception {
    admin
        .deleteTopics(
            admin.listTopics().names().get().stream()
                .filter(name -> name.startsWith(prefix))
                .toList())
        .all()
        .get();
  }

  void configure(ConfigResource.Type type, List<String> names, String... configs) throws Exception {
    List<AlterConfigOp> changes =
        settings(configs).entrySet().stream()
            .map(
                each ->
                    new AlterConfigOp(
                        new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
            .toList();
    admin
        .incrementalAlterConfigs(
            names.stream().collect(toMap(name -> new ConfigResource(type, name), _ -> changes)))
        .all()
        .get();
  }

  String get(int id, Port port, String path) throws Exception {
    return request("GET", url(id, port) + path, Map.of());
  }

  /// Sends JSON as `admin`, and returns the body of a successful response.
  String request(String method, String url, Map<String, ?> body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(url))
            .header(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("admin:admin-secret".getBytes(UTF_8)))
            .header("Content-Type", "application/json")
            .method(
                method,
                body.isEmpty()
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofString(JSON.writeValueAsString(body)));
    var pending = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    try {
      HttpResponse<String> response = pending.get(90, TimeUnit.SECONDS);
      if (response.statusCode() >= 300) {
        throw new IOException(response + " " + response.body());
      }
      return response.body();
    } finally {
      pending.cancel(true);
    }
  }

  /// Runs a program that may use the cluster and the store.
  void run(String... command) throws Exception {
    var all =
        new ArrayList<>(
            List.of(
                "env",
                "REQUESTS_CA_BUNDLE=" + file("ca.pem"),
                "no_proxy=*",
                "BARNABAS_COMMAND_CONFIG=" + file("admin.properties")));
    StoreServer.CLIENT_VARIABLES.forEach((key, value) -> all.add(key + "=" + value));
    Program.mustRun(Path.of("."), Program.with(all, command));
  }

  private static String login(String user) {
    return "sasl.jaas.config=%s required username=\"%s\" password=\"%s-secret\";"
        .formatted(PlainLoginModule.class.getName(), user, user);
  }

  private List<String> security(String user) {
    return List.of(
        "security.protocol=SASL_SSL",
        "ssl.truststore.type=PEM",
        "ssl.truststore.location=" + file("ca.pem"),
        "sasl.mechanism=PLAIN",
        login(user));
  }

  List<String> addresses(Port port) {
    return Stream.of(1, 2, 3).map(id -> address(id, port)).toList();
  }
}
