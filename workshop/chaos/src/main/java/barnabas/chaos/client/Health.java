package barnabas.chaos.client;

import barnabas.chaos.process.Machines;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.ScenarioContext;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Checks a cluster's health with the standard Java clients, as an operator would. Owned by the
/// running test scenario.
public record Health(ScenarioContext context, Admin admin, Machines machines) {
  public static final String TOPIC = "probe";
  private static final int TIMEOUT_MS = 90_000;
  private static final int PAUSE_MS = 500;

  /// A single good response may come from a node that has not noticed the last fault yet.
  private static final int GOOD_POLLS = 2;

  /// Creates the topic for [#requireWritable], with a partition for each node to lead.
  public void createProbe() throws InterruptedException {
    var topic = new NewTopic(TOPIC, machines.all().size(), context.replicas());
    FinalStateReader.got(admin.createTopics(List.of(topic)).all());
  }

  /// Writes to each partition with acks=all, while a fault lasts that the cluster has to mask.
  public void requireWritable(String fault) throws InterruptedException {
    Map<String, Object> settings =
        new HashMap<>(AdminWorkload.settings(context.bootstrap(), TOPIC));
    settings.put("delivery.timeout.ms", TIMEOUT_MS);
    // Else a paused node holds a new connection up for 10 s.
    settings.put("socket.connection.setup.timeout.ms", 1_000);
    long begunNanos = System.nanoTime();
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int partition = 0; partition < machines.all().size(); partition++) {
        sent.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[1])));
      }
      for (Future<RecordMetadata> each : sent) {
        each.get();
      }
    } catch (ExecutionException e) {
      throw new Violation("the other nodes stay available", fault + ": " + e.getCause());
    }
    long ms = (System.nanoTime() - begunNanos) / 1_000_000;
    context.witness().logFault("each partition accepted a record after " + ms + " ms");
    context.figures().time("until a new producer has written to each partition, " + fault, ms);
  }

  /// The finalized `barnabas.version`; 0 if there is none.
  public int featureLevel() throws InterruptedException {
    var range =
        FinalStateReader.got(admin.describeFeatures().featureMetadata())
            .finalizedFeatures()
            .get("barnabas.version");
    return range == null ? 0 : range.maxVersionLevel();
  }

  public QuorumInfo quorum() throws InterruptedException {
    return FinalStateReader.got(admin.describeMetadataQuorum().quorumInfo());
  }

  /// Internal ones included.
  public Collection<TopicDescription> topics() throws InterruptedException, ExecutionException {
    Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    return admin.describeTopics(names).allTopicNames().get().values();
  }

  /// Waits until no broker is fenced, all replicas are in sync and all voters have caught up.
  public void awaitWhole() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT_MS * 1_000_000L;
    for (int good = 0; good < GOOD_POLLS; ) {
      Pause.ms(PAUSE_MS);
      for (Machines.Machine machine : machines.all()) {
        machine.process().requireAlive();
      }
      List<String> flaws = flaws();
      good = flaws.isEmpty() ? good + 1 : 0;
      if (good == 0 && System.nanoTime() > deadline) {
        throw new Violation("a cluster recovers by itself", String.join("; ", flaws));
      }
    }
    context.witness().logFault("the cluster is healthy");
  }

  private List<String> flaws() throws InterruptedException {
    List<String> flaws = new ArrayList<>();
    try {
      long committed = admin.describeMetadataQuorum().quorumInfo().get().highWatermark();
      var brokers = admin.describeCluster().nodes().get();
      if (brokers.size() < machines.all().size()) {
        flaws.add("the only brokers are " + brokers);
      }
      for (TopicDescription topic : topics()) {
        topic.partitions().stream()
            .filter(
                partition ->
                    partition.isr().size()
                        < Math.max(context.replicas(), partition.replicas().size()))
            .forEach(partition -> flaws.add(topic.name() + " " + partition));
      }
      admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
          .filter(voter -> voter.logEndOffset() < committed)
          .forEach(voter -> flaws.add("a voter lags: " + committed + ": " + voter));
    } catch (ExecutionException refused) {
      flaws.add(String.valueOf(refused.getCause()));
    }
    return flaws;
  }
}
