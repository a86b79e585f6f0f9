package barnabas.compat.shapes;

import barnabas.compat.harness.DynamicConfigs;
import barnabas.compat.harness.JavaCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The program of a [ShapeClient] for Kafka's share consumer, as the only member of a new group.
final class ShareReader {
  private ShareReader() {}

  public static void main(String[] args) throws ExecutionException, InterruptedException {
    var cluster = new JavaCluster(args[0], args[3]);
    String group = cluster.named(args[1]);
    try (Admin admin = cluster.admin()) {
      var configs = Map.of("share.auto.offset.reset", "earliest", "share.isolation.level", args[1]);
      DynamicConfigs.set(admin, new ConfigResource(ConfigResource.Type.GROUP, group), configs)
          .get();
    }
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "group.id", group);
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaShareConsumer<>(settings, bytes, bytes)) {
      consumer.subscribe(List.of(args).subList(3, args.length));
      while (true) {
        consumer.poll(JavaCluster.DEADLINE).forEach(JavaReader::print);
      }
    }
  }
}
