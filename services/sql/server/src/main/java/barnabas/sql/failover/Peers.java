package barnabas.sql.failover;

import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One SQL server's view of the cluster's other SQL servers. All of them answer statements; the
/// *leader* also runs the persistent queries. Thread-safe.
///
/// Exactly-once results don't depend on there being one leader: a query's checkpoints and results
/// are written in transactions, which the latest server to start the query fences.
public interface Peers extends AutoCloseable {
  /// For a cluster with one SQL server.
  Peers NONE = new None();

  /// A server's role.
  enum Role {
    LEADER,
    /// Another server is the leader.
    STANDBY,
    /// No server has been the leader yet.
    WAITING
  }

  /// The state of a persistent query.
  ///
  /// @param error empty if there is none
  record Status(String state, String error) {}

  /// Waits until the role is known, and keeps it up to date from then on.
  ///
  /// @param changed runs when the role has changed, and while another server has a newer catalogue;
  ///   it must not block
  /// @param statuses those of this server's queries, by id
  void join(Runnable changed, Supplier<Map<String, Status>> statuses);

  /// The least replication factor of a new internal topic, also while brokers are down.
  int replicas();

  /// Makes an id that this server chooses unique in the cluster. Empty for the only server.
  String idPrefix();

  Role role();

  /// The status in the leader's last heartbeat; null if there is none, or if it has stopped
  /// reporting.
  @Nullable Status status(String queryId);

  /// Tells the other servers that this one has acted on the catalogue up to that sequence number.
  void applied(long sequence);

  /// Waits until the other servers have acted on the catalogue up to that sequence number.
  ///
  /// @throws barnabas.sql.type.SqlRefusal if the leader has not in time
  void awaitApplied(long sequence);

  @Override
  void close();

  /// The only server is always the leader.
  record None() implements Peers {
    @Override
    public void join(Runnable changed, Supplier<Map<String, Status>> statuses) {}

    @Override
    public int replicas() {
      return 1;
    }

    @Override
    public String idPrefix() {
      return "";
    }

    @Override
    public Role role() {
      return Role.LEADER;
    }

    @Override
    public @Nullable Status status(String queryId) {
      return null;
    }

    @Override
    public void applied(long sequence) {}

    @Override
    public void awaitApplied(long sequence) {}

    @Override
    public void close() {}
  }
}
