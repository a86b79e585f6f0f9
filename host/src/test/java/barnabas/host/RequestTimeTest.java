package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.StartRefused;
import barnabas.wire.ApiKey;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the quota on a client's share of a loop's time. It needs a real clock, because simulated
/// time does not advance while a request is handled.
class RequestTimeTest {
  private static final short VERSION = 12;

  /// A tenth of a millisecond in ten seconds, which may be used at once.
  private static final double PERCENT = 0.001;

  @TempDir Path folder;

  @AutoClose("stop")
  private Server server;

  @BeforeEach
  void start() throws StartRefused {
    server = SocketCaller.server(folder, Map.of());
  }

  @Test
  void whoTakesMoreThanItsShareIsHeldBackAndNobodyElse() throws Exception {
    limit("busy");

    assertThat(throttleMs("busy", 1_000)).isBetween(1, 1_000);
    assertThat(throttleMs("calm", 1_000)).isZero();
  }

  /// For how long a client is held back the first time, 0 if it is not in so many requests.
  private int throttleMs(String clientId, int requests) throws IOException {
    try (var caller = new SocketCaller(server, clientId)) {
      int throttleMs = 0;
      for (int i = 0; i < requests && throttleMs == 0; i++) {
        var response = caller.call(ApiKey.METADATA, VERSION, MetadataRequest.DEFAULT);
        throttleMs = ((MetadataResponse) response).throttleTimeMs();
      }
      return throttleMs;
    }
  }

  private void limit(String clientId) throws Exception {
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + SocketCaller.port(server)))) {
      admin
          .alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      new ClientQuotaEntity(Map.of("client-id", clientId)),
                      List.of(new ClientQuotaAlteration.Op("request_percentage", PERCENT)))))
          .all()
          .get();
    }
  }
}
