package barnabas.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Measures 10,000 partitions with a replica on every node: creation, idle cost, fail-overs and
/// restarts. The topics are not deleted, so this benchmark runs last.
///
/// A partition counts as served once it has acknowledged a record from Kafka's Java producer. A
/// node counts as restarted once it is in every ISR.
final class ManyPartitionsRow implements ClusterRow {
  private static final List<String> TOPICS =
      IntStream.range(0, 100).mapToObj(number -> "many-" + number).toList();
  private static final int PARTITIONS_EACH = 100;
  private static final int RECORD_BYTES = 100;

  /// With the default, a batch for each partition would not fit into the producer's buffer.
  private static final int BATCH_BYTES = 1 << 10;

  /// By default, two minutes for the checkpoint of what was written, and one to measure.
  private static final int REST_TIMES_AS_LONG = 24;

  private static final int IDLE_TIMES_AS_LONG = 12;

  @Override
  public String name() {
    return "10,000 replicated partitions";
  }

  @Override
  public Map<String, Double> measure(Cluster cluster, Options options, int round)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, Object> settings = cluster.clientSettings();
    settings.put("batch.size", BATCH_BYTES);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      var life = new Phases(cluster, options, producer, new LinkedHashMap<>());
      life.create();
      life.rest();
      life.killInTurn();
      life.stop(1 + cluster.controller() % Cluster.NODES);
      return life.figures();
    }
  }

  /// The phases of the benchmark, each of which adds its results.
  private record Phases(
      Cluster cluster,
      Options options,
      Producer<byte[], byte[]> producer,
      Map<String, Double> figures) {

    void create() throws InterruptedException, ExecutionException {
      List<NewTopic> topics = new ArrayList<>();
      List<TopicPartition> partitions = new ArrayList<>();
      for (String topic : TOPICS) {
        topics.add(new NewTopic(topic, PARTITIONS_EACH, (short) Cluster.NODES));
        for (int index = 0; index < PARTITIONS_EACH; index++) {
          partitions.add(new TopicPartition(topic, index));
        }
      }
      double cpuBefore = cpuSeconds();
      long began = System.nanoTime();
      // Apache Kafka refuses a request that makes more than 10,000 metadata records.
      cluster.admin().createTopics(topics.subList(0, topics.size() / 2)).all().get();
      cluster.admin().createTopics(topics.subList(topics.size() / 2, topics.size())).all().get();
      learnTopics();
      write(partitions);
      figures.put("creation until all are served, s", secondsSince(began));
      figures.put("creation, CPU s of all nodes", cpuSeconds() - cpuBefore);
    }

    void rest() throws IOException, InterruptedException {
      MeasurementContext.pause(options.warmSeconds() * REST_TIMES_AS_LONG);
      double cpuBefore = cpuSeconds();
      long began = System.nanoTime();
      MeasurementContext.pause(options.seconds() * IDLE_TIMES_AS_LONG);
      double cores = (cpuSeconds() - cpuBefore) / secondsSince(began);
      figures.put("idle node, % of a core", 100 * cores / Cluster.NODES);
      for (BrokerProcess process : cluster.processes()) {
        figures.merge("largest node, resident MiB", process.residentMiB(), Math::max);
      }
    }

    /// Kills another broker and the controller in turn.
    void killInTurn() throws IOException, InterruptedException, ExecutionException {
      List<Double> seconds = new ArrayList<>();
      for (int kill = 0; kill < options.kills(); kill++) {
        int controller = cluster.controller();
        seconds.add(kill(kill % 2 == 0 ? 1 + controller % Cluster.NODES : controller));
        restart("restart after SIGKILL, slowest, s");
      }
      Collections.sort(seconds);
      figures.put("SIGKILL until all are served, fastest, s", seconds.getFirst());
      figures.put("SIGKILL until all are served, median, s", Results.median(seconds));
      figures.put("SIGKILL until all are served, slowest, s", seconds.getLast());
    }

    /// The partitions that lose their leader have just been written to.
    ///
    /// @return the seconds until all of them are served again
    private double kill(int id) throws InterruptedException, ExecutionException {
      List<TopicPartition> led = ledBy(id);
      write(led);
      MeasurementContext.pause(options.warmSeconds());
      long began = System.nanoTime();
      cluster.kill(id);
      write(led);
      return secondsSince(began);
    }

    void stop(int id) throws IOException, InterruptedException {
      figures.put("SIGTERM until the end, s", cluster.processes().get(id - 1).stop());
      restart("restart after SIGTERM, s");
    }

    private void restart(String figure) throws IOException, InterruptedException {
      long began = System.nanoTime();
      cluster.bringInSync();
      figures.merge(figure, secondsSince(began), Math::max);
      cluster.makeWhole();
    }

    /// All at once: the producer backs off between two requests for metadata.
    private void learnTopics() {
      try (var threads = Executors.newCachedThreadPool()) {
        TOPICS.forEach(topic -> threads.execute(() -> producer.partitionsFor(topic)));
      }
    }

    private List<TopicPartition> ledBy(int id) throws InterruptedException, ExecutionException {
      List<TopicPartition> led = new ArrayList<>();
      for (TopicDescription topic :
          cluster.admin().describeTopics(TOPICS).allTopicNames().get().values()) {
        topic.partitions().stream()
            .filter(each -> each.leader() != null && each.leader().id() == id)
            .forEach(each -> led.add(new TopicPartition(topic.name(), each.partition())));
      }
      return led;
    }

    private void write(List<TopicPartition> partitions)
        throws InterruptedException, ExecutionException {
      byte[] value = new byte[RECORD_BYTES];
      List<Future<?>> sent = new ArrayList<>();
      for (TopicPartition each : partitions) {
        sent.add(producer.send(new ProducerRecord<>(each.topic(), each.partition(), null, value)));
      }
      for (Future<?> each : sent) {
        each.get();
      }
    }

    private double cpuSeconds() {
      return cluster.processes().stream().mapToDouble(BrokerProcess::cpuSeconds).sum();
    }

    private static double secondsSince(long nanos) {
      return (System.nanoTime() - nanos) / 1e9;
    }
  }
}
