package barnabas.chaos.scenario;

import barnabas.chaos.client.AdminWorkload;
import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.fault.Cluster;
import barnabas.chaos.fault.OperatedCluster;
import barnabas.chaos.process.Certificates;
import barnabas.chaos.process.Listeners;
import barnabas.chaos.process.Machines.Machine;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Repair;
import barnabas.chaos.process.ScenarioContext;
import barnabas.security.pki.KeyFiles;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/// Secures a plaintext cluster in three rolling restarts: brokers with SCRAM over TLS, controllers
/// with certificates. Then it changes the certificate authority without a restart. Nodes are killed
/// while the cluster is mixed. Owned by the running test scenario.
///
/// The checked clients stay on the plaintext listener, where the recording proxy can read their
/// traffic.
public final class Securing implements OperatedCluster.Procedure {
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;
  private static final String USER = "pulse";

  /// Longer than a node takes to notice a changed file.
  private static final int RELOAD_MS = 2_000;

  private final Operator operator;
  private final ScenarioContext context;
  private final Certificates certificates;
  private final Path secrets;
  private final String password = UUID.randomUUID().toString();

  /// The settings after each rolling restart.
  private enum Round {
    OFFERED("BROKERS", "CONTROLLER,VOTERS"),
    USED("SECURE", "VOTERS,CONTROLLER"),
    ONLY("SECURE", "VOTERS");

    private final String interBroker;
    private final String controllerNames;

    Round(String interBroker, String controllerNames) {
      this.interBroker = interBroker;
      this.controllerNames = controllerNames;
    }
  }

  public Securing(Operator operator) {
    this.operator = operator;
    this.context = operator.context();
    this.certificates = new Certificates(context.folder().toAbsolutePath());
    this.secrets = certificates.folder().resolve("secrets.properties");
  }

  @Override
  public void run() throws IOException, InterruptedException {
    prepare();
    ProbeProducer.during(context, "fail-over of a plaintext cluster", this::killController);
    for (Round round : Round.values()) {
      ProbeProducer.during(context, "securing", () -> roll(round));
    }
    ProbeProducer.during(
        context, "change of the certificate authority", securedClient(), this::changeAuthority);
    ProbeProducer.during(context, "fail-over of a secured cluster", this::killController);
  }

  private void prepare() throws IOException, InterruptedException {
    operator.cluster().health().createProbe();
    KeyFiles.writeSecret(secrets, "jaas=" + jaas("node", UUID.randomUUID().toString()));
    for (Machine node : nodes()) {
      certificates.issue(node, certificates.old());
      certificates.trust(node, certificates.old());
    }
    var credential = new ScramCredentialInfo(MECHANISM, 4096);
    try (Admin admin = Admin.create(AdminWorkload.settings(context.bootstrap(), USER))) {
      var user = new UserScramCredentialUpsertion(USER, credential, password);
      FinalStateReader.got(admin.alterUserScramCredentials(List.of(user)).all());
    }
  }

  private void roll(Round round) throws IOException, InterruptedException {
    List<Machine> order = operator.cluster().victims();
    for (Machine node : order) {
      node.process().node().amend(settings(node, round));
      node.process().node().amend(listeners(node.listeners(), round));
      operator.cluster().stop(List.of(node)).run();
      operator.cluster().awaitServing();
      if (round == Round.USED && node.equals(order.getFirst())) {
        killController();
      }
    }
  }

  private void changeAuthority() throws IOException, InterruptedException {
    for (Machine node : nodes()) {
      certificates.trust(node, certificates.old(), certificates.renewed());
    }
    for (Machine node : nodes()) {
      Pause.ms(RELOAD_MS);
      certificates.issue(node, certificates.renewed());
      if (node.equals(nodes().getFirst())) {
        killController();
      }
    }
    for (Machine node : nodes()) {
      Pause.ms(RELOAD_MS);
      certificates.trust(node, certificates.renewed());
    }
    Pause.ms(RELOAD_MS);
    for (Machine node : nodes()) {
      if (!certificates.answers(node, certificates.renewed())
          || certificates.answers(node, certificates.old())) {
        throw new Violation(
            "changed certificates take effect", node + " still uses the old certificate authority");
      }
    }
  }

  /// It stays down until the others serve all partitions.
  private void killController() throws IOException, InterruptedException {
    Cluster cluster = operator.cluster();
    Machine controller = operator.machines().of(cluster.health().quorum().leaderId());
    Repair start = cluster.kill(List.of(controller));
    cluster.health().requireWritable("SIGKILL");
    start.run();
    cluster.awaitServing();
  }

  private List<String> settings(Machine node, Round round) {
    List<String> settings = new ArrayList<>(certificates.settings(node));
    settings.addAll(
        List.of(
            "config.providers=file",
            "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
            "sasl.enabled.mechanisms=" + MECHANISM.mechanismName(),
            "sasl.mechanism.inter.broker.protocol=" + MECHANISM.mechanismName(),
            "listener.name.secure.scram-sha-512.sasl.jaas.config=${file:" + secrets + ":jaas}",
            "listener.name.voters.ssl.client.auth=required",
            "super.users=" + ofAll(";", each -> "User:" + Certificates.subject(each)),
            "controller.quorum.voters=" + ofAll(",", each -> voter(each, round))));
    return settings;
  }

  private static List<String> listeners(Listeners own, Round round) {
    String brokers = ",SECURE://" + own.address(own.securedBrokers());
    String controllers = ",VOTERS://" + own.address(own.securedController());
    if (round != Round.ONLY) {
      brokers += ",BROKERS://" + own.address(own.brokers());
      controllers += ",CONTROLLER://" + own.controllerAddress();
    }
    return List.of(
        "listeners=CLIENTS://" + own.address(own.clients().getPort()) + brokers + controllers,
        "advertised.listeners=CLIENTS://" + own.tap() + brokers,
        Listeners.PROTOCOLS + ",SECURE:SASL_SSL,VOTERS:SSL",
        "inter.broker.listener.name=" + round.interBroker,
        "controller.listener.names=" + round.controllerNames);
  }

  private static String voter(Machine node, Round round) {
    Listeners its = node.listeners();
    int port = round == Round.OFFERED ? its.controller() : its.securedController();
    return node.id() + "@" + its.address(port);
  }

  private Map<String, Object> securedClient() {
    Map<String, Object> settings = new HashMap<>();
    settings.put(
        "bootstrap.servers",
        ofAll(",", each -> each.listeners().address(each.listeners().securedBrokers())));
    settings.put("security.protocol", "SASL_SSL");
    settings.put("sasl.mechanism", MECHANISM.mechanismName());
    settings.put("sasl.jaas.config", jaas(USER, password));
    settings.put("ssl.truststore.type", "PEM");
    settings.put(
        "ssl.truststore.certificates",
        Certificates.pem(certificates.old(), certificates.renewed()));
    return settings;
  }

  private static String jaas(String user, String password) {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
        .formatted(user, password);
  }

  private String ofAll(String separator, Function<Machine, String> words) {
    return nodes().stream().map(words).collect(Collectors.joining(separator));
  }

  private List<Machine> nodes() {
    return operator.machines().all();
  }
}
