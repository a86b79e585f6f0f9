package barnabas.compat.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/// Changes dynamic configs with Kafka's admin client.
public final class DynamicConfigs {
  public static KafkaFuture<Void> set(
      Admin admin, ConfigResource resource, Map<String, String> configs) {
    List<AlterConfigOp> changes = new ArrayList<>();
    configs.forEach(
        (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), OpType.SET)));
    return admin.incrementalAlterConfigs(Map.of(resource, changes)).all();
  }

  private DynamicConfigs() {}
}
