package barnabas.compat.flink;

import static barnabas.compat.harness.JavaCluster.text;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import java.util.ArrayList;
import java.util.Map;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.execution.JobClient;

/// Tests Flink's Kafka sink without transactions.
record FlinkWriting(ClusterView cluster, FlinkJobs jobs) {

  private static final long NOON = 1_750_000_000_000L / 86_400_000 * 86_400_000 + 43_200_000;
  private static final int COUNT = 2_000;

  void atLeastOnce() throws Exception {
    writes("at-least-once", DeliveryGuarantee.AT_LEAST_ONCE);
  }

  void withoutGuarantee() throws Exception {
    writes("no-guarantee", DeliveryGuarantee.NONE);
  }

  /// A bounded copy; each record has its text as key and value, a header, and the timestamp of its
  /// original.
  private void writes(String name, DeliveryGuarantee guarantee) throws Exception {
    String output = cluster.topics().topic(name + "-copy", 3);

    copy(name, output, guarantee).getJobExecutionResult().get();

    var texts = new ArrayList<String>();
    for (var record : cluster.contents(output)) {
      String text = text(record.value());
      texts.add(text);
      equal(text(record.key()), text);
      equal(record.timestamp(), NOON + Integer.parseInt(text.substring(5)) * 1_000L);
      equal(text(record.headers().lastHeader("by").value()), "flink");
    }
    texts.sort(null);
    equal(texts, FlinkJobs.texts(0, COUNT));
  }

  private JobClient copy(String name, String output, DeliveryGuarantee guarantee) throws Exception {
    String input = cluster.topics().topic(name, 1);
    jobs.produce(input, 1, NOON, FlinkJobs.texts(0, COUNT));
    var texts =
        FlinkJobs.stream(
            jobs.source(name).setTopics(input).setBounded(OffsetsInitializer.latest()), Map.of());

    texts.sinkTo(jobs.sink(output, guarantee));
    return texts.getExecutionEnvironment().executeAsync();
  }
}
