package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Rest.avro;
import static barnabas.testkit.schemas.Rest.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PermissionsTest {
  @AutoClose
  private static final Barnabas BROKER =
      Barnabas.builder().tls().acls().user("admin", "a-secret").user("app", "b-secret").start();

  private final Rest anonymous = new Rest(trusting(), BROKER.schemaRegistryUrl(), List.of());
  private final Rest admin = anonymous.as("admin", "a-secret");
  private final Rest app = anonymous.as("app", "b-secret");

  PermissionsTest() throws GeneralSecurityException, IOException {}

  @BeforeEach
  void clear() {
    BROKER.clear();
    BROKER.allow("admin", "ALL", "topic:*");
    BROKER.allow("admin", "ALL", "cluster");
  }

  @Test
  void aRequestNeedsAUserOfTheBroker() {
    assertThat(anonymous.url()).startsWith("https://");
    assertThat(anonymous.get("/subjects").status()).isEqualTo(401);
    assertThat(app.get("/subjects").status()).isEqualTo(200);
    assertThat(anonymous.as("app", "wrong").get("/subjects").status()).isEqualTo(401);
  }

  @Test
  void aSubjectHasThePermissionsOfItsTopic() {
    int id = admin.register("orders-value", avro());
    admin.register("secret-value", Rest.schema("AVRO", "'int'"));
    assertThat(app.get("/schemas/ids/" + id).code()).isEqualTo(40301);

    BROKER.allow("app", "READ", "topic:orders");

    assertThat(app.get("/schemas/ids/" + id).status()).isEqualTo(200);
    assertThat(app.get("/subjects").body()).isEqualTo("[\"orders-value\"]");
    assertThat(app.get("/schemas").ok()).hasSize(1);
    assertThat(app.get("/schemas/ids/2").body()).contains("40301").doesNotContain("secret");
    assertThat(app.get("/subjects/secret-value/versions/1").code()).isEqualTo(40301);
    assertThat(app.get("/subjects/missing-value/versions/1").code()).isEqualTo(40301);
    assertThat(app.offer("orders-key", avro()).message()).contains("WRITE", "orders");
    assertThat(app.delete("/subjects/orders-value").code()).isEqualTo(40301);
    assertThat(app.put("/config/orders-value", "{'compatibility':'NONE'}").code()).isEqualTo(40301);

    BROKER.allow("app", "WRITE", "topic:orders");

    assertThat(app.register("orders-key", avro())).isEqualTo(id);
  }

  @Test
  void settingsOfAContextAndImportsNeedThePermissionOnTheCluster() {
    BROKER.allow("app", "ALL", "topic:orders");

    assertThat(app.put("/mode/orders-value", "{'mode':'READONLY'}").status()).isEqualTo(200);
    assertThat(app.put("/mode/orders-value", "{'mode':'IMPORT'}").code()).isEqualTo(40301);
    assertThat(app.put("/config", "{'compatibility':'NONE'}").code()).isEqualTo(40301);
    assertThat(app.get("/config").status()).isEqualTo(200);
  }

  @Test
  void anAliasOrAReferenceDoesNotOpenAnotherSubject() {
    admin.register("secret", Rest.schema("AVRO", "{'type':'fixed','name':'S','size':1}"));
    BROKER.allow("app", "ALL", "topic:orders");
    ObjectNode referring = avro("{'name':'s','type':'S'}");
    referring.putArray("references").add(json("{'name':'S','subject':'secret','version':1}"));

    assertThat(app.put("/config/orders-key", "{'alias':'secret'}").code()).isEqualTo(40301);
    admin.put("/config/orders-key", "{'alias':'secret'}").ok();

    assertThat(app.get("/subjects/orders-key/versions/1").code()).isEqualTo(40301);
    assertThat(app.offer("orders-value", referring).code()).isEqualTo(40301);

    admin.register("orders-value", referring);

    assertThat(app.get("/subjects/secret/versions/1").status()).isEqualTo(200);
    assertThat(app.get("/subjects/secret/versions/latest").code()).isEqualTo(40301);
  }

  @Test
  void aSubjectThatIsNoTopicNameHasUnderscoresInItsAcl() {
    admin.register("common%2Fmoney.proto", avro());

    BROKER.allow("app", "DESCRIBE", "topic:common_money.proto");

    assertThat(app.get("/subjects").body()).isEqualTo("[\"common/money.proto\"]");
  }

  @Test
  void otherContextsAliasesAndIdsShowNoForbiddenSubject() {
    admin.register(":.eu:secret-value", avro());
    admin.register(":.eu:orders-value", avro());
    admin.put("/config/secret-key", "{'alias':':.eu:orders-value'}").ok();

    BROKER.allow("app", "READ", "topic:orders");

    assertThat(app.get("/subjects/orders-value/versions/1").status()).isEqualTo(200);
    assertThat(app.get("/subjects/secret-value/versions/1").code()).isEqualTo(40301);
    assertThat(app.post("/subjects/secret-value", avro()).code()).isEqualTo(40301);
    assertThat(app.get("/schemas?aliases=true").body()).contains("orders").doesNotContain("secret");
    assertThat(app.get("/schemas/ids/1?subject=:.eu:secret-value").ok().has("version")).isFalse();
    assertThat(anonymous.get("/v1/metadata/id").status()).isEqualTo(401);
  }

  @Test
  void clearingAModeNeedsThePermissionOnItsSubject() {
    admin.put("/mode/secret", "{'mode':'READONLY'}").ok();

    BROKER.allow("app", "ALL", "cluster");

    assertThat(app.delete("/mode?recursive=true").body())
        .contains("40301")
        .doesNotContain("secret");
    assertThat(app.put("/mode/secret", "{'mode':null}").code()).isEqualTo(40301);
  }

  private static HttpClient trusting() throws GeneralSecurityException, IOException {
    String pem = String.valueOf(BROKER.clientProperties().get("ssl.truststore.certificates"));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry(
        "authority",
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8))));
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(tls).build();
  }
}
