package barnabas.schemas.data;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.security.pki.Authority;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistrySettingsTest {
  @Test
  void aClientFollowsItsRenewedCertificates(@TempDir Path folder) throws Exception {
    Path trusted = Authority.create("CN=old").writeCertificate(folder.resolve("ca.pem"));
    var settings =
        new RegistrySettings(
            Map.of(
                RegistrySettings.URL,
                "https://127.0.0.1",
                "schema.registry.ssl.truststore.type",
                "PEM",
                "schema.registry.ssl.truststore.location",
                trusted.toString()));
    var sockets = settings.client().endpoint().tls();
    var before = sockets.get();

    Authority.create("CN=new").writeCertificate(trusted);

    // The files are read at most once per second.
    var later = CompletableFuture.delayedExecutor(1_100, TimeUnit.MILLISECONDS);
    assertThat(CompletableFuture.supplyAsync(sockets, later).get()).isNotSameAs(before);
  }
}
