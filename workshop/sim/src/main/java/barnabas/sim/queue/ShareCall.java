package barnabas.sim.queue;

import barnabas.sim.check.Exchange;
import java.util.Set;
import java.util.TreeSet;

/// A worker's ShareFetch or ShareAcknowledge. The broker acts at an unknown time between the
/// request and its response. Owned by the [QueueHistory].
final class ShareCall {
  static final long NEVER = Long.MAX_VALUE;

  /// Its index among the calls of all workers.
  final int index;

  final String worker;
  final long connection;
  final Session session;
  final long sentNanos;
  long answeredNanos = NEVER;

  /// Whether the response has an error in place of its partitions.
  boolean failed;

  /// The partitions whose fetch has failed.
  final Set<Integer> unfetched = new TreeSet<>();

  /// The partitions whose acknowledgements were stored, and those that surely applied none.
  final Set<Integer> stored = new TreeSet<>();

  final Set<Integer> refused = new TreeSet<>();

  ShareCall(int index, Exchange request, Session session) {
    this.index = index;
    this.worker = request.client();
    this.connection = request.connection();
    this.sentNanos = request.sentNanos();
    this.session = session;
  }

  /// Whether this fetch may have acquired records of a partition that its worker did not get.
  boolean mayHaveLost(int partition) {
    return answeredNanos == NEVER || failed || unfetched.contains(partition);
  }

  /// Whether the broker may have acted on this call after another one. Only the requests of one
  /// connection keep their order.
  boolean mayFollow(ShareCall other) {
    return connection == other.connection ? index > other.index : answeredNanos > other.sentNanos;
  }

  /// A share session. Owned by the [QueueHistory].
  static final class Session {
    /// The broker still had the session at this time, since it served a request sent then.
    long aliveNanos;

    /// When the worker asked to close it.
    long closedNanos = NEVER;
  }
}
