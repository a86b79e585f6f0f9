package barnabas.replica.sender;

import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.metadata.image.PartitionId;
import barnabas.replica.common.LinkTimeout;
import barnabas.replica.common.LoopRef;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.schema.Delivery;
import barnabas.replica.schema.Poll;
import barnabas.replica.schema.ReplicationMessage;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's end of a link from a follower. Routes each request ([Poll]) to the
/// [ReplicationSender]s of the partitions' loops, and sends their records. Owned by the loop that
/// accepted the link.
public final class FollowerSession implements LinkHandler {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerSession.class);
  private static final int STREAMS_MAX = 1_000_000;

  private final Loop loop;
  private final Function<PartitionId, LoopRef<ReplicationSenders>> owners;
  private final List<LoopRef<ReplicationSenders>> allLoops;
  private final Consumer<FollowerSession> ended;
  private final LinkTimeout timeout = new LinkTimeout();
  private final Map<Loop, Branch> branches = new LinkedHashMap<>();
  private final Map<Long, Branch> streams = new HashMap<>();

  /// The origin of each unconfirmed delivery, oldest first.
  private final ArrayDeque<Branch> underWay = new ArrayDeque<>();

  private @Nullable Link link;

  public FollowerSession(
      Loop loop,
      Function<PartitionId, LoopRef<ReplicationSenders>> owners,
      List<LoopRef<ReplicationSenders>> allLoops,
      Consumer<FollowerSession> ended) {
    this.loop = loop;
    this.owners = owners;
    this.allLoops = allLoops;
    this.ended = ended;
  }

  public void tick() {
    if (link != null) {
      timeout.tick(link, loop);
    }
  }

  @Override
  public void opened(Link opened) {
    link = opened;
    notifyAllLoops(opened.peerId(), ReplicationSenders::linkOpened);
  }

  @Override
  public void received(Link from, ByteBuffer message) {
    if (!(ReplicationMessage.read(new Reader(message)) instanceof Poll poll)) {
      throw new MalformedMessageException(
          "the follower sent a message that only a leader may send");
    }
    require(
        poll.received() <= underWay.size(), "the follower confirmed more messages than were sent");
    for (int i = 0; i < poll.received(); i++) {
      underWay.removeFirst().received++;
    }
    for (Long stream : poll.closes()) {
      branchOf(stream).closes.add(stream);
      streams.remove(stream);
    }
    poll.opens().forEach(open -> open(from, poll.brokerEpoch(), open));
    poll.reports().forEach(report -> branchOf(report.stream()).reports.add(report));
    int windowBytes = Math.clamp(poll.windowBytes(), 0, ReplicationContext.WINDOW_BYTES_MAX);
    for (Branch branch : branches.values()) {
      branch.forward(poll.brokerEpoch(), windowBytes / branches.size());
    }
    if (poll.ping()) {
      from.send(Delivery.DEFAULT::write);
    }
  }

  @Override
  public void closed(Link gone, String reason) {
    if (!streams.isEmpty()) {
      LOG.info(
          "lost the replication connection from broker {} (partitions that it follows: {}): {}",
          gone.peerId(),
          streams.size(),
          reason);
    }
    int silentTicks = timeout.ticks();
    for (Branch branch : branches.values()) {
      branch.owner.post(() -> branch.sender.close(silentTicks));
    }
    if (link != null) {
      notifyAllLoops(link.peerId(), ReplicationSenders::linkClosed);
    }
    ended.accept(this);
  }

  private void notifyAllLoops(int brokerId, ObjIntConsumer<ReplicationSenders> news) {
    for (LoopRef<ReplicationSenders> each : allLoops) {
      each.loop().runOrPost(() -> news.accept(each.value().get(), brokerId));
    }
  }

  private void open(Link from, long brokerEpoch, Poll.Open open) {
    require(streams.size() < STREAMS_MAX, "too many streams");
    LoopRef<ReplicationSenders> owner =
        owners.apply(new PartitionId(open.topicId(), open.partition()));
    Branch branch =
        branches.computeIfAbsent(owner.loop(), _ -> new Branch(from, brokerEpoch, owner));
    require(
        streams.put(open.stream(), branch) == null,
        "the follower opened a replication stream twice");
    branch.opens.add(open);
  }

  private Branch branchOf(long stream) {
    Branch branch = streams.get(stream);
    if (branch == null) {
      throw new MalformedMessageException("stream " + stream + " is not open");
    }
    return branch;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new MalformedMessageException(otherwise);
    }
  }

  /// One loop's sender, and its share of the current poll.
  private final class Branch {
    private final Loop owner;
    private final ReplicationSender sender;
    private final List<Long> closes = new ArrayList<>();
    private final List<Poll.Open> opens = new ArrayList<>();
    private final List<Poll.Report> reports = new ArrayList<>();
    private int received;
    private int windowBytes;

    Branch(Link to, long brokerEpoch, LoopRef<ReplicationSenders> senders) {
      owner = senders.loop();
      sender =
          new ReplicationSender(
              senders,
              to.peerId(),
              brokerEpoch,
              delivery -> loop.runOrPost(() -> send(to, delivery)));
    }

    void forward(long brokerEpoch, int shareBytes) {
      if (received == 0
          && shareBytes == windowBytes
          && closes.isEmpty()
          && opens.isEmpty()
          && reports.isEmpty()) {
        return;
      }
      Poll share =
          new Poll(
              brokerEpoch,
              received,
              shareBytes,
              false,
              List.copyOf(closes),
              List.copyOf(opens),
              List.copyOf(reports));
      received = 0;
      windowBytes = shareBytes;
      closes.clear();
      opens.clear();
      reports.clear();
      owner.runOrPost(() -> sender.take(share));
    }

    private void send(Link to, Delivery delivery) {
      if (!delivery.parts().isEmpty()) {
        underWay.addLast(this);
      }
      to.send(delivery::write);
    }
  }
}
