package barnabas.sql.plan;

import barnabas.sql.expression.Records;
import barnabas.sql.expression.Source;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A lease on a table's view in the heap, for joins of language versions 1 and 2. All queries of a
/// process share one view per table, which is closed with its last lease.
final class ViewLease implements AutoCloseable {
  /// Guarded by this class.
  private static final Map<List<Object>, Shared> VIEWS = new HashMap<>();

  private final List<Object> key;
  private final Shared shared;
  private boolean closed;

  private ViewLease(List<Object> key, Shared shared) {
    this.key = key;
    this.shared = shared;
  }

  /// Begins to load a view, unless there is one that has not failed.
  static synchronized ViewLease of(Topics topics, Source table) {
    List<Object> key = List.of(topics.cluster(), table);
    Shared shared = VIEWS.get(key);
    if (shared == null || shared.view.hasEnded()) {
      shared = new Shared(new Records(table, topics::registry).view(topics.cluster()));
      VIEWS.put(key, shared);
    }
    shared.leases++;
    return new ViewLease(key, shared);
  }

  TableView view() {
    return shared.view;
  }

  @Override
  public void close() {
    synchronized (ViewLease.class) {
      if (!closed && --shared.leases == 0) {
        shared.view.close();
        VIEWS.remove(key, shared);
      }
      closed = true;
    }
  }

  private static final class Shared {
    private final TableView view;
    private int leases;

    Shared(TableView view) {
      this.view = view;
    }
  }
}
