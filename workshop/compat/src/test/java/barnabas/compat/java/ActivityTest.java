package barnabas.compat.java;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.ThreeNodes;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A site's activity by user, on three real nodes with kafka-clients: three applications read it at
/// their own pace while one is slowed, one is reset to yesterday and the controller is killed.
/// Prints the rate that was reached. `-Dactivity.records` sets the records of each of five phases.
@Tag("slow")
class ActivityTest {
  private static final int RECORDS = Integer.getInteger("activity.records", 100_000);
  private static final int OLD_RECORDS = 5_000;
  private static final long HOUR_MS = 3_600_000;

  @Test
  void threeApplicationsLoseNothingAndDoNotDisturbEachOther() throws Exception {
    long nowMs = System.currentTimeMillis();
    try (ThreeNodes nodes = ThreeNodes.start();
        var site = new ActivityWriter(nodes);
        var dashboard = new ActivityReader(nodes, "dashboard", "consumer");
        var warehouse = new ActivityReader(nodes, "warehouse", "classic");
        var fraud = new ActivityReader(nodes, "fraud", "classic")) {
      site.send(OLD_RECORDS, () -> nowMs - 48 * HOUR_MS);
      site.send(OLD_RECORDS, () -> nowMs - 23 * HOUR_MS);
      Stream.of(dashboard, warehouse, fraud).forEach(reader -> reader.await(site.sent()));

      long began = System.nanoTime();
      site.send(RECORDS, System::currentTimeMillis);
      warehouse.slow(true);
      site.send(RECORDS, System::currentTimeMillis);
      fraud.resetTo(nowMs - 24 * HOUR_MS, OLD_RECORDS);
      site.send(RECORDS, System::currentTimeMillis);
      nodes.node(nodes.controller()).kill();
      site.send(2 * RECORDS, System::currentTimeMillis);
      site.awaitAcknowledged();
      dashboard.await(site.sent());
      double seconds = (System.nanoTime() - began) / 1e9;
      fraud.await(site.sent());
      long behind = site.sent() - warehouse.position();
      warehouse.slow(false);
      warehouse.await(site.sent());

      assertThat(behind).as("how far the others were ahead of the warehouse").isPositive();
      for (ActivityReader reader : List.of(dashboard, warehouse, fraud)) {
        assertThat(reader.position()).isEqualTo(site.sent());
        assertThat(reader.revocations()).as("partitions taken from %s", reader).isZero();
        nodes.await("the commits of " + reader, () -> committed(nodes, reader) == site.sent());
      }
      System.out.printf(
          "activity: %,.0f records/s of %d bytes acknowledged and on the dashboard, over %.1f s%n",
          5 * RECORDS / seconds, ActivityWriter.VALUE_BYTES, seconds);
    }
  }

  private static long committed(ThreeNodes nodes, ActivityReader reader)
      throws ExecutionException, InterruptedException {
    var offsets = nodes.admin().listConsumerGroupOffsets(reader.toString());
    return offsets.partitionsToOffsetAndMetadata().get().values().stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }
}
