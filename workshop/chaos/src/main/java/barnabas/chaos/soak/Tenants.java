package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.JSON;
import static barnabas.chaos.soak.SoakCluster.OLD_NODE;

import barnabas.chaos.soak.SoakCluster.Port;
import barnabas.sim.check.Violation;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// In each round, a new user gets ACLs, a quota, a delegation token, a topic, a schema and a group,
/// and uses them. The next round deletes them, or they expire. Owned by its thread.
final class Tenants {
  private static final String PREFIX = "tenant-";
  private static final String SCRAM = "sasl.mechanism=SCRAM-SHA-256";
  private static final int RECORDS = 30;

  private final SoakCluster cluster;
  private final Admin admin;
  private final Turnovers turnovers;
  private int count;
  private int lastSchemaId;

  Tenants(SoakCluster cluster, Turnovers turnovers) {
    this.cluster = cluster;
    this.admin = cluster.admin();
    this.turnovers = turnovers;
  }

  void visit() throws Exception {
    remove(PREFIX + count);
    count++;
    String name = PREFIX + count;
    admin.createAcls(acls(name)).all().get();
    limit(name, 2_500.0);
    var token =
        admin
            .createDelegationToken(
                new CreateDelegationTokenOptions().owner(new KafkaPrincipal("User", name)))
            .delegationToken()
            .get();
    String login =
        "sasl.jaas.config=%s required username=\"%s\" password=\"%s\" tokenauth=true;"
            .formatted(
                ScramLoginModule.class.getName(),
                token.tokenInfo().tokenId(),
                token.hmacAsBase64String());
    cluster.createTopic(
        name,
        1,
        "confluent.value.schema.validation=true",
        "schema.validation.level=payload",
        "remote.storage.enable=" + (count % 4 == 0));
    List<String> keys = IntStream.range(0, RECORDS).mapToObj(n -> name + "/" + n).toList();
    write(name, login, register(name), keys);

    var found = new ArrayList<String>();
    try (var consumer =
        cluster.consumer(
            SCRAM,
            login,
            "group.id=" + name,
            "group.protocol=" + (count % 2 == 0 ? "classic" : "consumer"))) {
      consumer.subscribe(List.of(name));
      var partition = new TopicPartition(name, 0);
      Sequence.requireEqual(
          "the end of " + name,
          (long) RECORDS,
          admin
              .listOffsets(Map.of(partition, OffsetSpec.latest()))
              .partitionResult(partition)
              .get()
              .offset());
      Replays.read(consumer, record -> found.add(record.key()), () -> found.size() >= RECORDS);
      Sequence.requireEqual("the topic " + name, keys, found);
      consumer.commitSync();
    }
    turnovers.add(Turnovers.Kind.TENANTS);
  }

  private int register(String name) throws Exception {
    String schema = "{\"type\":\"fixed\",\"name\":\"Tenant" + count + "\",\"size\":1000}";
    int id =
        JSON.readTree(
                cluster.request(
                    "POST", subject(name + "-value") + "/versions", Map.of("schema", schema)))
            .get("id")
            .asInt();
    if (id <= lastSchemaId) {
      throw new Violation("a schema's id is not given to another", id + " follows " + lastSchemaId);
    }
    lastSchemaId = id;
    String stored = cluster.get(1 + count % 3, Port.REGISTRY, "/schemas/ids/" + id + "/schema");
    Sequence.requireEqual("schema " + id, JSON.readTree(schema), JSON.readTree(stored));
    return id;
  }

  private void write(String topic, String login, int schemaId, List<String> keys) throws Exception {
    byte[] value = ByteBuffer.allocate(1_005).putInt(1, schemaId).array();
    try (var producer =
        new KafkaProducer<>(
            cluster.client(SCRAM, login, "delivery.timeout.ms=40000"),
            new StringSerializer(),
            new ByteArraySerializer())) {
      producer.partitionsFor(topic);
      for (var sent :
          keys.stream()
              .map(key -> producer.send(new ProducerRecord<>(topic, key, value)))
              .toList()) {
        sent.get();
      }
      if (CopyReader.metric(producer.metrics(), "produce-throttle-time-max") > 0) {
        turnovers.add(Turnovers.Kind.THROTTLES);
      }
    }
  }

  private void remove(String name) throws Exception {
    cluster.deleteTopics(PREFIX);
    admin.deleteAcls(acls(name).stream().map(AclBinding::toFilter).toList()).all().get();
    limit(name, null);
    for (boolean permanent : List.of(false, true)) {
      for (JsonNode each :
          JSON.readTree(cluster.get(OLD_NODE, Port.REGISTRY, "/subjects?deleted=" + permanent))) {
        cluster.request("DELETE", subject(each.asText()) + "?permanent=" + permanent, Map.of());
      }
    }
  }

  private void limit(String user, @Nullable Double bytesPerSecond) throws Exception {
    var change = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("user", user)), List.of(change))))
        .all()
        .get();
  }

  private String subject(String name) {
    return cluster.url(OLD_NODE, Port.REGISTRY) + "/subjects/" + name;
  }

  private static List<AclBinding> acls(String name) {
    return List.of(
        Setup.allow(name, ResourceType.TOPIC, name), Setup.allow(name, ResourceType.GROUP, name));
  }
}
