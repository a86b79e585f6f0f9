package barnabas.replica.follower;

import barnabas.link.Dialer;
import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.replica.common.LinkTimeout;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import barnabas.replica.schema.ReplicationMessage;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replication link from one loop to one leader, shared by all partitions that follow that
/// leader. Owned by that loop.
///
/// Their progress reports from one loop iteration are sent as one [Poll].
final class Fetcher implements LinkHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);

  /// How long a link is kept that no partition needs.
  private static final int UNUSED_TICKS_MAX = 10;

  /// Further streams are opened by the next polls, which bounds the size of each.
  private static final int OPENS_PER_POLL = 1_024;

  private final ReplicationContext context;
  private final int leaderId;
  private final ReceiveMemory receiveMemory;
  private final IntSupplier windowBytes;
  private final LongSupplier nextStream;
  private final LinkTimeout timeout = new LinkTimeout();
  private final Set<Follower> followers = new LinkedHashSet<>();
  private final Map<Long, Follower> streams = new HashMap<>();
  private final SequencedMap<Long, Poll.Open> opens = new LinkedHashMap<>();
  private final Set<Follower> reporting = new LinkedHashSet<>();
  private final List<Long> closes = new ArrayList<>();
  private @Nullable Dialer dialer;
  private @Nullable Link link;
  private ReceiveMemory.@Nullable Lease arriving;

  /// Received since the last poll.
  private int receivedCount;

  private long receivedBytes;
  private int offeredBytes;
  private int unusedTicks;
  private boolean expected;
  private boolean pollDue;

  /// @param windowBytes the bytes that this leader may have in flight
  /// @param nextStream returns increasing stream numbers
  Fetcher(
      ReplicationContext context,
      int leaderId,
      ReceiveMemory receiveMemory,
      IntSupplier windowBytes,
      LongSupplier nextStream) {
    this.context = context;
    this.leaderId = leaderId;
    this.receiveMemory = receiveMemory;
    this.windowBytes = windowBytes;
    this.nextStream = nextStream;
  }

  /// Keeps the link open for another tick, so that the leader sees this broker as reachable.
  void expect() {
    expected = true;
    if (dialer == null) {
      dial();
    }
  }

  void add(Follower follower) {
    followers.add(follower);
    if (!isConnected()) {
      dial();
    }
  }

  void remove(Follower follower) {
    followers.remove(follower);
  }

  boolean isConnected() {
    return link != null;
  }

  /// Opens a stream and returns its number.
  long open(Follower follower, Poll.Open position) {
    long stream = nextStream.getAsLong();
    streams.put(stream, follower);
    opens.put(stream, position.withStream(stream));
    pollSoon();
    return stream;
  }

  /// Closes a stream. Its parts in flight are dropped.
  void close(long stream) {
    reporting.remove(streams.remove(stream));
    if (opens.remove(stream) == null && isConnected()) {
      closes.add(stream);
      pollSoon();
    }
  }

  /// Schedules a follower's report to the leader.
  void report(Follower follower) {
    reporting.add(follower);
    pollSoon();
  }

  void memoryFreed() {
    if (windowBytes.getAsInt() > 2 * offeredBytes) {
      pollSoon();
    }
  }

  /// Connects to the leader's current address now, unless a link to it is open.
  void dial() {
    Peer peer = context.cluster().peer(leaderId);
    if (dialer != null && dialer.peer().equals(peer)) {
      dialer.reconnectNow();
      return;
    }
    hangUp();
    if (peer != null) {
      dialer = new Dialer(context.cluster().links(), peer, Service.REPLICATION, this);
    }
  }

  void hangUp() {
    if (dialer != null) {
      dialer.close();
      dialer = null;
      disconnected();
    }
  }

  /// Returns whether this fetcher is still needed.
  boolean tick() {
    unusedTicks = followers.isEmpty() && !expected ? unusedTicks + 1 : 0;
    expected = false;
    if (unusedTicks > (isConnected() ? UNUSED_TICKS_MAX : 0)) {
      hangUp();
      return false;
    }
    if (dialer != null) {
      timeout.tick(dialer.link(), context.loop());
    }
    poll(true);
    return true;
  }

  @Override
  public void opened(Link opened) {
    link = opened;
    context.cluster().linkChanged(leaderId, true);
    followers.forEach(Follower::resume);
  }

  @Override
  public ByteBuffer memory(int bytes) {
    arriving = receiveMemory.take(bytes);
    return arriving.bytes();
  }

  @Override
  public void received(Link from, ByteBuffer message) {
    ReceiveMemory.Lease lease = Objects.requireNonNull(arriving);
    arriving = null;
    receivedBytes += message.remaining();
    try {
      if (!(ReplicationMessage.read(new Reader(message)) instanceof Delivery delivery)) {
        throw new MalformedMessageException(
            "the leader sent a message that only a follower may send");
      }
      distribute(delivery, lease);
    } finally {
      lease.release();
    }
    // Small deliveries are confirmed with the report of their sync.
    if (receivedBytes >= ReceiveMemory.WINDOW_BYTES_MIN) {
      pollSoon();
    }
  }

  @Override
  public void closed(Link gone, String reason) {
    if (isConnected()) {
      if (!followers.isEmpty()) {
        LOG.info(
            "lost the replication connection to broker {} (partitions that it leads: {}): {}",
            leaderId,
            followers.size(),
            reason);
      }
      context.cluster().linkChanged(leaderId, false);
      disconnected();
    }
  }

  private void distribute(Delivery delivery, ReceiveMemory.Lease lease) {
    receivedCount += delivery.parts().isEmpty() ? 0 : 1;
    for (Delivery.Part part : delivery.parts()) {
      Follower follower = streams.get(part.stream());
      if (follower == null) {
        pollSoon();
      } else {
        follower.take(part, lease);
      }
    }
    for (Delivery.Correction correction : delivery.corrections()) {
      Follower follower = streams.get(correction.stream());
      if (follower != null) {
        follower.correct(correction);
      }
    }
  }

  private void disconnected() {
    link = null;
    followers.forEach(Follower::suspend);
    closes.clear();
    receivedCount = 0;
    if (arriving != null) {
      arriving.release();
      arriving = null;
    }
  }

  private void pollSoon() {
    if (!pollDue) {
      pollDue = true;
      context
          .loop()
          .atTurnEnd(
              () -> {
                pollDue = false;
                poll(false);
              });
    }
  }

  private void poll(boolean ping) {
    if (link == null) {
      return;
    }
    List<Poll.Open> opened = new ArrayList<>();
    while (!opens.isEmpty() && opened.size() < OPENS_PER_POLL) {
      opened.add(opens.pollFirstEntry().getValue());
    }
    List<Poll.Report> reports = new ArrayList<>(reporting.size());
    for (Iterator<Follower> each = reporting.iterator(); each.hasNext(); ) {
      Follower follower = each.next();
      if (opens.isEmpty() || !opens.containsKey(follower.stream())) {
        each.remove();
        reports.add(follower.report());
      }
    }
    offeredBytes = windowBytes.getAsInt();
    Poll poll =
        new Poll(
            context.brokerEpoch(),
            receivedCount,
            offeredBytes,
            ping,
            List.copyOf(closes),
            opened,
            reports);
    receivedCount = 0;
    receivedBytes = 0;
    closes.clear();
    link.send(poll::write);
    if (!opens.isEmpty()) {
      context.loop().post(this::pollSoon);
    }
  }
}
