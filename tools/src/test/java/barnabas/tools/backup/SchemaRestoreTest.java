package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.CommandResult;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The schema ids in restored and imported records.
@Tag("slow")
class SchemaRestoreTest extends BackupFixture {
  @Override
  Map<String, String> settings() {
    return Map.of("schema.registry.listener", "127.0.0.1:0");
  }

  @Test
  void anIdThatNamesAnotherSchemaIsRefusedBeforeAnythingIsWritten() throws IOException {
    produce(source, "payments", "id");
    produce(target, "weather", "celsius");
    backup("").done();

    assertThat(
            List.of(
                restore(" --topics payments"),
                restore(" --topics payments --dry-run"),
                restore(""),
                importOnce(" --topics payments"),
                importOnce("")))
        .allSatisfy(SchemaRestoreTest::assertConflict);
    assertThat(target.run("topics list").out()).doesNotContain("payments");
    assertThat(restore(" --exclude _schemas").err()).contains("may name another schema");
  }

  @Test
  void anIdOfAnotherTopicsSubjectIsFoundInTheRecords() throws IOException {
    produce(source, "payments", "id");
    source.produce("restored", "a:\0\0\0\0\1\2");
    source.produce("imported", "a:\0\0\0\0\1\2");
    produce(target, "weather", "celsius");
    backup("").done();

    assertConflict(restore(" --topics restored"));
    assertConflict(importOnce(" --topics imported"));
  }

  @Test
  void aBackupOfOneTopicAddsOnlyItsSchemasToAnotherRegistry() throws IOException {
    produce(source, "other", "other");
    produce(source, "payments", "id");
    source.run("schemas compatibility payments-value --set FULL").done();
    produce(target, "weather", "celsius");

    assertThat(backup(" --topics payments").out()).contains(": 1 topic");
    restore("").done();

    assertThat(target.run("consume payments weather --decode").done())
        .containsExactlyInAnyOrder("{\"id\":17}", "{\"celsius\":17}");
    assertThat(target.run("schemas compatibility payments-value").out()).contains("FULL");
    produce(target, "later", "later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/config/payments-value", "/mode/payments-value"})
  void aMergeThatFailedAtASettingIsCompletedByTheNextRun(String path) throws IOException {
    produce(source, "payments", "id");
    source.run("schemas compatibility payments-value --set FULL").done();
    source.run("schemas mode payments-value --set READONLY").done();
    HttpServer proxy = proxyThatRefusesPut(path);
    try {
      String url = "http://127.0.0.1:" + proxy.getAddress().getPort();
      assertThat(importOnce(" --topics payments --schema-registry " + url).refused())
          .contains("same command continues");
    } finally {
      proxy.stop(0);
    }

    importOnce(" --topics payments").done();

    assertThat(target.run("schemas compatibility payments-value").out()).contains("FULL");
    assertThat(target.run("schemas mode payments-value").out()).contains("READONLY");
    assertThat(target.run("schemas mode").out()).contains("READWRITE");
  }

  private HttpServer proxyThatRefusesPut(String path) throws IOException {
    URI registry = URI.create(target.schemaRegistryUrl());
    HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String method = exchange.getRequestMethod();
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("Connection", "close");
            if (method.equals("PUT") && exchange.getRequestURI().getPath().equals(path)) {
              exchange.sendResponseHeaders(422, -1);
              return;
            }
            var request =
                (HttpURLConnection)
                    registry.resolve(exchange.getRequestURI()).toURL().openConnection();
            request.setRequestMethod(method);
            request.setRequestProperty("Content-Type", "application/json");
            if (body.length > 0) {
              request.setDoOutput(true);
              request.getOutputStream().write(body);
            }
            int status = request.getResponseCode();
            exchange.sendResponseHeaders(status, 0);
            try (var response =
                status < 400 ? request.getInputStream() : request.getErrorStream()) {
              response.transferTo(exchange.getResponseBody());
            }
          }
        });
    proxy.start();
    return proxy;
  }

  @Test
  void newSubjectsKeepTheirModesAndTheLevelThatTheyInherited() throws IOException {
    produce(source, "other", "other");
    produce(source, "payments", "id");
    source.run("schemas compatibility --set FULL").done();
    source.run("schemas mode payments-value --set READONLY").done();
    produce(target, "weather", "celsius");
    backup("").done();

    restore(" --topics payments").done();

    assertThat(target.run("schemas compatibility payments-value").out()).contains("FULL");
    assertThat(target.run("schemas mode payments-value").out()).contains("READONLY");
    assertThat(target.run("schemas compatibility weather-value").out()).contains("BACKWARD");
  }

  @Test
  void anInterruptedMergeIsFinishedWithTheDefaultLevelOfItsSource() throws IOException {
    produce(source, "payments", "id");
    backup("").done();
    produce(target, "payments", "id");
    target.run("topics delete payments").done();
    target.run("schemas compatibility --set NONE").done();
    target.run("schemas mode --set IMPORT --force").done();

    restore(" --topics payments").done();

    assertThat(target.run("schemas mode").out()).contains("READWRITE");
    assertThat(target.run("schemas compatibility payments-value").out()).contains("BACKWARD");
  }

  @Test
  void theIdOfAPermanentlyDeletedSchemaIsNotGivenOutAgain() throws IOException {
    backUpARecordWhoseSchemaIsDeleted();

    restore(" --topics payments").done();
    produce(target, "weather", "celsius");

    assertThat(target.run("consume payments --decode").out()).doesNotContain("celsius");
    assertThat(target.run("schemas list").out()).doesNotContain("reserved");
  }

  @Test
  void theIdOfAPermanentlyDeletedSchemaMustNotNameAnother() throws IOException {
    backUpARecordWhoseSchemaIsDeleted();
    produce(target, "weather", "celsius");

    assertThat(
            List.of(restore(" --topics payments --prefix old-"), importOnce(" --topics payments")))
        .allSatisfy(
            result -> assertThat(result.err()).contains("id 1 of a deleted schema is taken"));
  }

  @Test
  void aSchemaThatOnlyTheSourceHasDeletedIsNoConflict() throws IOException {
    backUpARecordWhoseSchemaIsDeleted();
    produce(target, "copies", "id");

    restore(" --topics payments --prefix old-").done();
    importOnce(" --topics payments").done();

    assertThat(target.run("consume old-payments --decode").done()).containsExactly("{\"id\":17}");
  }

  @Test
  void anImportedExportKeepsTheIdsOfDeletedSchemasUnused() throws IOException {
    produce(source, "other", "other");
    backUpARecordWhoseSchemaIsDeleted();
    Path export = folder.resolve("export.json");
    source.run("schemas export " + export).done();

    target.run("schemas import " + export).done();
    produce(target, "weather", "celsius");

    restore(" --topics payments").done();
    assertThat(target.run("consume payments --decode").out()).doesNotContain("celsius");
    assertThat(target.run("schemas list").out()).doesNotContain("reserved");
  }

  @Test
  void anImportOfSchemasRefusesAnIdThatWasDeletedHere() throws IOException {
    backUpARecordWhoseSchemaIsDeleted();
    produce(source, "other", "other");
    produce(target, "weather", "celsius");

    assertThat(source.run("schemas import --dry-run " + target.schemaRegistryUrl()).err())
        .contains("may have used 1 id before");
    assertThat(source.run("schemas import " + target.schemaRegistryUrl()).refused())
        .contains("may have used 1 id before", "--force");
  }

  @Test
  void anImportInPartsBringsEachPartsSchemas() throws IOException {
    produce(source, "other", "other");
    produce(source, "payments", "id");

    importAndFinish(" --topics payments");
    assertThat(target.run("consume payments --decode").done()).containsExactly("{\"id\":17}");
    importAndFinish("");

    assertThat(target.run("consume other --decode").done()).containsExactly("{\"other\":17}");
    target.run("import --verify --from " + source.address).done();
  }

  @Test
  void aTopicOfAStoredBackupBringsTheSchemasThatItsOwnRefersTo() throws IOException {
    Path password = Files.writeString(folder.resolve("password"), "stored");

    target
        .run("restore src/test/resources/backups/0.3 --topics payments --password-file " + password)
        .done();

    assertThat(target.run("consume payments --decode").done())
        .containsExactly("{\"id\":17,\"in\":\"EUR\"}");
  }

  @Test
  void aMissingSchemaFailsTheVerification() throws IOException {
    produce(source, "payments", "id");
    produce(target, "own", "id");
    importOnce("").done();
    produce(source, "later", "later");
    source.run("topics delete later").done();

    CommandResult result = target.run("import --verify --from " + source.address);

    assertThat(result.code()).isOne();
    assertThat(result.out()).contains("later-value version 1: the schema is missing here");
  }

  @Test
  void aBackupWithoutSchemasIsRefusedByAnotherRegistry() throws IOException {
    produce(source, "payments", "id");
    produce(target, "weather", "celsius");
    backup(" --exclude _schemas").done();

    assertThat(restore(" --topics payments").refused()).contains("--exclude _schemas");
    restore(" --topics payments --exclude _schemas").done();
  }

  private void backUpARecordWhoseSchemaIsDeleted() throws IOException {
    produce(source, "payments", "id");
    source.run("schemas delete payments-value").done();
    source.run("schemas delete payments-value --permanent --force").done();
    backup("").done();
  }

  private static void assertConflict(CommandResult result) {
    assertThat(result.code()).isOne();
    assertThat(result.err())
        .contains("id 1 of payments-value version 1 is taken by another schema");
  }

  private void produce(TestCluster cluster, String topic, String field) throws IOException {
    String schema =
        "{'type':'record','name':'R','fields':[{'name':'%s','type':'int'}]}".formatted(field);
    Path file = Files.writeString(folder.resolve(topic + ".avsc"), schema.replace("'", "\""));
    cluster.input("{\"" + field + "\":17}", "produce " + topic + " --value-schema " + file).done();
  }
}
