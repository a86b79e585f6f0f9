package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.OLD_NODE;

import barnabas.chaos.process.Pause;
import barnabas.chaos.soak.SoakCluster.Port;
import barnabas.harness.Program;
import barnabas.sim.check.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// The recurring work of operators and their monitoring.
record Operations(SoakCluster cluster, Turnovers turnovers) {
  private static final List<String> VIEWS =
      List.of(
          ("overview moves topics topics/numbers topics/numbers/table topics/tiered/records?order=oldest groups groups/copy-classic "
                  + "queues/queue queues/queue/dead-letters transactions users acls quotas schemas sql connectors")
              .split(" ", -1));

  private static final Pattern MUST_STAY_ZERO =
      Pattern.compile("(?m)^barnabas_(broker_bugs|log_scrub_damages)_total\\S* [1-9].*");

  void renewCertificate() throws Exception {
    cluster.issueCertificate();
    Pause.ms(1_500);
    for (Port port :
        List.of(Port.BROKER, Port.VOTER, Port.REGISTRY, Port.METRICS, Port.SQL, Port.CONNECT)) {
      Rounds.await("the new certificate of " + port, () -> cluster.servesNewestCertificate(port));
    }
    turnovers.add(Turnovers.Kind.CERTIFICATES);
  }

  /// Removes a replica, and adds it again as the preferred leader.
  void reassign() throws Exception {
    List<String> topics =
        Program.with(Source.COMPACTED, Source.NUMBERS, Source.TIERED, Source.HELD, "copy-consumer");
    int count = (int) turnovers.count(Turnovers.Kind.REASSIGNMENTS);
    var partition = new TopicPartition(topics.get(count % topics.size()), 0);
    var replicas = new ArrayList<>(List.of(1, 2, 3));
    Collections.rotate(replicas, count);
    for (List<Integer> target : List.of(replicas.subList(1, 3), replicas)) {
      cluster
          .admin()
          .alterPartitionReassignments(
              Map.of(partition, Optional.of(new NewPartitionReassignment(target))))
          .all()
          .get();
      Rounds.await(
          "the reassignment of " + partition,
          () -> cluster.admin().listPartitionReassignments().reassignments().get().isEmpty());
    }
    turnovers.add(Turnovers.Kind.REASSIGNMENTS);
  }

  /// No setting shortens the 4 MiB between metadata snapshots, so this changes large configs.
  void growMetadataLog() throws Exception {
    String value = UUID.randomUUID().toString().repeat(450);
    List<String> names = IntStream.range(0, 40).mapToObj(index -> "large" + index).toList();
    cluster.configure(
        ConfigResource.Type.CLIENT_METRICS, names, "match=client_id=nobody", "metrics=" + value);
  }

  void restartConnector() throws Exception {
    cluster.request(
        "POST",
        cluster.url(OLD_NODE, Port.CONNECT) + "/connectors/lines/restart?includeTasks=true",
        Map.of());
  }

  void browse() throws Exception {
    for (String view : VIEWS) {
      cluster.get(OLD_NODE, Port.REGISTRY, "/console/api/v1/" + view);
    }
  }

  void scrape() throws Exception {
    for (int id = OLD_NODE; id > 0; id--) {
      Matcher found = MUST_STAY_ZERO.matcher(cluster.get(id, Port.METRICS, "/metrics"));
      if (found.find()) {
        throw new Violation("no internal error or damage", "node " + id + " has " + found.group());
      }
    }
  }
}
