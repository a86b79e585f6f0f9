package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Records.bytes;
import static barnabas.testkit.schemas.Rest.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageTest {
  private static final Path STORED = Path.of("src/test/resources");
  private static final ObjectNode INT = schema("AVRO", "'int'");
  private static final ObjectNode LONG = schema("AVRO", "'long'");
  private static final Map<String, String> COMPACT = Map.of("cleanup.policy", "compact");

  @Test
  void readsCreateNoTopic() throws Exception {
    try (var broker = Barnabas.start();
        var admin = Admin.create(broker.clientProperties())) {
      assertThat(new Rest(broker.schemaRegistryUrl()).get("/subjects").body()).isEqualTo("[]");

      assertThat(admin.listTopics().names().get()).isEmpty();
    }
  }

  @Test
  void schemasAndSettingsSurviveARestart(@TempDir Path folder) {
    String before;
    try (var broker = Barnabas.builder().inFolder(folder).start()) {
      var rest = new Rest(broker.schemaRegistryUrl());
      rest.register("a", INT);
      rest.register("a", LONG);
      rest.register(":.other:b", LONG);
      rest.delete("/subjects/a/versions/1").ok();
      rest.put("/config/a", "{'compatibility':'NONE'}").ok();
      rest.put("/mode", "{'mode':'READONLY'}").ok();
      before = rest.get("/schemas?deleted=true").body();
    }

    try (var broker = Barnabas.builder().inFolder(folder).start()) {
      var rest = new Rest(broker.schemaRegistryUrl());

      assertThat(rest.get("/schemas?deleted=true").body()).isEqualTo(before);
      assertThat(rest.get("/config/a").body()).contains("NONE");
      assertThat(rest.get("/mode").body()).contains("READONLY");
    }
  }

  @Test
  void keysHaveTheBytesThatOtherRegistriesWrite() {
    try (var broker = Barnabas.start()) {
      var rest = new Rest(broker.schemaRegistryUrl());
      rest.register("a", INT);
      rest.put("/config", "{'compatibility':'NONE'}").ok();
      rest.put("/mode/b", "{'mode':'READONLY'}").ok();
      rest.delete("/subjects/a").ok();

      assertThat(Records.read(broker, "_schemas"))
          .extracting(record -> new String(record.key(), UTF_8).replace('"', '\''))
          .containsExactly(
              "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}",
              "{'keytype':'CONFIG','subject':null,'magic':0}",
              "{'keytype':'MODE','subject':'b','magic':0}",
              "{'keytype':'DELETE_SUBJECT','subject':'a','magic':0}");
    }
  }

  @Test
  void aPermanentlyDeletedSubjectLeavesOnlyTombstones() {
    try (var broker = Barnabas.start()) {
      var rest = new Rest(broker.schemaRegistryUrl());
      for (String path : List.of("/subjects/a", "/subjects/a/versions/1")) {
        rest.register("a", INT);
        rest.delete("/subjects/a").ok();
        rest.delete(path + "?permanent=true").ok();

        var compacted = new HashMap<String, byte[]>();
        Records.read(broker, "_schemas")
            .forEach(
                record ->
                    compacted.compute(new String(record.key(), UTF_8), (_, _) -> record.value()));
        assertThat(compacted.keySet()).singleElement().asString().contains("__barnabas_last_id");
      }
    }
  }

  @Test
  void anotherRegistrysTopicIsServedButWrittenOnlyOnceItIsAdopted() throws Exception {
    try (var broker = Barnabas.start()) {
      broker.createTopic("_schemas", 1, COMPACT);
      write(broker, "{'keytype':'NOOP','magic':0}", null);
      write(broker, "not JSON", "{}");
      write(
          broker,
          "{'keytype':'SCHEMA','subject':'a','version':3,'magic':1}",
          "{'subject':'a','version':3,'id':41,'schema':' \\'int\\' ','deleted':false}");
      write(
          broker,
          "{'keytype':'SCHEMA','subject':'x','version':1,'magic':1}",
          "{'subject':'x','version':1,'id':50,'schemaType':'XML','schema':'<a/>'}");
      var rest = new Rest(broker.schemaRegistryUrl());

      assertThat(rest.register("a", INT)).isEqualTo(41);
      assertThat(rest.offer("a", LONG).message()).contains("barnabas schemas adopt");
      assertThat(Records.read(broker, "_schemas")).hasSize(4);

      adopt(broker);

      assertThat(rest.register("a", LONG)).isEqualTo(51);
      assertThat(rest.get("/subjects/a/versions").body()).isEqualTo("[3,4]");
    }
  }

  @Test
  void aTopicWithRetentionIsNeverWritten() {
    try (var broker = Barnabas.start()) {
      broker.createTopic("_schemas", 1, Map.of("schema.registry.writable", "true"));

      assertThat(new Rest(broker.schemaRegistryUrl()).offer("a", INT).message())
          .contains("cleanup.policy=compact");
    }
  }

  @Test
  void theIdOfADeletedSchemaStaysUsedInACompactedCopy() throws Exception {
    try (var broker = Barnabas.start()) {
      var rest = new Rest(broker.schemaRegistryUrl());
      rest.register("a", INT);
      rest.delete("/subjects/a").ok();
      rest.delete("/subjects/a?permanent=true").ok();

      inCompactedCopy(broker, copy -> assertThat(copy.register("a", LONG)).isEqualTo(2));
    }
  }

  @Test
  void aDeletionHasATombstoneForEachFormOfItsKey() throws Exception {
    try (var broker = Barnabas.start()) {
      Rest rest = adoptOldKeys(broker);
      write(broker, "{'keytype':'CONFIG','seq':4,'subject':'a'}", "{'compatibilityLevel':'FULL'}");
      write(broker, "{'subject':'a', 'keytype':'MODE'}", "{'mode':'READWRITE'}");
      write(broker, "{'context':'.c','keytype':'CONTEXT'}", "{'context':'.c'}");

      rest.delete("/subjects/a/versions/2").ok();
      rest.delete("/subjects/a/versions/2?permanent=true").ok();
      rest.delete("/config/a").ok();
      rest.delete("/mode/a").ok();
      assertThat(rest.delete("/contexts/.c").status()).isEqualTo(204);

      inCompactedCopy(
          broker,
          copy -> {
            assertThat(copy.get("/subjects/a/versions?deleted=true").body()).isEqualTo("[1]");
            assertThat(copy.get("/config/a").code()).isEqualTo(40408);
            assertThat(copy.get("/mode/a").code()).isEqualTo(40409);
            assertThat(copy.get("/contexts").ok()).hasSize(1);
          });
    }
  }

  @Test
  void theNextChangeAddsTheTombstonesThatAnEarlierDeletionLacks() throws Exception {
    try (var broker = Barnabas.start()) {
      Rest rest = adoptOldKeys(broker);
      write(broker, "{'keytype':'SCHEMA','subject':'a','version':2,'magic':1}", null);
      write(broker, "{'keytype':'CONFIG','subject':'a','magic':0}", null);

      rest.put("/config/a", "{'compatibility':'FULL'}").ok();
      int records = Records.read(broker, "_schemas").size();
      rest.put("/config/b", "{'compatibility':'FULL'}").ok();

      assertThat(Records.read(broker, "_schemas")).hasSize(records + 1);
      inCompactedCopy(
          broker,
          copy -> {
            assertThat(copy.get("/subjects/a/versions?deleted=true").body()).isEqualTo("[1]");
            assertThat(copy.get("/config/a").body()).contains("FULL");
            assertThat(copy.register("b", LONG)).isEqualTo(43);
          });
    }
  }

  @Test
  void clearedVersionsStayDeletedWhenTheirSubjectIsDeletedAgain() throws Exception {
    try (var broker = Barnabas.start()) {
      Rest rest = adoptOldKeys(broker);
      write(broker, "{'keytype':'DELETE_SUBJECT','subject':'a','magic':0}", "{'version':2}");
      write(broker, "{'keytype':'CLEAR_SUBJECT','subject':'a','magic':0}", "{'subject':'a'}");

      rest.register("a", LONG);
      rest.delete("/subjects/a").ok();

      inCompactedCopy(broker, copy -> assertThat(copy.get("/subjects").ok()).isEmpty());
    }
  }

  /// The folder and the responses were stored by the first build with a registry, or a release.
  @ParameterizedTest
  @ValueSource(strings = {"format-1", "0.3", "0.4", "0.5"})
  void aStoredFolderGivesTheStoredResponses(String name, @TempDir Path folder) throws IOException {
    try (var zip = new ZipInputStream(Files.newInputStream(STORED.resolve(name + ".zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        if (!entry.isDirectory()) {
          Files.copy(zip, file);
        }
      }
    }

    try (var broker = Barnabas.builder().inFolder(folder).start()) {
      var rest = new Rest(broker.schemaRegistryUrl());

      assertThat(Rest.JSON.readTree(STORED.resolve(name + ".json").toFile()).properties())
          .isNotEmpty()
          .allSatisfy(each -> assertThat(rest.get(each.getKey()).ok()).isEqualTo(each.getValue()));
      assertThat(rest.register("new", schema("AVRO", "'double'"))).isEqualTo(7);
    }
  }

  /// Two versions and a config, whose keys have the field order of an old registry.
  private static Rest adoptOldKeys(Barnabas broker) throws Exception {
    String key = "{'subject':'a','version':%d,'magic':0,'keytype':'SCHEMA'}";
    broker.createTopic("_schemas", 1, COMPACT);
    write(broker, key.formatted(1), "{'id':41,'schema':'\\'string\\''}");
    write(broker, key.formatted(2), "{'id':42,'schema':'\\'int\\''}");
    write(broker, "{'subject':'a','magic':0,'keytype':'CONFIG'}", "{'compatibilityLevel':'NONE'}");
    adopt(broker);
    return new Rest(broker.schemaRegistryUrl());
  }

  /// Checks a registry with the records that compaction leaves once the tombstones have expired.
  private static void inCompactedCopy(Barnabas source, Consumer<Rest> check) throws Exception {
    Map<String, String> newest = new LinkedHashMap<>();
    for (ConsumerRecord<byte[], byte[]> each : Records.read(source, "_schemas")) {
      String key = new String(each.key(), UTF_8);
      newest.remove(key);
      if (each.value() != null) {
        newest.put(key, new String(each.value(), UTF_8));
      }
    }
    try (var copy = Barnabas.start()) {
      copy.createTopic("_schemas", 1, COMPACT);
      for (var each : newest.entrySet()) {
        write(copy, each.getKey(), each.getValue());
      }
      adopt(copy);
      check.accept(new Rest(copy.schemaRegistryUrl()));
    }
  }

  private static void write(Barnabas broker, String key, @Nullable String value) throws Exception {
    try (var producer = Records.producer(broker, Map.of())) {
      producer
          .send(new ProducerRecord<>("_schemas", bytes(key), value == null ? null : bytes(value)))
          .get();
    }
  }

  private static void adopt(Barnabas broker) throws Exception {
    var writable =
        new AlterConfigOp(
            new ConfigEntry("schema.registry.writable", "true"), AlterConfigOp.OpType.SET);
    try (var admin = Admin.create(broker.clientProperties())) {
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "_schemas"), List.of(writable)))
          .all()
          .get();
    }
  }
}
