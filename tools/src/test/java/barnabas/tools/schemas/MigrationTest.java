package barnabas.tools.schemas;

import static barnabas.tools.schemas.Fixtures.AMOUNT;
import static barnabas.tools.schemas.Fixtures.ID;
import static barnabas.tools.schemas.Fixtures.NOTE;
import static barnabas.tools.schemas.Fixtures.file;
import static barnabas.tools.schemas.Fixtures.json;
import static barnabas.tools.schemas.Fixtures.record;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.text.SchemaText;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `schemas export`, `import` and `adopt`, from one real registry to another.
@Tag("slow")
class MigrationTest {
  @TempDir static Path shared;
  private static Broker source;

  @TempDir Path folder;
  @AutoClose private Broker target;

  @BeforeAll
  static void fillSource() throws Exception {
    source = Fixtures.broker(shared.resolve("data"));
    file(shared, "z.avsc", record("z.Part", ID));
    String part = "{'name':'part','type':'z.Part'}";
    String first = file(shared, "1.avsc", record("Order", part));
    String second = file(shared, "2.avsc", record("Order", part, NOTE));
    String proto = file(shared, "m.proto", "syntax = 'proto3'; message M { int32 a = 1; }");
    source.run("schemas", "register", "orders", first, second).done();
    source.run("schemas", "register", "Orders", first).done();
    source.run("schemas", "register", "../../outside", proto).done();
    source.run("schemas", "register", ":.test:orders", second).done();
    source.run("schemas", "delete", "orders", "1").done();
    source.run("schemas", "delete", "Orders").done();
    source.run("schemas", "compatibility", "--set", "FULL").done();
    source.run("schemas", "compatibility", ":.test:", "--set", "NONE").done();
    source.run("schemas", "compatibility", "orders", "--set", "FORWARD").done();
    source.run("schemas", "mode", "orders", "--set", "READONLY").done();
    String tagged = "{'schema':'\\'int\\'','metadata':{'properties':{'owner':'a'}},'future':[1]}";
    new RegistryEndpoint(List.of(source.schemaRegistryUrl()), null, null)
        .send("POST", "/subjects/tagged/versions", SchemaText.JSON.readTree(json(tagged)));
  }

  @AfterAll
  static void stopSource() {
    source.close();
  }

  @BeforeEach
  void start() throws Exception {
    target = Fixtures.broker(folder.resolve("data"));
  }

  @Test
  void aFolderIsImportedWholeAndASecondImportChangesNothing() throws IOException {
    Path export = folder.resolve("a/b/export");
    source.run("schemas", "export", export.toString()).done();

    CommandResult planned = target.run("schemas", "import", export.toString(), "--dry-run");
    CommandResult first = target.run("schemas", "import", export.toString());
    CommandResult second = target.run("schemas", "import", export.toString());

    assertThat(planned.done().getFirst()).startsWith("would import 8 versions of 7 subjects");
    assertThat(first.done().getFirst()).startsWith("imported 8 versions of 7 subjects");
    assertThat(second.done().getFirst()).startsWith("imported 0 versions of 0 subjects and 0");
    assertThat(content(target)).isEqualTo(content(source)).contains("future", "owner", "READONLY");
    try (Stream<Path> files = Files.walk(folder.resolve("a"))) {
      assertThat(files.filter(Files::isRegularFile)).hasSize(9).allMatch(f -> f.startsWith(export));
    }
    assertThat(source.run("schemas", "export", export.toString()).refused()).contains("exists");
  }

  @Test
  void anInterruptedImportIsContinuedFromARegistry() throws IOException {
    Path part = folder.resolve("part.json");
    source.run("schemas", "export", part.toString()).done();
    var index = (ObjectNode) SchemaText.JSON.readTree(part.toFile());
    index
        .withArrayProperty("versions")
        .removeIf(each -> !each.path("subject").asText().matches("z.Part|Orders"));
    index.withArrayProperty("versions").forEach(each -> ((ObjectNode) each).remove("deleted"));
    index.putObject("modes").put("", "IMPORT").put("Orders", "IMPORT");
    Files.writeString(part, index.toString());
    target.run("schemas", "import", part.toString()).done();

    target.run("schemas", "import", source.schemaRegistryUrl()).done();

    assertThat(content(target)).isEqualTo(content(source));
  }

  @Test
  void conflictsAreReportedBeforeAnythingIsWritten() throws IOException {
    target.run("schemas", "register", "orders", file(folder, "o.avsc", record("O", AMOUNT))).done();
    String before = content(target);

    CommandResult ran = target.run("schemas", "import", source.schemaRegistryUrl());

    assertThat(ran.refused()).contains("conflicts; nothing was written");
    assertThat(ran.out())
        .contains("orders version 1 has id 1 here, and id 2 in the source")
        .contains("id 1 of z.Part version 1 is taken by another schema");
    assertThat(content(target)).isEqualTo(before);
  }

  @Test
  void aFailedImportRestoresTheModeAndAnExportCannotNameOutsideFiles() {
    String index = "{'barnabasExport':1,'versions':[{'subject':'s','version':1,'id':7,%s}]}";
    String invalid = file(folder, "invalid.json", index.formatted("'schema':'{'"));
    String refused =
        file(folder, "refused.json", index.formatted("'schema':'\\'int\\'','guid':'x'"));
    file(folder, "other.avsc", "'int'");
    String outside = file(folder, "e/e.json", index.formatted("'schemaFile':'../other.avsc'"));

    assertThat(target.run("schemas", "import", invalid).out()).contains("s version 1 is invalid");
    assertThat(target.run("schemas", "import", refused).refused()).contains("s version 1", "guid");
    assertThat(target.run("schemas", "mode").out()).contains("READWRITE");
    assertThat(target.run("schemas", "import", outside).refused()).contains("outside of");
  }

  @Test
  void anotherRegistryGetsItsOwnCredentialsAndMayLackContextsAndModes() throws IOException {
    Map<String, String> responses =
        Map.of(
            "/subjects", "['old']",
            "/subjects/old/versions", "[4]",
            "/subjects/old/versions/4",
                "{'subject':'old','version':4,'id':71,'schema':'{ \\'type\\': \\'long\\' }'}");
    String config = file(folder, "old.properties", "basic.auth.user.info=alice:pencil");
    try (var other = new OtherRegistry(responses, 40400)) {

      target.run("schemas", "import", other.url(), "--source-config", config).done();
      target.run("schemas", "import", other.url(), "--source-config", config).done();

      assertThat(other.authorizations).containsOnly("Basic YWxpY2U6cGVuY2ls");
      assertThat(target.run("schemas", "list").out()).containsPattern("old +4 +71 +AVRO");
      assertThat(target.run("schemas", "mode").out()).contains("READWRITE");
    }
  }

  @Test
  void aCopiedTopicIsWrittenOnlyOnceItIsAdopted() {
    assertThat(target.run("schemas", "adopt").refused()).contains("there is no topic _schemas");
    target.run("topics", "create", "_schemas", "--config", "cleanup.policy=compact").done();
    target
        .input(source.run("consume", "_schemas", "--json").out(), "produce", "_schemas", "--json")
        .done();
    String file = file(folder, "new.avsc", record("New", ID));

    CommandResult shown = target.run("schemas", "adopt", "--dry-run");
    CommandResult before = target.run("schemas", "register", "new", file);
    target.run("schemas", "adopt").done();

    assertThat(shown.out()).contains("no other registry may write", "nothing was changed");
    assertThat(before.refused()).contains("adopt");
    assertThat(target.run("schemas", "register", "new", file).out())
        .containsPattern("new +1 +[6-9]");
    assertThat(target.run("schemas", "adopt").out()).contains("already");
  }

  /// An export without the times of registration.
  private String content(Broker broker) throws IOException {
    Path file = Files.createTempDirectory(folder, "content").resolve("all.json");
    broker.run("schemas", "export", file.toString()).done();
    JsonNode index = SchemaText.JSON.readTree(file.toFile());
    index.path("versions").forEach(each -> ((ObjectNode) each).remove("ts"));
    return index.toPrettyString();
  }
}
