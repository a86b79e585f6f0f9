package barnabas.sql.failover;

import barnabas.sql.type.Packed;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The value of a record in [ServerGroup#TOPIC] (docs/format/sql.md).
///
/// @param epoch the highest that the server has claimed; 0 if it has never been the leader
/// @param preferred whether `sql.node` names the server's broker
/// @param sequence of the newest catalogue that the server has acted on
/// @param statuses of the queries that the server runs, by id
/// @param stopping whether this is the last heartbeat before a clean stop
record ServerHeartbeat(
    long epoch,
    boolean preferred,
    long sequence,
    Map<String, Peers.Status> statuses,
    boolean stopping) {

  /// Keeps a heartbeat with many failed queries small.
  private static final int ERROR_LENGTH_MAX = 2_000;

  /// Ignores values that a later release may append.
  static ServerHeartbeat of(byte[] packed) {
    @Nullable Object[] values = Packed.values(packed);
    Map<String, Peers.Status> statuses = new TreeMap<>();
    for (Object status : Packed.at(values, 3, List.class)) {
      List<?> fields = (List<?>) status;
      statuses.put(
          (String) fields.get(0), new Peers.Status((String) fields.get(1), (String) fields.get(2)));
    }
    return new ServerHeartbeat(
        Packed.at(values, 0, Long.class),
        Packed.at(values, 1, Boolean.class),
        Packed.at(values, 2, Long.class),
        statuses,
        values.length > 4 && Packed.at(values, 4, Boolean.class));
  }

  byte[] bytes() {
    return Packed.of(
        epoch,
        preferred,
        sequence,
        statuses.entrySet().stream()
            .map(it -> List.of(it.getKey(), it.getValue().state(), shortened(it.getValue())))
            .toList(),
        stopping);
  }

  private static String shortened(Peers.Status status) {
    String error = status.error();
    return error.length() <= ERROR_LENGTH_MAX ? error : error.substring(0, ERROR_LENGTH_MAX) + "…";
  }
}
