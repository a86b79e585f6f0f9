package barnabas.host.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.BlockingTransaction;
import barnabas.broker.measure.BlockingTransaction.Hold;
import barnabas.broker.measure.BlockingTransaction.Start;
import barnabas.broker.measure.ClusterMetrics;
import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.TransactionReport;
import barnabas.coordinator.GroupSnapshot;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.transaction.TransactionSnapshot.Open;
import barnabas.host.os.HostMeter;
import barnabas.wire.Uuid;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The metrics that exist only while something is wrong.
class MetricsPageTest {
  private final List<BlockingTransaction> blocking = new ArrayList<>();
  private final List<GroupSnapshot> groups = new ArrayList<>();

  @Test
  void allBlockingTransactionsAreCountedAndTheOldestAreNamed() {
    for (int n = 0; n < 100; n++) {
      Open holder = n == 99 ? null : new Open("t\n" + n, n, "Ongoing", 0, 60_000);
      blocking.add(
          new BlockingTransaction(
              holder, List.of(new Hold(n, new Start("flights", 0, n), 5, 40_000 - n))));
    }

    var ages = gauge("barnabas_transaction_blocking_seconds");

    assertThat(ages).hasSize(20);
    assertThat((Object) ages.getFirst().getLabels())
        .isEqualTo(Labels.of("transactional_id", "t?0", "producer_id", "0"));
    assertThat(ages.getFirst().getValue()).isEqualTo(40);
    assertThat(gauge("barnabas_transaction_blocked_records").getFirst().getValue()).isEqualTo(5);
    assertThat(gauge("barnabas_transactions_blocking").getFirst().getValue()).isEqualTo(100);
    assertThat(gauge("barnabas_transactions_hanging").getFirst().getValue()).isEqualTo(1);
  }

  @Test
  void allAbandonedGroupsAreCountedAndOnlySomeAreNamed() {
    for (int n = 0; n < 5_010; n++) {
      groups.add(new GroupSnapshot("old" + n, "Empty", 0, 0, List.of()));
    }
    groups.add(new GroupSnapshot("live", "Stable", 3, 1, List.of()));

    var members = gauge("barnabas_group_members").stream().map(each -> each.getValue());

    assertThat(members).hasSize(5_001).contains(3.0);
    assertThat(gauge("barnabas_groups")).anyMatch(each -> each.getValue() == 5_010);
  }

  @Test
  void queuesWithWorkersGetTheLimitedSeriesFirst() {
    var position = new GroupSnapshot.Position("jobs", Uuid.ZERO, 0, 0, ShareProgress.DEFAULT);
    for (int n = 0; n <= 2_010; n++) {
      groups.add(new GroupSnapshot("q" + n, "Stable", n / 2_010, 0, List.of(position)));
    }

    assertThat(gauge("barnabas_queue_records"))
        .hasSize(5 * 2_000)
        .anyMatch(each -> each.getLabels().get("group").equals("q2010"));
    assertThat(gauge("barnabas_queues_left_out").getFirst().getValue()).isEqualTo(11);
  }

  private List<GaugeDataPointSnapshot> gauge(String name) {
    var lag = new LagReport(groups, Map.of(), 0, 0, 0, 0);
    var transactions =
        new TransactionReport(TransactionReport.NONE.coordinated(), blocking, 40_000);
    return MetricsPage.of(
            new NodeMetrics(1, false, 0, ClusterMetrics.NONE, List.of(), lag, transactions),
            new HostMeter(),
            new ClientMetrics())
        .stream()
        .filter(each -> each.getMetadata().getName().equals(name))
        .flatMap(each -> ((GaugeSnapshot) each).getDataPoints().stream())
        .toList();
  }
}
