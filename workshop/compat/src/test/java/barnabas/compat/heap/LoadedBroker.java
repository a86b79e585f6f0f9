package barnabas.compat.heap;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.answers.Link;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.DynamicConfigs;
import barnabas.compat.harness.Setup;
import barnabas.harness.Certificates;
import barnabas.harness.Ports;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A broker process with a given heap, and the clients that load it. Thread-safe.
final class LoadedBroker implements AutoCloseable {
  final int heapMib;
  private final int httpPort = Ports.free();
  private final int metricsPort = Ports.free();
  private final Map<String, Integer> listeners =
      Map.of("SSL", Ports.free(), "CONTROLLER", Ports.free());
  private final List<Broker> followers = new ArrayList<>();
  private final Certificates certificates = new Certificates();
  private final SSLContext tls = SSLContext.getInstance("TLS");
  private final Broker broker;
  private final Admin admin;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  /// A client's work, which fails the test by throwing.
  interface Load {
    void run() throws Exception;
  }

  /// @param nodes the others follow all partitions, with the same heap
  LoadedBroker(int heapMib, int nodes) throws Exception {
    this.heapMib = heapMib;
    String settings =
        """
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
        controller.quorum.voters=1@127.0.0.1:%d
        max.connections.per.ip=20000
        log.cleaner.backoff.ms=100
        log.initial.task.delay.ms=0
        offsets.topic.num.partitions=12
        transaction.state.log.num.partitions=12
        group.initial.rebalance.delay.ms=0
        group.share.min.heartbeat.interval.ms=500
        group.share.heartbeat.interval.ms=500
        message.max.bytes=50000000
        """
            .formatted(listeners.get("CONTROLLER"));
    String own =
        """
        node.id=1
        schema.registry.listener=127.0.0.1:%d
        metrics.listener=127.0.0.1:%d
        ssl.keystore.type=PEM
        ssl.keystore.location=%s
        """
            .formatted(httpPort, metricsPort, certificates.pem("broker"));
    var options = List.of("-Xmx" + heapMib + "m");
    broker = Broker.start(new Setup(listeners, settings + own, options));
    trustTheAuthority();
    createCoordinators();
    for (int id = 2; id <= nodes; id++) {
      followers.add(
          Broker.start(
              Setup.of(List.of(), settings + "process.roles=broker\nnode.id=" + id, options)));
    }
    admin = Admin.create(settings(Map.of()));
  }

  private void createCoordinators() throws IOException {
    try (Link link = connect()) {
      var find = FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of("any"));
      call(link, 4, find);
      call(link, 4, find.withKeyType((byte) 1));
    }
  }

  /// Runs each load on a thread of its own, until all have ended or one has failed.
  static void together(List<Load> loads) throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      var ended = new ExecutorCompletionService<Load>(threads);
      for (Load load : loads) {
        var _ =
            ended.submit(
                () -> {
                  load.run();

                  return load;
                });
      }
      for (int i = 0; i < loads.size(); i++) {
        ended.take().get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  static Load times(int count, Load load) {
    return () -> together(Collections.nCopies(count, load));
  }

  Map<String, Object> settings(Map<String, Object> more) {
    Map<String, Object> all = new HashMap<>(more);
    all.put("bootstrap.servers", broker.address());
    all.put("enable.metrics.push", false);
    return all;
  }

  KafkaProducer<byte[], byte[]> producer(String compression) {
    return new KafkaProducer<>(
        settings(
            Map.of(
                "compression.type",
                compression,
                "max.request.size",
                40 << 20,
                "buffer.memory",
                40 << 20)),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  void createTopic(String name, int partitions, Map<String, String> configs) throws Exception {
    List<Integer> replicas = IntStream.rangeClosed(1, 1 + followers.size()).boxed().toList();
    var assignments =
        IntStream.range(0, partitions).boxed().collect(Collectors.toMap(i -> i, _ -> replicas));
    admin.createTopics(List.of(new NewTopic(name, assignments).configs(configs))).all().get();
  }

  void configureGroup(String group, Map<String, String> configs) throws Exception {
    configure(ConfigResource.Type.GROUP, group, configs);
  }

  void configure(ConfigResource.Type type, String name, Map<String, String> configs)
      throws Exception {
    DynamicConfigs.set(admin, new ConfigResource(type, name), configs).get();
  }

  long endOffset(String topic) {
    var partition = new TopicPartition(topic, 0);
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()))
        .partitionResult(partition)
        .toCompletionStage()
        .toCompletableFuture()
        .join()
        .offset();
  }

  Link connect() throws IOException {
    return new Link("127.0.0.1", URI.create("//" + broker.address()).getPort(), 60_000);
  }

  Socket connectToTlsListener() throws IOException {
    return new Socket("127.0.0.1", listeners.get("SSL"));
  }

  private void trustTheAuthority() throws Exception {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (var in = Files.newInputStream(certificates.authority())) {
      store.setCertificateEntry(
          "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    tls.init(null, trust.getTrustManagers(), null);
  }

  /// TLS 1.2 resumes a session without a key exchange, which is quick.
  void handshake(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    var secured =
        (SSLSocket)
            tls.getSocketFactory().createSocket(socket, "127.0.0.1", socket.getPort(), true);
    secured.setEnabledProtocols(new String[] {"TLSv1.2"});
    secured.startHandshake();
  }

  String metrics() throws IOException, InterruptedException {
    return http.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metricsPort + "/metrics"))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  static ResponseMessage call(Link link, int version, RequestMessage request) throws IOException {
    link.send((short) version, request);
    return link.receive(request.apiKey(), (short) version);
  }

  /// Repeats a request while the broker has too many in progress.
  ///
  /// @param json with `'` in the place of `"`; empty for a GET
  HttpResponse<String> http(String path, String json) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
            .method(
                json.isEmpty() ? "GET" : "POST",
                HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
            .build();
    HttpResponse<String> response;
    do {
      response = http.send(request, HttpResponse.BodyHandlers.ofString());
    } while (response.statusCode() == 503);
    return response;
  }

  HttpResponse<String> register(String subject, String type, String schema)
      throws IOException, InterruptedException {
    return http(
        "/subjects/" + subject + "/versions",
        "{'schemaType':'%s','schema':'%s'}".formatted(type, schema.replace("'", "\\'")));
  }

  /// Stops the broker, which must have run until now.
  @Override
  public void close() {
    List<Broker> all = Stream.concat(followers.stream(), Stream.of(broker)).toList();
    List<String> ended =
        all.stream().filter(each -> !each.node().isAlive()).map(Broker::address).toList();
    http.shutdownNow();
    admin.close(Duration.ZERO);
    all.forEach(Broker::close);
    assertThat(ended).as("brokers that have ended").isEmpty();
  }
}
