package barnabas.broker.api;

import barnabas.metadata.AlterConfigs.Deed;
import barnabas.metadata.AlterConfigs.Operation;
import barnabas.metadata.Configs;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Kafka reads a key or trust store again when its location is set to what it already is (KIP-226).
/// This broker follows its files anyway, so such an operation succeeds and stores nothing.
final class StoreReloads {
  private static final Pattern KEY =
      Pattern.compile("listener\\.name\\..+\\.(ssl\\.(?:key|trust)store\\.(?:location|type))");

  private StoreReloads() {}

  /// The operations on a broker that are more than a reload. Only this broker's files are known.
  static List<Operation> without(Configs own, String broker, List<Operation> operations) {
    return broker.equals(Integer.toString(own.nodeId()))
        ? operations.stream().filter(each -> !isReload(own.fixed(), each)).toList()
        : operations;
  }

  private static boolean isReload(Map<String, String> settings, Operation operation) {
    String key = operation.key().toLowerCase(Locale.ROOT);
    String value = operation.value();
    Matcher parts = KEY.matcher(key);
    if (operation.deed() != Deed.SET || value == null || !parts.matches()) {
      return false;
    }
    String inForce = settings.getOrDefault(key, settings.getOrDefault(parts.group(1), ""));
    // A store's type has no effect: it is recognized by its content.
    return key.endsWith(".type") || value.strip().equals(inForce.strip());
  }
}
