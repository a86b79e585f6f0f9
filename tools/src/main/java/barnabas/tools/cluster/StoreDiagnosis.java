package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.text.ToolFailure;
import barnabas.client.NodeAdmin;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.connection.NodeSnapshot;
import barnabas.wire.DescribeNodeResponse.StoreStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The check of `doctor` for tiered storage. Each broker tests the store with its own credentials.
final class StoreDiagnosis {
  private StoreDiagnosis() {}

  static boolean hasStore(BrokerFacts broker) {
    return !broker.configs().getOrDefault(TierConfigs.URL, "").isBlank();
  }

  static List<String> warnings(
      BlockingAdmin admin, ClusterSnapshot cluster, List<BrokerFacts> brokers) {
    List<String> warnings = new ArrayList<>();
    Map<String, List<Integer>> byStore = new LinkedHashMap<>();
    for (BrokerFacts broker : brokers) {
      int id = broker.id();
      try {
        StoreStatus store =
            admin
                .probe(id, NodeSnapshot.of(admin, cluster, id).address(), NodeAdmin::checkStore)
                .store();
        if (store == null) {
          warnings.add(
              "Broker %d %s."
                  .formatted(
                      id,
                      hasStore(broker)
                          ? "can't test its store"
                          : "lacks " + TierConfigs.URL + ", which tiered topics need"));
        } else if (store.fault().isEmpty()) {
          byStore.computeIfAbsent(store.id(), _ -> new ArrayList<>()).add(id);
          store.warnings().stream().filter(each -> !warnings.contains(each)).forEach(warnings::add);
        } else {
          warnings.add("Broker %d can't use its store: %s".formatted(id, store.fault()));
        }
      } catch (ToolFailure failure) {
        warnings.add(
            "The store of broker %d can't be checked: %s".formatted(id, failure.getMessage()));
      }
    }
    if (byStore.size() > 1) {
      warnings.add(
          "The brokers %s have different stores, and can't read each other's uploads. A folder must be one shared mount."
              .formatted(
                  byStore.values().stream()
                      .map(String::valueOf)
                      .collect(Collectors.joining(" and "))));
    }
    return warnings;
  }
}
