package barnabas.client;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.AcquiredRecord.AcknowledgeType;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ResponseMessage;
import barnabas.world.Network;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Checks the renewal of a record's lock by a share consumer (KIP-1222), also at a broker that is
/// too old to support renewals.
final class ShareRenewalTest {
  private final SimWorld world = new SimWorld(1);
  private final RealBroker broker = new RealBroker(world, new Network.Address("proxy", 9092));
  private final FaultProxy proxy = new FaultProxy(world.node("proxy"), RealBroker.ADDRESS);
  private final SimNode node = world.node("worker");
  private final ShareConsumer consumer =
      new ShareConsumer(
          node.loop("l"),
          Connector.plain(node.network()),
          node.randomness(),
          ShareConsumerSettings.of(Map.of("bootstrap.servers", "proxy:9092", "group.id", "g")));

  @Test
  void aRenewedRecordCanBeAccepted() {
    AcquiredRecord record = acquire();

    assertThat(acknowledge(record, AcknowledgeType.RENEW).failure).isNull();
    assertThat(acknowledge(record, AcknowledgeType.ACCEPT).failure).isNull();
  }

  @Test
  void aRenewalFailsAtAnOldBrokerButTheSessionContinues() {
    proxy.always(ApiKey.API_VERSIONS, new FaultProxy.Action.Change(ShareRenewalTest::noRenewals));
    AcquiredRecord record = acquire();

    assertThat(acknowledge(record, AcknowledgeType.RENEW).failure)
        .startsWith("UNSUPPORTED_VERSION");
    assertThat(acknowledge(record, AcknowledgeType.ACCEPT).failure).isNull();
  }

  private AcquiredRecord acquire() {
    broker.write(0, 1);
    node.loop("l").post(() -> consumer.subscribe(List.of("t")));
    // A new share group starts at the offset where the log ends at the group's first poll.
    poll();
    broker.write(1, 2);
    return poll().getFirst();
  }

  private List<AcquiredRecord> poll() {
    Answer<List<AcquiredRecord>> answer =
        Clients.call(node, consumer, (one, reply) -> one.poll(20_000, 1, reply));
    return answer.requireValue();
  }

  private Answer<Boolean> acknowledge(AcquiredRecord record, AcknowledgeType verdict) {
    return Clients.call(node, consumer, (one, reply) -> one.acknowledge(record, verdict, reply));
  }

  private static ResponseMessage noRenewals(ResponseMessage response) {
    var versions = (ApiVersionsResponse) response;
    return versions.withApiKeys(
        versions.apiKeys().stream()
            .map(
                each ->
                    each.apiKey() == ApiKey.SHARE_ACKNOWLEDGE.id()
                        ? each.withMaxVersion((short) 1)
                        : each)
            .toList());
  }
}
