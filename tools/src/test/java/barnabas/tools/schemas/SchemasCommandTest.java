package barnabas.tools.schemas;

import static barnabas.tools.schemas.Fixtures.AMOUNT;
import static barnabas.tools.schemas.Fixtures.ID;
import static barnabas.tools.schemas.Fixtures.NOTE;
import static barnabas.tools.schemas.Fixtures.json;
import static barnabas.tools.schemas.Fixtures.record;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.output.JsonValue;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `schemas` with a real registry.
@Tag("slow")
class SchemasCommandTest {
  private static final String PROTO = "syntax = 'proto3';\n";

  @TempDir static Path data;
  @AutoClose private static Broker broker;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    broker = Fixtures.broker(data);
  }

  @Test
  void registeredFilesAreListedShownAndCompared() {
    String first = file("1.avsc", record("Order", ID));
    String second = file("2.avsc", record("Order", ID, NOTE));

    CommandResult registered = schemas("register", "shown", first, second, first, "--json");

    assertThat(column(registered, "version")).containsExactly("1", "2", "1");
    assertThat(column(registered, "new")).containsExactly("true", "true", "false");
    assertThat(column(schemas("list", "--prefix", "show", "--json"), "version"))
        .containsExactly("2");
    assertThat(column(schemas("list", "shown", "--json"), "version")).containsExactly("1", "2");
    assertThat(schemas("show", "shown").done()).contains(json("      'name': 'note',"));
    assertThat(schemas("show", "shown", "1", "--schema-only").out()).startsWith("{\n");
    assertThat(schemas("show", "--id", column(registered, "id").get(1)).out())
        .containsPattern("shown +2 ")
        .contains("note");
    assertThat(schemas("diff", "shown").done())
        .startsWith("--- shown version 1", "+++ shown version 2")
        .contains(json("+      'name': 'note',"));
    assertThat(schemas("diff", "shown", "--file", first).out()).contains("-      \"name\": \"note");
    assertThat(schemas("diff", "shown", "1", "--file", first).out()).contains("are the same");
    assertThat(schemas("show", "shwon").refused()).contains("there is no subject shwon");
    assertThat(schemas("show", "shown", "9").refused()).contains("its latest is 2");
    assertThat(schemas("show", "--id", "99999").refused()).contains("no schema with the id");
    String typed = "barnabas schemas show -b " + broker.address + " show";
    assertThat(CommandResult.ofCompletion(typed).done()).containsExactly("shown");
  }

  @Test
  void aSubjectOfAnotherContextIsNotTakenForTheOneThatIsNamed() {
    String mug = file("mug.avsc", record("Mug", ID));
    schemas("register", ":.eu:mugs", mug).done();

    assertThat(schemas("show", "mugs").refused()).contains("there is no subject mugs");
    assertThat(column(schemas("register", "mugs", mug, "--json"), "new")).containsExactly("true");
  }

  @Test
  void checkTellsIncompatibleSchemasFromErrorsAndRegistersNothing() throws IOException {
    String good = file("good.avsc", record("Order", ID, NOTE));
    String bad = file("bad.avsc", record("Order", ID, AMOUNT));
    assertThat(schemas("check", "checked", bad).done().getFirst()).contains("no versions yet");
    schemas("register", "checked", file("1.avsc", record("Order", ID))).done();

    CommandResult both = schemas("check", "checked", bad, good);

    assertThat(both.code()).isEqualTo(3);
    assertThat(both.out())
        .contains("bad.avsc is incompatible", "amount", "good.avsc is compatible");
    assertThat(schemas("check", "checked", good).code()).isZero();
    assertThat(schemas("check", "checked", file("broken.avsc", "{\n'type':}")).refused())
        .contains("broken.avsc", "line 2");
    assertThat(schemas("register", "checked", bad).refused()).contains("bad.avsc", "amount");
    assertThat(column(schemas("list", "checked", "--json"), "version")).containsExactly("1");
    try (var other = new OtherRegistry(Map.of(), 40000)) {
      schemas("check", "checked", good, "--schema-registry", other.url()).refused();
    }
  }

  @Test
  void avroTypesAreFoundByNameAndCheckedBeforeAnythingIsRegistered() {
    String order = file("order.avsc", record("shop.Order", "{'name':'to','type':'Address'}"));
    assertThat(schemas("register", "avro", order).refused()).contains("type shop.Address");
    file("any-name.avsc", record("shop.Address", ID));

    CommandResult registered = schemas("register", "avro", order, "--json");
    file("any-name.avsc", record("shop.Address", ID, NOTE));
    CommandResult compatible = schemas("check", "avro", order);
    file("order.avsc", record("shop.Order", "{'name':'to','type':'Address'}", AMOUNT));

    assertThat(column(registered, "subject")).containsExactly("shop.Address", "avro");
    assertThat(compatible.code()).as(compatible.toString()).isZero();
    assertThat(schemas("check", "avro", order).code()).isEqualTo(3);
    assertThat(schemas("register", "avro", order).refused()).contains("amount", "version 1");
    assertThat(column(schemas("list", "shop.Address", "--json"), "version")).containsExactly("1");
    file("twice.avsc", record("shop.Address", AMOUNT));
    assertThat(schemas("check", "avro", order).refused()).contains("any-name.avsc", "twice.avsc");
  }

  @Test
  void protobufImportsAreRegisteredOnceInTheSubjectsContext() {
    file("shop/id.proto", PROTO + "message Id { int64 value = 1; }");
    file("shop/item.proto", PROTO + "import 'shop/id.proto'; message Item { Id id = 1; }");
    String order =
        file(
            "shop/order.proto",
            PROTO
                + "import 'shop/item.proto'; import 'shop/id.proto';"
                + "import 'google/protobuf/timestamp.proto';"
                + "message Order { Id id = 1; Item item = 2; google.protobuf.Timestamp at = 3; }");

    CommandResult missing = schemas("register", ":.test:proto", order);
    CommandResult found = schemas("register", ":.test:proto", order, "-I", "" + folder, "--json");

    assertThat(missing.refused()).contains("imports shop/item.proto", "--import-path");
    assertThat(column(found, "subject"))
        .containsExactly(":.test:shop/id.proto", ":.test:shop/item.proto", ":.test:proto");
    assertThat(column(schemas("list", "--json"), "subject")).contains(":.test:proto");
    assertThat(schemas("show", ":.test:proto").out()).contains("REFERENCE", "message Order");
  }

  @Test
  void jsonReferencesAreFoundByPathOrIdAndNeverFetched() throws IOException {
    try (var web = new OtherRegistry(Map.of("/tag.json", "{}"), 40400)) {
      String url = web.url() + "/tag.json";
      file("common/money.json", "{'$defs':{'cents':{'type':'integer'}}}");
      String order =
          file(
              "order.json",
              "{'properties':{'sum':{'$ref':'common/money.json#/$defs/cents'},'tag':{'$ref':'%s'}}}"
                  .formatted(url));

      CommandResult missing = schemas("register", "json", order);
      file("label.json", "{'$id':'" + url + "','type':'string'}");
      CommandResult found = schemas("register", "json", order, "--json");

      assertThat(missing.refused()).contains(url, "never fetched");
      assertThat(column(found, "subject"))
          .containsExactly("common/money.json", "label.json", "json");
      assertThat(web.authorizations).isEmpty();
    }
  }

  @Test
  void aCycleOfFilesIsNamed() {
    String first = file("a.proto", PROTO + "import 'b.proto'; message A {}");
    String second = file("b.proto", PROTO + "import 'a.proto'; message B {}");

    assertThat(schemas("register", "cycle", first).refused())
        .contains(first + " -> " + second + " -> " + first);
  }

  @Test
  void filesFromWindowsAreTheSameSchemas() throws IOException {
    Map<String, String> schemas =
        Map.of(
            "avsc", "{'type':'enum',\n'doc':'Größe','name':'E','symbols':['A']}\n",
            "proto", PROTO + "// Größe\nmessage M {\n  string s = 1;\n}\n",
            "json", "{'title':'Größe',\n'type':'string'}\n");
    for (Map.Entry<String, String> each : schemas.entrySet()) {
      String subject = "windows-" + each.getKey();
      String file = file("s." + each.getKey(), each.getValue());
      schemas("register", subject, file).done();

      for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
        String text = "\uFEFF" + json(each.getValue()).replace("\n", "\r\n");
        Files.writeString(Path.of(file), text, Charset.forName(charset));

        assertThat(column(schemas("register", subject, file, "--json"), "new"))
            .containsExactly("false");
      }
    }
  }

  @Test
  void schemasOfATopicWithRecordsAreDeletedPermanentlyOnlyByForce() {
    schemas("register", "used-value", file("1.avsc", record("Used", ID))).done();
    broker.input("a record", "produce", "used").done();

    assertThat(schemas("delete", "used-value", "--permanent").refused()).contains("--force");
    schemas("delete", "used-value", "--permanent", "--force").done();
  }

  @Test
  void versionsAndSubjectsAreDeletedSoftlyOrPermanently() {
    String second = file("2.avsc", record("Gone", ID, NOTE));
    schemas("register", "gone", file("1.avsc", record("Gone", ID)), second).done();

    assertThat(schemas("delete", "gone", "latest").done())
        .containsExactly("soft-deleted gone version 2");
    assertThat(column(schemas("list", "gone", "--deleted", "--json"), "deleted"))
        .containsExactly("false", "true");
    assertThat(schemas("show", "gone", "2").out()).contains("DELETED", "note");
    schemas("delete", "gone", "2", "--permanent").done();
    schemas("delete", "gone").done();
    assertThat(schemas("show", "gone").refused()).contains("soft-deleted");
    assertThat(column(schemas("list", "--prefix", "gone", "--deleted", "--json"), "deleted"))
        .containsExactly("true");
    schemas("delete", "gone", "--permanent").done();
    assertThat(schemas("delete", "gone").refused()).contains("there is no subject gone");
  }

  @Test
  void compatibilityAndModeAreShownSetAndReset() {
    String file = file("1.avsc", record("Set", ID));

    assertThat(schemas("compatibility", "--json").done())
        .containsExactly(json("{'subject':null,'compatibility':'BACKWARD','source':'default'}"));
    assertThat(schemas("compatibility", "set", "--set", "full-transitive").out())
        .containsPattern("set +FULL_TRANSITIVE +this subject");
    assertThat(schemas("compatibility", "set", "--reset").out())
        .containsPattern("set +BACKWARD +default");
    schemas("mode", "set", "--set", "READONLY").done();
    schemas("register", "set", file).refused();
    assertThat(schemas("mode", "set", "--reset").out()).containsPattern("READWRITE +default");
    schemas("register", "set", file).done();
    schemas("mode", "set", "--set", "IMPORT").refused();
    assertThat(schemas("mode", "set", "--set", "IMPORT", "--force").out()).contains("IMPORT");
  }

  @Test
  void subjectsAndSchemasCannotControlTheTerminal() {
    String subject = "a\u202e b/ü?";
    String file = file("s.json", "{'title':'\\u009b2J','type':'string'}");

    String printed =
        schemas("register", subject, file).out()
            + schemas("show", subject).out()
            + schemas("show", subject, "--json").out();

    assertThat(printed).contains("a\\u202e b/ü?", "\\u009b2J").doesNotContain("\u202e", "\u009b");
  }

  private String file(String name, String text) {
    return Fixtures.file(folder, name, text);
  }

  private static CommandResult schemas(String... args) {
    return broker.run(Stream.concat(Stream.of("schemas"), Stream.of(args)).toArray(String[]::new));
  }

  private static List<String> column(CommandResult result, String name) {
    return JsonValue.of(result.done().getFirst()).elements().stream()
        .map(row -> row.at(name).text())
        .toList();
  }
}
