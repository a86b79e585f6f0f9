package barnabas.sql.quota;

import barnabas.client.QuotaAdmin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The cluster's quotas of users, with Kafka's precedence. A SQL client has no client id, so only
/// quotas for all of a user's client ids apply. Immutable.
final class QuotaSettings {
  static final QuotaSettings NONE = new QuotaSettings(List.of());

  private final Map<Entity, Map<String, Double>> values = new HashMap<>();

  /// A user, alone or with the default client id.
  ///
  /// @param user null for the default user
  private record Entity(@Nullable String user, boolean defaultClient) {}

  QuotaSettings(List<QuotaAdmin.Quotas> all) {
    for (QuotaAdmin.Quotas each : all) {
      SortedMap<String, @Nullable String> entity = each.entity();
      if (entity.containsKey("user") && entity.get("client-id") == null) {
        values.put(new Entity(entity.get("user"), entity.containsKey("client-id")), each.values());
      }
    }
  }

  /// Bytes or nanoseconds per second; infinite without a quota.
  double rate(String user, Quota quota) {
    if (values.isEmpty()) {
      return Double.POSITIVE_INFINITY;
    }
    for (Entity entity :
        List.of(
            new Entity(user, true),
            new Entity(user, false),
            new Entity(null, true),
            new Entity(null, false))) {
      if (values.getOrDefault(entity, Map.of()).get(quota.key()) instanceof Double value) {
        return quota.unitsPerSecond(value);
      }
    }
    return Double.POSITIVE_INFINITY;
  }
}
